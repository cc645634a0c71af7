# Runs a matrix on GitLab's Docker executor, using Docker-in-Docker. The runner needs privileged = true and the volume
# /certs/client. GitLab.com's runners have both. If your runner mounts /var/run/docker.sock instead, delete `services`
# and the DOCKER_ variables.
matrix:
  image: node:24-trixie
  services: [docker:29-dind]
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: "1"
    DOCKER_CERT_PATH: /certs/client
    PULUMI_VERSION: 3.259.0
    NODE_USE_ENV_PROXY: "1" # Pulumi's installer ignores https_proxy without this
  before_script:
    - apt-get update && apt-get install --yes --no-install-recommends docker-cli docker-buildx
    - npx --yes pulumi@3.265.0 version # downloads the CLI version set in PULUMI_VERSION
    - export PATH="${PULUMI_HOME:-$HOME/.pulumi}/versions/$PULUMI_VERSION/bin:$PATH"
  script:
    - npm ci
    - npx --no -- mesos-matrix run matrix.yaml --retry 1
  artifacts:
    when: always
    paths: [.mesos-matrix/runs]
    reports:
      junit: .mesos-matrix/runs/*/junit.xml
