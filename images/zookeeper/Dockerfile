# A ZooKeeper image built from Debian's packages, for machines that cannot reach an image registry.
ARG BASE
FROM ${BASE}
COPY *.sh /opt/mesos-matrix/
RUN /opt/mesos-matrix/install.sh
EXPOSE 2181 2888 3888
ENTRYPOINT ["sh", "/opt/mesos-matrix/entrypoint.sh"]
