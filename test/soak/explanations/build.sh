#!/bin/sh
# Compiles the frameworks into target/.
set -eu
for artifact in org.apache.mesos:mesos:1.11.0 com.google.protobuf:protobuf-java:3.5.0; do
  name=${artifact#*:}
  [ -e "target/${name%:*}-${name#*:}.jar" ] || mvn --batch-mode --quiet dependency:copy -Dartifact=$artifact -DoutputDirectory=target
done
# Agents and test images with `java: true` have Debian 12's Java 17.
javac --release 17 -cp 'target/*' -d target Scenarios.java
# The module in test/fixtures/clients already pins mesos-go.
go build -C ../../fixtures/clients -o "$PWD/target/scenarios" "$PWD/scenarios.go"
