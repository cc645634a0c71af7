# yaml-language-server: $schema=../../../schema/matrix.json
# Tests the fetcher, checks and executors of `image: apache` from a framework's point of view. Run it with
# `npm run test:release behaviours`.
apiVersion: mesos-matrix/v1
kind: Matrix
name: behaviours

cluster:
  mesos: { image: apache }
  masters:
    flags: { allocation_interval: 100ms }
  agents:
    - resources: "cpus:64;mem:8192;disk:4096;ports:[31000-31999]"
      flags: { switch_user: true, isolation: "posix/cpu,posix/mem,volume/sandbox_path" }
    # Each of the remaining agents has an attribute that tasks use to select it.
    - resources: "cpus:64;mem:8192;disk:4096;ports:[31000-31999]"
      attributes: "docker:yes"
      containerizers: "docker,mesos"
    - resources: "cpus:64;mem:8192;disk:4096;ports:[31000-31999]"
      attributes: "proxy:yes"
      flags: { fetcher_stall_timeout: 5secs, frameworks_home: /etc }
      env: { http_proxy: "http://127.0.0.1:31999", no_proxy: "127.0.0.1" }
    - resources: "cpus:64;mem:8192;disk:4096;ports:[31000-31999]"
      attributes: "http:yes"
      flags: { http_command_executor: true }
    - resources: "cpus:64;mem:8192;disk:4096;ports:[31000-31999]"
      attributes: "restarted:yes"

axes:
  mesos: ["1.4.3", "1.11.0"]

test:
  command: [node, dist/test/release/behaviours/main.js]
  timeout: 20m
