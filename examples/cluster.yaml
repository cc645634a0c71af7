# yaml-language-server: $schema=../schema/cluster.json
# One cluster, with every default written out. Remove a `# ` at the start of a line to use that setting.
#   mesos-matrix check FILE   shows errors              mesos-matrix plan FILE   shows what would be created
#   mesos-matrix up FILE      creates the cluster       mesos-matrix down NAME   removes it
apiVersion: mesos-matrix/v1
kind: Cluster
# The stack name, which also prefixes every container name: a-z, 0-9 and hyphens. Default: the file name.
# name: my-cluster

cluster:
  # Where the containers run. `local` means the Docker engine on this machine.
  # To choose the subnet, for example to avoid a VPN's addresses: { kind: local, subnet: 10.99.0.0/16 }
  target: local
  mesos:
    # A release or a release candidate (1.8.0-rc3). Quote it, or YAML reads 1.10 as the number 1.1.
    # `mesos-matrix versions --rc` lists all versions.
    version: "1.11.0"
    # The Mesos image. By default, a published image is pulled if one exists, and otherwise `apache` is built locally.
    # To use your own image: "my/mesos:{version}"
    # image: apache
  zookeeper:
    # The number of ZooKeeper servers: 1, 3 or 5.
    count: 1
    # Default: a ZooKeeper version that is available to this machine.
    # version: "3.8"
    # The path in the masters' zk:// URL. It cannot change while the cluster exists.
    # path: /mesos
  masters:
    # The number of masters: 1, 3 or 5, because they elect a leader by majority.
    count: 1
    # Set this to run the masters on a different Mesos version from the agents.
    # version: "1.11.0"
    # Mesos flags, without the leading `--`. `mesos-matrix explain FLAG` shows a flag's versions and values.
    flags: {}
    # flags: { max_completed_frameworks: 5 }
    env: {}
  # Groups of identical agents.
  agents:
    - count: 1
      # The resources that each agent offers. Default: the whole machine, so set this if several agents share one.
      # resources: "cpus:1;mem:512;disk:1024;ports:[31000-31099]"
      # attributes: { rack: a }
      # Installs a Java runtime for executors and tasks that run on the JVM.
      # java: true
      # version: "1.11.0"
      flags: {}
      env: {}
  # Flags for both masters and agents. Each flag is passed only to the nodes whose version supports it.
  flags: {}
  # `fast` makes Mesos notice failures in seconds. `default` keeps Mesos' own timings.
  timings: default
  # Compatibility rules to switch off. `mesos-matrix explain RULE` describes a rule.
  allow: []
  # The risks that you accept when you change a running cluster. `mesos-matrix preview` lists them.
  confirm: []
  # How long `up` waits until everything is ready.
  readyTimeout: 2m
  # The time after which `mesos-matrix gc` may remove the cluster. Default: never.
  # ttl: 8h
  # Provides the native library for JVM frameworks to `up -- CMD` and `env`. Set it to true or to a quoted version.
  # libmesos: true
  # Optional services and apps, which are created only if you configure them.
  # marathon: { version: "1.8.244", count: 1 }
  # mesosDns: { version: "0.6.0", domain: mesos }
  # loadBalancer: { image: haproxy, groups: [external], mode: events }
  # apps: [{ id: /web, cmd: python3 -m http.server $PORT0, cpus: 0.1, mem: 32, instances: 2 }]
