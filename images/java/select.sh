#!/bin/sh
# Makes the JDK in /opt/openjdk the image's Java, in place of any that it already has.
set -eu
home=/opt/openjdk/lib/jvm
# Java 8 is directly in the prefix.
[ -x "$home/bin/java" ] || home=/opt/openjdk
mkdir -p "$(dirname "$JAVA_HOME")" /usr/local/bin
ln -sfn "$home" "$JAVA_HOME"
# A task that calls su, or that has an environment of its own, gets the system's PATH.
for program in java javac jar jcmd jps jstack keytool; do
  ln -sf "$home/bin/$program" "/usr/local/bin/$program"
  ln -sf "$home/bin/$program" "/usr/bin/$program"
done
for program in ps pgrep pkill free; do
  command -v "$program" >/dev/null || ln -s "/opt/openjdk/bin/$program" /usr/local/bin/
done
if ! java -version; then
  echo "This Java needs glibc 2.17 or newer. Use another image, or replace java: with install: and your own commands." >&2
  exit 1
fi
