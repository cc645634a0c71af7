#!/usr/bin/env bash
# Installs OpenJDK into /opt/openjdk, and packs that folder into out/.
set -euo pipefail
# py-rattler trusts the certificates in this file (seen with 0.30.2).
export SSL_CERT_FILE=$PWD/trusted.pem
python3 install.py
# Only compilers, linkers and readers of manuals need these.
rm -rf /opt/openjdk/{conda-meta,include,man,share/{doc,info,man},src.zip,lib/jvm/{include,jmods,man,lib/src.zip}}
find /opt/openjdk \( -name '*.a' -o -name '*.debuginfo' -o -xtype l \) -delete
# Each file leaves the container as one line, which its reader must hold in memory.
tar -c -C / opt/openjdk | gzip -1 | split --bytes 1M --numeric-suffixes --suffix-length 4 - out/
