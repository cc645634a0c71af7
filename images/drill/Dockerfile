# The tools that a drill uses to inject network faults. They run in a separate container that shares a node's
# namespaces, so the node's image does not need to include them.
ARG BASE
FROM ${BASE}
RUN apt-get update -qq \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    nftables iproute2 \
  && apt-get clean \
  && rm -rf /var/lib/apt/lists/*
COPY deafen.pl gate.pl /opt/mesos-matrix/
