# yaml-language-server: $schema=../../../schema/matrix.json
# Tests every release candidate that has the same commit as a release available from `image: apache`. Run it
# with `npm run test:soak candidates`.
apiVersion: mesos-matrix/v1
kind: Matrix
name: candidates

cluster:
  mesos: { image: apache }
  agents: [{ count: 1, resources: "cpus:1;mem:512" }]
  timings: fast

axes:
  mesos:
    - "1.4.3-rc2"
    - "1.5.2-rc3"
    - "1.5.3-rc1"
    - "1.6.1-rc2"
    - "1.6.2-rc1"
    - "1.7.0-rc3"
    - "1.7.1-rc2"
    - "1.7.2-rc1"
    - "1.7.3-rc1"
    - "1.8.0-rc3"
    - "1.8.1-rc1"
    - "1.9.0-rc3"
    - "1.10.0-rc1"
    - "1.11.0-rc1"

test:
  command: [node, examples/node-framework/main.js]
  timeout: 2m
