# Adds Maven to an image that has Java.
ARG BASE
FROM ${BASE}
COPY *.sh /opt/maven/
RUN /opt/maven/install.sh
