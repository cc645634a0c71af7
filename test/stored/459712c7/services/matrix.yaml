apiVersion: mesos-matrix/v1
kind: Matrix
cluster:
  mesos: { image: apache }
  masters: { count: 3 }
  tls: true
  containers:
    file: services.yaml
    services: [scheduler, shell, zookeeper]
    scheduler: { command: null, ports: [9090], environment: { MESOS_MATRIX_CLUSTER: null } }
axes: { mesos: ["1.11.0"] }
test: { command: [make, test] }
