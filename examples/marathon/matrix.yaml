# yaml-language-server: $schema=../../schema/matrix.json
# Marathon starts the sample scheduler, which finds the master by name and keeps two tasks running.
# Run from the repository root: bin/mesos-matrix run examples/marathon/matrix.yaml --reuse
apiVersion: mesos-matrix/v1
kind: Matrix
name: marathon

cluster:
  mesos: { image: apache }
  # Leave out `image` to get Mesosphere's Marathon from Docker Hub.
  marathon: { version: "1.4.13", image: simulator }
  timings: fast
  agents:
    - resources: "cpus:1;mem:512"
      install: apt-get -qq update && apt-get -qq install --no-install-recommends nodejs
      mounts: [{ source: ../node-framework, target: /framework }]
  appsTimeout: 30s
  apps:
    - id: /scheduler
      cmd: exec node /framework/main.js 2 3600
      cpus: 0.1
      mem: 128
      # The scheduler opens its port once it has subscribed.
      healthChecks: [{ protocol: TCP, intervalSeconds: 1 }]
      env:
        MESOS_MATRIX_MASTERS: leader.mesos:5050
        MESOS_MATRIX_MESOS_VERSION: ${MESOS_MATRIX_MESOS_VERSION}
        # These matter only with `tls` or `authentication`, which need the real Marathon.
        MESOS_MATRIX_SCHEME: ${MESOS_MATRIX_SCHEME}
        MESOS_MATRIX_CA_FILE: ${MESOS_MATRIX_CA_FILE}
        MESOS_MATRIX_PRINCIPAL: ${MESOS_MATRIX_PRINCIPAL}
        MESOS_MATRIX_SECRET: ${MESOS_MATRIX_SECRET}

axes:
  mesos: ["1.4.3", "1.11.0-rc1"]

test:
  command: [node, examples/marathon/test.js]
  timeout: 1m
