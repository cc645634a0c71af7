# A make install of Mesos with the shared libraries that it needs.
ARG BASE
FROM ${BASE}
COPY root/ /
ARG PROGRAMS
ENV PATH=${PROGRAMS}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN ldconfig && sh /opt/mesos-matrix/check-linked.sh
