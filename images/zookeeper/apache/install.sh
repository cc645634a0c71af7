#!/usr/bin/env bash
# Removes Debian's ZooKeeper, and links the libraries that it used next to Apache's jars.
set -euo pipefail
cd /opt/zookeeper
rm /usr/share/java/zookeeper*.jar /opt/mesos-matrix/zookeeper.jsa
ln -s /usr/share/java/{slf4j-{api,simple},commons-{cli,io},metrics-core,snappy-java,jctools-core}.jar .
ln -s /usr/share/java/netty-{buffer,codec,common,handler,resolver,transport}.jar .
mv entrypoint.sh /opt/mesos-matrix/
mv zkCli.sh /usr/local/bin/
# A shared archive of Java's own classes speeds up every start.
java -Xshare:dump >/dev/null
