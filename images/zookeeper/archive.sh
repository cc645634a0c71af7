#!/bin/sh
# Speeds up the start of ZooKeeper's server and client. Runs both once at build time, and saves the classes they load in
# a shared archive. The server runs in ensemble mode, as it does in a cluster.
set -eu
jars=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
mkdir -p /tmp/archive/data
cd /tmp/archive
echo 1 >data/myid
printf '%s\n' dataDir=/tmp/archive/data initLimit=10 syncLimit=5 admin.enableServer=false standaloneEnabled=false \
  reconfigEnabled=true 'server.1=127.0.0.1:2888:3888;127.0.0.1:2181' >zoo.cfg
java -XX:DumpLoadedClassList=server -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.showDateTime=true \
  -Dorg.slf4j.simpleLogger.dateTimeFormat=Z -cp "$jars" org.apache.zookeeper.server.quorum.QuorumPeerMain "$PWD/zoo.cfg" >log 2>&1 &
server=$!
timeout 60 sh -c 'until grep -q "leading - broadcast" log; do sleep 0.1; done' || { cat log; exit 1; }
JAVA_TOOL_OPTIONS=-XX:DumpLoadedClassList=client timeout 60 zkCli.sh -server 127.0.0.1:2181 create -e -s /node >>log 2>&1 || { cat log; exit 1; }
kill -TERM "$server"
wait "$server" || true
cat server client >classes
java -Xshare:dump -XX:SharedClassListFile=classes -XX:SharedArchiveFile=/opt/mesos-matrix/zookeeper.jsa -cp "$jars" >log 2>&1 || { cat log; exit 1; }
rm -rf /tmp/archive
