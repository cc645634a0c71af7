#!/bin/sh
# Usage: test.sh SCHEDULER.py [RESTART_SECONDS] (the file is relative to the current folder or to this script)
# Keeps the scheduler running until the drill ends, or for TRIAL_SECONDS without a drill. Asserts nothing.
here=$(cd "$(dirname "$0")" && pwd)
scheduler=${1:?usage: test.sh SCHEDULER.py}
[ -f "$scheduler" ] || scheduler=$here/$scheduler
[ -f "$scheduler" ] || { echo "No such scheduler: $1" >&2; exit 2; }
out=${MESOS_MATRIX_OUT:?}
export PYTHONPATH="$here" PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1

rm -f "$out/stopping"
until sh -c 'echo $$ > "$1/scheduler.pid"; [ -e "$1/stopping" ] || exec python3 "$2"' sh "$out" "$scheduler"; do
  [ -e "$out/stopping" ] || sleep "${2:-1}"
done &

stop() {
  touch "$out/stopping"
  kill "$(cat "$out/scheduler.pid")" 2>/dev/null
  wait
}
trap stop EXIT
trap 'exit 1' INT TERM

if [ -n "${MESOS_MATRIX_DRILL:-}" ]; then
  until [ -e "$out/drilled" ]; do sleep 0.5; done
else
  sleep "${TRIAL_SECONDS:-15}"
fi
exit 0
