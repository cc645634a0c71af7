config:
  mesos-matrix:cluster:
    mesos: { version: "1.10.0", image: apache }
    zookeeper: { count: 1, version: "3.5", image: apache }
    masters: { count: 1 }
    agents:
      - count: 2
        resources: "cpus:0.5;mem:1024;disk:4096;ports:[31000-31099]"
