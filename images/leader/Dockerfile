# The proxy behind the name leader.mesos.
ARG BASE
FROM ${BASE}
COPY node /usr/local/bin/node
COPY leader-proxy.cjs /opt/mesos-matrix/
ENTRYPOINT ["node", "/opt/mesos-matrix/leader-proxy.cjs"]
