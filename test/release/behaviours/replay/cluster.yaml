# yaml-language-server: $schema=../../../../schema/cluster.json
# The cluster on which main.ts replays recordings. It selects an agent by its attribute.
apiVersion: mesos-matrix/v1
kind: Cluster
name: replay

cluster:
  mesos: { image: apache, version: "1.11.0" }
  masters:
    flags: { allocation_interval: 100ms }
  agents:
    - attributes: "plain:yes"
      resources: &resources "cpus:64;mem:8192;disk:4096;ports:[31000-31999]"
      flags: &flags { switch_user: true, isolation: "posix/cpu,posix/mem,volume/sandbox_path" }
    - attributes: "restarted:yes"
      resources: *resources
      flags: *flags
    - attributes: "docker:yes"
      resources: *resources
      containerizers: "docker,mesos"
      flags: *flags
    - attributes: "http:yes"
      resources: *resources
      flags: { switch_user: true, http_command_executor: true }
