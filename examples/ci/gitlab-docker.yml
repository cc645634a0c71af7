# Runs a matrix on GitLab's Docker executor, using Docker-in-Docker. The runner needs privileged = true and the volume
# /certs/client. GitLab.com's runners have both. If your runner mounts /var/run/docker.sock instead, delete `services`
# and the DOCKER_ variables. Replace <repository> and <commit> with the URL of mesos-matrix and the commit that you use.
matrix:
  image: node:26-trixie
  services: [docker:29-dind]
  variables:
    DOCKER_HOST: tcp://docker:2376
    DOCKER_TLS_CERTDIR: /certs
    DOCKER_TLS_VERIFY: "1"
    DOCKER_CERT_PATH: /certs/client
    PULUMI_VERSION: 3.280.0
    CACHE_COMPRESSION_LEVEL: fastest
    FF_USE_FASTZIP: "true" # the compression level needs this
    NODE_USE_ENV_PROXY: "1" # Pulumi's installer ignores https_proxy without this
  before_script:
    - apt-get update && apt-get install --yes --no-install-recommends docker-cli docker-buildx
    - npx --yes pulumi@3.265.0 version # downloads the CLI version set in PULUMI_VERSION
    - export PATH="${PULUMI_HOME:-$HOME/.pulumi}/versions/$PULUMI_VERSION/bin:$PATH"
  script:
    - RUNNER_TEMP="$CI_PROJECT_DIR.scratch" && rm -rf "$RUNNER_TEMP"
    - git clone --quiet "<repository>" "$RUNNER_TEMP/mesos-matrix"
    - git -C "$RUNNER_TEMP/mesos-matrix" checkout --quiet "<commit>"
    - node "$RUNNER_TEMP/mesos-matrix/packages/toolchain/cache.js" restore .mesos-matrix/cache
    - node "$RUNNER_TEMP/mesos-matrix/packages/toolchain/setup.js"
    # Add the lines that install what your tests need, such as npm ci.
    - '"$RUNNER_TEMP/mesos-matrix/bin/mesos-matrix" run matrix.yaml --retry 1'
    - node "$RUNNER_TEMP/mesos-matrix/packages/toolchain/cache.js" save .mesos-matrix/cache
  after_script:
    # A run that was killed has no report.md, and may not have hidden the secrets in its cells' folders.
    - for run in .mesos-matrix/runs/*/; do [ -e "$run/report.md" ] || find "$run" -mindepth 1 -maxdepth 1 -type d -exec mv -t "$(mktemp -d -p .mesos-matrix)" {} +; done
  artifacts:
    when: always
    paths: [.mesos-matrix/runs]
    reports:
      junit: .mesos-matrix/runs/*/junit.xml
  cache:
    key: { prefix: "mesos-matrix-<commit>", files: [matrix.yaml] }
    paths: [.mesos-matrix/cache]
