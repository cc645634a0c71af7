# The proxy between agents and the Docker engine that runs their tasks.
ARG BASE
FROM ${BASE}
COPY docker-proxy.cjs /opt/mesos-matrix/
ENTRYPOINT ["node", "/opt/mesos-matrix/docker-proxy.cjs"]
