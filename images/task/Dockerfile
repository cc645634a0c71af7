# An image for Docker apps on hosts that reach no registry. BusyBox adds httpd, wget and nslookup to Debian.
ARG BASE
FROM ${BASE}
COPY packages.sh /tmp/
RUN bash -euo pipefail -c 'source /tmp/packages.sh; update_lists; download busybox; unpack / busybox; clean_up'
