#!/bin/sh
# The ZooKeeper client, with the same name as in the official image.
exec java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '/opt/zookeeper/*' org.apache.zookeeper.ZooKeeperMain "$@"
