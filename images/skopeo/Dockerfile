# Installs skopeo, which converts images with a schema 1 manifest for engines that no longer accept that format.
ARG BASE
FROM ${BASE}
RUN echo "--- installing skopeo" \
  && apt-get update -qq \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
    ca-certificates skopeo \
  && apt-get clean \
  && rm -rf /var/lib/apt/lists/* \
  && mkdir -p /etc/docker \
  && ln -s /run/skopeo/certs.d /etc/docker/certs.d
# convert.sh creates the files in /run/skopeo when the container starts.
RUN ln -sf /run/skopeo/registries.conf /etc/containers/registries.conf
ENV REGISTRY_AUTH_FILE=/run/skopeo/auth.json \
  SSL_CERT_DIR=/etc/ssl/certs:/run/skopeo/authorities
COPY convert.sh /opt/mesos-matrix/
ENTRYPOINT ["bash", "/opt/mesos-matrix/convert.sh"]
