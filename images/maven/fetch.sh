#!/usr/bin/env bash
# Downloads the jars of pom.xml, and copies those to out/ whose paths in the repository are listed in the file `wanted`.
set -euo pipefail
export JAVA_TOOL_OPTIONS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1"

# Java cannot read a bundle of certificates, so Debian's tool imports them into its store.
mkdir -p certificates /etc/ssl/certs/java ~/.m2
csplit --quiet --elide-empty-files --prefix certificates/ trusted.pem '/BEGIN CERTIFICATE/' '{*}'
find "$PWD/certificates" -type f -printf '+%p\n' |
  java -jar /usr/share/ca-certificates-java/ca-certificates-java.jar >/dev/null

find . -maxdepth 1 -name 'settings*.xml' -exec mv {} ~/.m2 \;
# Maven also fails for a damaged jar, which the caller explains better when it compares the checksums.
/usr/share/maven/bin/mvn --batch-mode --quiet --global-settings proxies.xml -Dmaven.repo.local="$PWD/repository" validate || true
while read -r jar; do
  test -f "repository/$jar"
  cp "repository/$jar" out/
done <wanted
