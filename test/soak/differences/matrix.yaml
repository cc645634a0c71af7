# yaml-language-server: $schema=../../../schema/matrix.json
# Frameworks that each depend on one real difference between two releases. Run them with
# `npm run test:soak differences`; main.js says what each summary must name.
apiVersion: mesos-matrix/v1
kind: Matrix
name: differences
cluster:
  mesos: { image: apache }
  libmesos: "1.11.0"
  agents: [{ resources: "cpus:1;mem:512" }]
  timings: fast
axes:
  # So far apart that every pair also differs in many harmless ways.
  mesos: ["1.4.3", "1.11.0"]
  # The masters ignore this variable. It only gives the cell its name, from which test.sh chooses the framework.
  masters.env.PLANTED:
    - json-endpoint
    - json-empty-list
    - json-metric
    - json-offer-constraints
    - json-strict-parser
    - protobuf-time-limit
    - protobuf-operation-status
    - protobuf-update-framework
    - libmesos-starting
    - libmesos-limits
test:
  build: [./build.sh]
  command: [./test.sh]
