# Mesos-DNS for Mesos 1.8 and newer, and for machines that cannot reach an image registry. The binaries come from compile.sh.
ARG BASE
FROM ${BASE}
COPY mesos-dns mesos-dns-patched /
EXPOSE 53/udp 53/tcp 8123
CMD ["/mesos-dns"]
