# A make install of Mesos with the shared libraries that it needs.
ARG BASE
FROM ${BASE}
COPY root/ /
ARG PROGRAMS
ENV PATH=${PROGRAMS}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
# Clusterd's Docker executor needs network_cni_config_dir, and an agent exits if that folder is missing.
RUN mkdir -p /etc/cni/net.d && ldconfig && sh /opt/mesos-matrix/check-linked.sh
