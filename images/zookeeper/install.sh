#!/usr/bin/env bash
# Installs Java and ZooKeeper. Their packages depend on fonts, printing, Tomcat and more that a server never loads, so
# only these are unpacked. archive.sh then runs the server and the client, and fails if either lacks a class.
set -euo pipefail
source /opt/mesos-matrix/packages.sh
wanted=(openjdk-17-jre-headless libzookeeper-java libslf4j-java libcommons-cli-java libcommons-io-java
  libdropwizard-metrics-java libjctools-java libnetty-java libsnappy-java libsnappy-jni libsnappy1v5)
update_lists
download "${wanted[@]}"
unpack / "${wanted[@]}"
clean_up
ln -s /usr/lib/jvm/java-17-openjdk-*/bin/java /usr/bin/
useradd --system --user-group --no-create-home --shell /usr/sbin/nologin zookeeper
mkdir -p /conf /data
mv /opt/mesos-matrix/zkCli.sh /usr/local/bin/
sh /opt/mesos-matrix/archive.sh
