# A ZooKeeper image built from Debian's packages, for machines that cannot reach an image registry.
ARG BASE
FROM ${BASE}
# Install only the library. The `zookeeper` package pulls in a non-headless Java runtime and doubles the image size,
# which matters because the image is copied to hosts over ssh.
RUN apt-get update -qq \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    libzookeeper-java libslf4j-java openjdk-17-jre-headless \
  && apt-get clean \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --system --user-group --no-create-home --shell /usr/sbin/nologin zookeeper
COPY archive.sh entrypoint.sh /opt/mesos-matrix/
COPY zkCli.sh /usr/local/bin/
RUN chmod 755 /usr/local/bin/zkCli.sh && mkdir -p /conf /data && sh /opt/mesos-matrix/archive.sh
EXPOSE 2181 2888 3888
ENTRYPOINT ["sh", "/opt/mesos-matrix/entrypoint.sh"]
