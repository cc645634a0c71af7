# The base of our images that run Node. Its binary comes from npm, and needs one library that Debian's image lacks.
ARG BASE
FROM ${BASE}
COPY packages.sh /tmp/
RUN bash -euo pipefail -c 'source /tmp/packages.sh; update_lists; download libatomic1; unpack / libatomic1; clean_up'
COPY node /usr/local/bin/node
