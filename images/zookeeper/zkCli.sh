#!/bin/sh
# The ZooKeeper client, with the same name as in the official image. The JVM is tuned for a fast start, because the
# client runs only briefly.
jars=/usr/share/java
exec java -XX:SharedArchiveFile=/opt/mesos-matrix/zookeeper.jsa -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -cp "$jars/zookeeper.jar:$jars/slf4j-simple.jar:$jars/commons-cli.jar" org.apache.zookeeper.ZooKeeperMain "$@"
