# The proxy behind the name leader.mesos.
ARG BASE
FROM ${BASE}
COPY leader-proxy.cjs /opt/mesos-matrix/
ENTRYPOINT ["node", "/opt/mesos-matrix/leader-proxy.cjs"]
