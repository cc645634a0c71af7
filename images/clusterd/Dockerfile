# Installs a Clusterd release from signed packages.
ARG BASE
FROM ${BASE}
COPY prepare.sh docker.sh /opt/mesos-matrix/source/
RUN sh /opt/mesos-matrix/source/prepare.sh
# The signing key is copied if the user supplied a key file. Otherwise, install.sh downloads it.
COPY install.sh key* /opt/mesos-matrix/source/
ARG RELEASE
ARG PACKAGES
ARG KEY
RUN sh /opt/mesos-matrix/source/install.sh "$RELEASE" "$PACKAGES" "$KEY"
# The first two variables are set because the install paths vary between releases. The rest override agent defaults that
# need writable cgroups or would kill other agents' Docker tasks on the same daemon.
ENV MESOS_LAUNCHER_DIR=/usr/libexec/mesos MESOS_WEBUI_DIR=/usr/share/mesos/webui \
  MESOS_LAUNCHER=posix MESOS_SYSTEMD_ENABLE_SUPPORT=false MESOS_DOCKER_KILL_ORPHANS=false
EXPOSE 5050 5051
CMD ["mesos-master", "--work_dir=/var/lib/mesos"]
