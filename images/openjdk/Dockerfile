# Holds one version of OpenJDK, so that it is downloaded once for all the images that get it.
ARG BASE
FROM ${BASE}
ADD openjdk.tar.gz /
