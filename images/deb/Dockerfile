# Installs the user's Debian package of Mesos.
ARG BASE
FROM ${BASE}
COPY prepare.sh docker.sh /opt/mesos-matrix/source/
# install.sh explains what is wrong with a base image that lacks apt.
RUN ! command -v apt-get >/dev/null || sh /opt/mesos-matrix/source/prepare.sh
COPY install.sh package.deb /opt/mesos-matrix/source/
RUN sh /opt/mesos-matrix/source/install.sh
