#!/bin/sh
# Runs the scenario that main.js chose. Bad luck is staged with two variables, which the real scenarios ignore:
# AFFLICTED is set in every attempt of the cell that is to fail, and UNLUCKY only in its first.
set -eu
if [ "$MESOS_MATRIX_MESOS_VERSION" = "$SCENARIO_FAILS_ON" ]; then
  export AFFLICTED=1
  if mkdir "$SCENARIO_SCRATCH/attempted" 2>/dev/null; then export UNLUCKY=1; fi
fi
case $SCENARIO in
  json-*) PYTHONPATH=../differences exec python3 -B scenarios.py "${SCENARIO#*-}" ;;
  protobuf-*) exec target/scenarios "${SCENARIO#*-}" ;;
  libmesos-*) exec java -XX:TieredStopAtLevel=1 -cp 'target:target/*' Scenarios "${SCENARIO#*-}" ;;
esac
exit 2
