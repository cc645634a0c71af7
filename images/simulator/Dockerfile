# The simulated Mesos. SIMULATED_MESOS (a tag such as 1.8.0-rc3) says which version it is.
ARG BASE
FROM ${BASE}
COPY mesos-master mesos-agent mesos-slave marathon /usr/local/sbin/
COPY simulator.cjs /opt/mesos-matrix/
LABEL mesos-matrix.simulator="true"
