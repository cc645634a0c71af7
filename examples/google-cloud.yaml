# yaml-language-server: $schema=../schema/cluster.json
# An old Mesos release with its services, on Google Cloud machines that are deleted when their ttl expires.
# `target: local` runs the same cluster on this machine's Docker.
apiVersion: mesos-matrix/v1
kind: Cluster

cluster:
  target:
    kind: gcp
    region: europe-west1
    zones: [europe-west1-b, europe-west1-c, europe-west1-d]
    count: 3
    ttl: 8h
  # Use Mesosphere's published images. The images from 2015 are converted locally if Docker rejects their
  # format.
  mesos: { version: "0.22.1", image: mesosphere }
  # Mesos uses the ZooKeeper 3.4 client, which ZooKeeper servers newer than 3.6 do not officially support.
  zookeeper: { count: 3, version: "3.5" }
  masters: { count: 3 }
  agents:
    - count: 3
      resources: "cpus:1;mem:1024;disk:4096;ports:[31000-31999]"
      flags: { isolation: "posix/cpu,posix/mem" }
  marathon: "0.8.2"
  mesosDns: { version: "0.6.0" }
  # This Marathon version has no event stream, so the load balancer polls it.
  loadBalancer: { image: haproxy, mode: poll }
