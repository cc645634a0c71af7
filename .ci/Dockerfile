# The machine of .ci/on-debian: Debian with the tools that the set-up does not install.
FROM python:3.15-bookworm
COPY --from=node:26-bookworm /usr/local/bin /usr/local/bin
COPY --from=node:26-bookworm /usr/local/lib/node_modules /usr/local/lib/node_modules
COPY --from=golang:1.27-bookworm /usr/local/go /usr/local/go
COPY --from=maven:3.10-eclipse-temurin-25 /opt/java/openjdk /opt/java
COPY --from=maven:3.10-eclipse-temurin-25 /usr/share/maven /opt/maven
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
ENV JAVA_HOME=/opt/java PATH=/usr/local/go/bin:/opt/java/bin:/opt/maven/bin:$PATH
RUN apt-get update && apt-get install --yes --no-install-recommends iproute2 libatomic1 \
 && git config --system safe.directory '*'
ENTRYPOINT []
