#!/bin/sh
# ZooKeeper's client, under the name that it has in the official image. It runs for a moment only, so a quick start counts.
jars=/usr/share/java
exec java -XX:SharedArchiveFile=/opt/mesos-matrix/zookeeper.jsa -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -cp "$jars/zookeeper.jar:$jars/slf4j-simple.jar:$jars/commons-cli.jar" org.apache.zookeeper.ZooKeeperMain "$@"
