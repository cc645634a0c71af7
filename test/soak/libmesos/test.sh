#!/bin/sh
set -eu
check() {
  log=$MESOS_MATRIX_OUT/$1.log
  java -Xcheck:jni -XX:TieredStopAtLevel=1 -XX:ErrorFile="$MESOS_MATRIX_OUT/crash.log" -cp 'target:target/*' "$@" >"$log"
  cat "$log"
  # Search the log, because -Xcheck:jni prints warnings without failing.
  if grep -q WARNING "$log"; then exit 1; fi
}
servers=${MESOS_MATRIX_ZK#zk://}

check DriverCheck "$MESOS_MATRIX_ZK" "$MESOS_MATRIX_MESOS_VERSION"
check V0Check "$MESOS_MATRIX_MASTER"
check StateCheck "${servers%/*}"
