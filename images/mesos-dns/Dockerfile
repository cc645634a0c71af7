# A Mesos-DNS image for machines that cannot reach an image registry. The binary comes from compile.sh.
ARG BASE
FROM ${BASE}
COPY mesos-dns /mesos-dns
EXPOSE 53/udp 53/tcp 8123
CMD ["/mesos-dns"]
