# Debian's HAProxy package, plus the bridge that configures it from Marathon's state.
ARG BASE
FROM ${BASE}
RUN apt-get update -qq \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends haproxy \
  && rm -rf /var/lib/apt/lists/*
COPY bridge.cjs /opt/mesos-matrix/
ENTRYPOINT ["node", "/opt/mesos-matrix/bridge.cjs"]
CMD ["/etc/mesos-matrix/bridge.json", "/var/lib/mesos-matrix"]
