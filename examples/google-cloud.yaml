# yaml-language-server: $schema=../schema/cluster.json
# An old Mesos with everything around it, on machines that are created in Google Cloud and deleted when their time is up.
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
  mesos:
    version: "0.22.1"
    # A copy of mesosphere's or redjack's image in a registry of your own: the manifests of the published ones have schema
    # 1, which Docker no longer pulls from 28.2 on.
    image: { custom: { repository: registry.example/mesos, tag: "{version}" } }
  # The newest ZooKeeper that promises to work with the 3.4 client in Mesos is 3.6.
  zookeeper: { count: 3, version: "3.5" }
  masters: { count: 3 }
  agents:
    - count: 3
      resources: "cpus:1;mem:1024;disk:4096;ports:[31000-31999]"
      flags: { isolation: "posix/cpu,posix/mem" }
  marathon:
    version: "0.8.2"
    image: { custom: { repository: registry.example/marathon, tag: "v{version}" } }
  mesosDns: { version: "0.6.0" }
  # This Marathon has no event stream yet, so it is polled.
  loadBalancer: { image: haproxy, mode: poll }
