#!/bin/sh
# Supports the parts of the official ZooKeeper image that mesos-matrix uses: ZOO_MY_ID, /conf/zoo.cfg, /data, JVMFLAGS.
set -eu
if [ ! -f /data/myid ]; then
  echo "${ZOO_MY_ID:-1}" >/data/myid
fi
chown -R zookeeper:zookeeper /conf /data
# The zookeeper user must own /conf, because ZooKeeper rewrites the dynamic part of its configuration.
exec setpriv --reuid=zookeeper --regid=zookeeper --init-groups \
  java -XX:SharedArchiveFile=/opt/mesos-matrix/zookeeper.jsa -Xshare:auto \
  -Dorg.slf4j.simpleLogger.showDateTime=true '-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss.SSSZ' \
  ${JVMFLAGS:-} \
  -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
  org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
