# Replaces Debian's ZooKeeper in the image of the folder above with Apache's jars. All releases share that image's Java.
ARG BASE
FROM ${BASE}
COPY *.jar *.sh /opt/zookeeper/
RUN /opt/zookeeper/install.sh
