# The machine of .ci/on-debian: Debian with the tools that the set-up does not install.
FROM node:24-bookworm
COPY --from=golang:1.26-bookworm /usr/local/go /usr/local/go
COPY --from=mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
ENV PATH=/usr/local/go/bin:$PATH
RUN apt-get update && apt-get install --yes --no-install-recommends iproute2 python3-venv \
 && git config --system safe.directory '*'
ENTRYPOINT []
