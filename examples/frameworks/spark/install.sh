#!/bin/sh
# Downloads Spark into ./spark. The Python package contains Spark's scripts and jars, including its Mesos support.
set -eu
cd "$(dirname "$0")"
[ ! -e spark ] || exit 0
python3 -m venv .venv
.venv/bin/pip install --quiet --no-deps pyspark==3.5.10
mv .venv/lib/python3*/site-packages/pyspark spark
