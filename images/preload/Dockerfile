# Compiles the libraries that nodes preload. Running this image with a library's file name prints it in base64.
ARG BASE
FROM ${BASE}
COPY build.sh *.c /opt/mesos-matrix/source/
# The CPU architecture of the nodes' image (x86_64 or aarch64), which may be emulated.
ARG PROCESSOR
RUN set -e; export DEBIAN_FRONTEND=noninteractive; \
  compiler=gcc; [ "$(uname -m)" = "$PROCESSOR" ] || compiler=gcc-$(echo "$PROCESSOR" | tr _ -)-linux-gnu; \
  echo "--- installing a C compiler"; \
  apt-get update -qq; \
  apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "$compiler"; \
  sh /opt/mesos-matrix/source/build.sh "$PROCESSOR-linux-gnu-gcc" /opt/mesos-matrix; \
  apt-get purge -y -qq --auto-remove "$compiler"; \
  apt-get clean; rm -rf /var/lib/apt/lists/*
WORKDIR /opt/mesos-matrix
ENTRYPOINT ["base64", "--wrap=0"]
