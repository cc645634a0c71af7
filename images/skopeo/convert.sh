# Downloads an image into /var/tmp/image.tar, in the format of `docker save`. skopeo verifies every digest.
# Usage: convert.sh REFERENCE REPOSITORY NAME
#
# The image in the archive is called NAME:<digest of the original manifest>. The script prints "N MB" while it works and
# "ready" at the end. It exits when its standard input closes, so it never outlives its caller.
#
# The files for /run/skopeo contain passwords, so they are sent on standard input: one "PATH BASE64" line per file,
# followed by an empty line.
set -euo pipefail
reference=$1 repository=$2 name=$3

cd /run/skopeo
while read -r file content && [[ -n $file ]]; do
  mkdir -p "$(dirname "$file")"
  base64 --decode <<<"$content" >"$file"
done
while IFS= read -r -d '' variable; do export "${variable?}"; done <environment

convert() {
  skopeo inspect --raw "docker://$reference" >manifest.json
  digest=$(skopeo manifest-digest manifest.json)
  skopeo copy --quiet --retry-times 2 "docker://$repository@$digest" \
    "docker-archive:/var/tmp/image.tar:$name:${digest#*:}"
  echo ready
  sleep infinity
}

report() {
  while sleep 3; do
    # du can fail if skopeo removes a temporary file while du is counting it.
    size=$(du --summarize --block-size=MB /var/tmp 2>/dev/null) || continue
    echo "${size%%MB*} MB"
  done
}

convert &
report &
cat <&0 >/dev/null &
wait -n
