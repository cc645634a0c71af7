#!/bin/sh
set -eu
planted=${MESOS_MATRIX_CELL##*=}
case $planted in
  json-*) exec python3 -B planted.py "${planted#*-}" ;;
  protobuf-*) exec target/planted "${planted#*-}" ;;
  libmesos-*) exec java -XX:TieredStopAtLevel=1 -cp 'target:target/*' Planted "${planted#*-}" ;;
esac
exit 2
