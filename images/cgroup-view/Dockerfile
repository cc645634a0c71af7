# Compiles the library that agents preload on cgroup v2. Running this image prints the library in base64.
ARG BASE
FROM ${BASE}
COPY build.sh cgroup-view.c /opt/mesos-matrix/source/
# The CPU architecture of the agents' image (x86_64 or aarch64), which may be emulated.
ARG PROCESSOR
RUN set -e; export DEBIAN_FRONTEND=noninteractive; \
  compiler=gcc; [ "$(uname -m)" = "$PROCESSOR" ] || compiler=gcc-$(echo "$PROCESSOR" | tr _ -)-linux-gnu; \
  echo "--- installing a C compiler"; \
  apt-get update -qq; \
  apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "$compiler"; \
  sh /opt/mesos-matrix/source/build.sh "$PROCESSOR-linux-gnu-gcc" /opt/mesos-matrix/cgroup-view.so; \
  apt-get purge -y -qq --auto-remove "$compiler"; \
  apt-get clean; rm -rf /var/lib/apt/lists/*
CMD ["base64", "--wrap=0", "/opt/mesos-matrix/cgroup-view.so"]
