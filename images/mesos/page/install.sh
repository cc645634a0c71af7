#!/usr/bin/env bash
# Installs the web page where masters look for it. A master serves only one file, so the script is inlined.
# Usage: ./install.sh PREFIX
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
folder=$1/share/mesos/webui
mkdir -p "$folder/master/static"
{
  sed '/<script src="page.js">/,$d' "$here/index.html"
  echo '<script>'
  cat "$here/page.js"
  echo '</script>'
  sed '1,/<script src="page.js">/d' "$here/index.html"
} >"$folder/index.html"
# Releases before 1.6 expect the page at this path.
ln -sf ../../index.html "$folder/master/static/index.html"
