# The base of our images that run Node. The binary is the one that runs mesos-matrix. Official builds need libatomic,
# which Debian's image lacks. The context usually has this machine's copy, so the build needs Debian's mirror only if
# that copy does not load.
ARG BASE
FROM ${BASE}
COPY node /usr/local/bin/node
COPY packages.sh libatomic* /tmp/
RUN install -m 644 /tmp/libatomic.so.1 /usr/lib/ && node --version || bash -euo pipefail -c \
  'rm -f /usr/lib/libatomic.so.1; source /tmp/packages.sh; update_lists; download libatomic1; unpack / libatomic1; clean_up'
# A distribution's build needs further libraries and files, and must fail here rather than in a cluster.
RUN node --eval 'require("node:http"); new Headers()'
