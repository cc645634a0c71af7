#!/bin/sh
# Supports the parts of the official ZooKeeper image that mesos-matrix uses: ZOO_MY_ID, /conf/zoo.cfg, /data, JVMFLAGS.
set -eu
if [ ! -f /data/myid ]; then
  echo "${ZOO_MY_ID:-1}" >/data/myid
fi
chown -R zookeeper:zookeeper /conf /data
# The zookeeper user must own /conf, because ZooKeeper rewrites the dynamic part of its configuration.
# Without snapshot.trust.empty, later releases refuse the data of a 3.4 that has not yet written a snapshot (ZOOKEEPER-3056).
# Without jmx.log4j.disable, 3.4 exits because the image has no Log4j.
exec setpriv --reuid=zookeeper --regid=zookeeper --init-groups \
  java -Dzookeeper.snapshot.trust.empty=true -Dzookeeper.jmx.log4j.disable=true \
  -Dorg.slf4j.simpleLogger.showDateTime=true '-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss.SSSZ' \
  ${JVMFLAGS:-} \
  -cp '/opt/zookeeper/*' \
  org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
