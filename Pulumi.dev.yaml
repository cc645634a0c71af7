# The config of the `dev` stack: one small cluster on this machine's Docker. `pulumi up` creates it,
# `pulumi preview` shows what a change to this file would do, and `pulumi destroy` removes it.
config:
  mesos-matrix:cluster:
    target: local
    # The `apache` image is real Mesos, built from Apache's published artefacts. See docs/images.md for other images.
    # Quote versions, or YAML will read 1.10 as the number 1.1.
    mesos:
      version: "1.11.0"
      image: apache
    zookeeper:
      count: 1
    masters:
      count: 1 # 1, 3 or 5
    agents:
      - count: 2
        resources: "cpus:1;mem:512" # mem in megabytes
        attributes:
          rack: a
