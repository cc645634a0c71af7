#!/bin/sh
# Compiles the checks into target/, which the agents mount.
set -eu
cd "$(dirname "$0")"
for artifact in org.apache.mesos:mesos:1.11.0 com.google.protobuf:protobuf-java:3.5.0; do
  mvn --batch-mode --quiet dependency:copy -Dartifact=$artifact -DoutputDirectory=target
done
# Agents and test images with `java: true` have Debian 12's Java 17.
javac --release 17 -cp 'target/*' -d target ./*.java
