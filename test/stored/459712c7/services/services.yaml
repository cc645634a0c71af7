services:
  zookeeper: { image: "zookeeper:3.4" }
  mesos-master:
    image: team/mesos-master:1.5.0
    environment: { MESOS_ZK: "zk://zookeeper:2181/mesos" }
  mesos-slave: { image: "team/mesos-slave:1.5.0", privileged: true }
  shell: { image: "team/mesos-slave:1.5.0" }
  scheduler:
    image: team/scheduler:1
    command: serve
    ports: ["8080:8080"]
    environment:
      MASTER: ${MESOS_MATRIX_MASTER:-mesos-master:5050}
      STORE: zookeeper:2181
    depends_on: [mesos-master, mesos-slave, zookeeper]
