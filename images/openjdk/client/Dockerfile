# The image in which install.py runs.
ARG BASE
FROM ${BASE}
RUN apt-get update -qq \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io python3-pip \
  && apt-get clean \
  && rm -rf /var/lib/apt/lists/*
