// The manual's sentence for each key in docs/configuration.md.

/**
 * A schema's `about` begins with a short label, which suits an editor's tooltip but does not explain a key in a table. The sentences are
 * indexed by that label, so that the docs' tests fail if a key is added or its label changes.
 */
export const keySentences: Readonly<Record<string, string>> = {
  // Top level
  "The file's format": "Names the file's format, which is `mesos-matrix/v1`.",
  "`Cluster` or `Matrix`": "Says whether the file describes a `Cluster` or a `Matrix`.",
  "Up to 40 of a-z, 0-9 and hyphens; it can also go under `cluster`":
    "Names the cluster or matrix, in up to 40 characters of a-z, 0-9 and hyphens. It can also go under `cluster`.",
  "The settings of every cluster, or in a matrix file the path of a stack's config":
    "Holds the cluster's settings. In a matrix file, they apply to every cell, and can be the path of a stack's config instead.",
  "Matrix only: what varies":
    "Lists the values that a matrix varies. Each combination is a cell with its own cluster.",
  "Further cells": "Adds cells to a matrix. Each entry needs a value for every axis.",
  "Cells to drop": "Drops every cell of a matrix that matches one of these patterns.",
  "Matrix only: the machines that run the cells":
    "Chooses the machines that run a matrix's cells: `local`, `ssh` or `gcp`, with the keys of `target`. Each cell gets a whole cluster on one machine.",
  "Matrix only: each cell's test": "Describes the test that a matrix runs in each cell.",

  // The cluster
  "Mesos' version, optionally with its image":
    'Sets the Mesos release or candidate, such as `"1.11.0"`. `mesos-matrix versions` lists them.',
  "Where Mesos comes from":
    "Chooses where Mesos comes from, such as `apache`, `simulator` or [your own image](#your-own-images).",
  "The commit of your own `image`":
    "Identifies a build in your own `image` by its commit hash, instead of a `version`.",
  "The version whose rules apply":
    "Names the version that `commit` builds on, and is required with it. The build is assumed to have that version's flags, endpoints and compatibility rules.",
  "A mirror of Docker Hub, as `host:port/path` or with a login":
    "Pulls images from this mirror of Docker Hub, written as `host:port` with an optional path.",
  "The login name": "Logs in to the mirror as this user.",
  "The user's password, as a secret":
    "Gives that user's password as a secret, and is required with `username`.",
  "ZooKeeper's version or settings": "Sets ZooKeeper's version. Use a mapping to set the keys below too.",
  "1, 3 or 5 servers": "Sets the number of ZooKeeper servers to 1, 3 or 5.",
  "ZooKeeper's image": "Chooses ZooKeeper's image: your own, or `apache` to build one from Apache's jars.",
  "The masters' znode; it cannot change later":
    "Sets the znode in the masters' `zk://` URL. It cannot change once the cluster exists.",
  "The cluster's masters": "Configures the cluster's masters.",
  "Up to 15 groups of identical agents": "Lists up to 15 groups of identical agents.",
  "Whether to use TLS": "Makes masters and agents use TLS, with certificates from the cluster's own CA.",
  "Whether to require generated credentials":
    "Requires frameworks, agents and HTTP clients to log in with generated credentials.",
  "Whether one address follows the leader":
    "Adds an address that always leads to the leading master. Containers know it as `leader.mesos`.",
  "The JVM's native library: a release, or `true`":
    "Gives a JVM test the native library of this Mesos release. `true` takes the masters' release.",
  "Your own containers, or a Compose file":
    "Runs your own containers with the cluster, such as a database or a scheduler. List them here, or name a Compose file.",
  "Mesos flags for masters and agents":
    "Passes each of these Mesos flags to every master and agent whose version has it.",
  "Mesos' timeouts":
    "Keeps Mesos' timeouts with `default`, or shortens them with `fast`, so that a failover takes only seconds.",
  "Compatibility rules to switch off":
    "Switches off the compatibility rules that you list. `mesos-matrix explain` describes each rule.",
  "Dangerous changes that you accept":
    "Accepts these dangers, such as `tasks-lost`, in every update, so that `mesos-matrix up` needs no `--yes` for them.",
  "How long to wait for readiness": "Limits how long the cluster may take to become ready.",
  "Whether readiness requires running a task on every agent":
    "Counts the cluster as ready only after a task has run on every agent.",
  "The cluster's lifetime, from `1m` to `720h`":
    "Lets `mesos-matrix gc` remove the cluster this long after the update that sets it, from `1m` to `720h`.",

  // Masters and agents
  "1, 3 or 5 masters": "Sets the number of masters to 1, 3 or 5.",
  "These nodes' Mesos version": "Runs these nodes on another Mesos version than the rest of the cluster.",
  "These nodes' Mesos image": "Runs these nodes from another Mesos image than the rest of the cluster.",
  "Mesos flags, which override the cluster's":
    "Passes Mesos flags to these nodes, overriding the cluster's `flags`.",
  "Mesos' environment variables": "Sets environment variables for Mesos on these nodes.",
  "Files and folders to mount": "Mounts files and folders into these nodes' containers.",
  "Up to 250 agents": "Sets the number of agents in the group, up to 250.",
  "What each agent offers: text, a list or `file://`":
    "Sets what each agent offers, as text such as `cpus:1;mem:512`, a list of resources or a `file://` path.",
  'A mapping such as `{ rack: "a" }`, or text as `--attributes` takes it':
    'Gives each agent attributes, as a mapping such as `{ rack: "a" }` or as the text of `--attributes`.',
  "The Java to install: a version such as 8, or true for the image's default":
    "Installs Java for executors and tasks: a version such as `8`, or `true` for the image's default.",
  "Shell commands that install your software":
    "Runs these shell commands as root to add your software to the agents' image.",
  "`docker,mesos` enables Docker tasks":
    "Chooses how the agents run tasks. Write `docker,mesos` instead of `mesos` to enable Docker tasks.",

  // Services
  "Marathon's version or settings":
    'Runs this version of Marathon, such as `"1.8.244"`. A matrix can give the version as an axis instead.',
  "The number of instances": "Sets the number of Marathon instances.",
  "Marathon's image": "Chooses Marathon's image: `mesosphere`, `simulator` or your own.",
  "Marathon's flags": "Passes command-line flags to Marathon.",
  "Marathon's environment variables": "Sets environment variables for Marathon.",
  "Mesos-DNS' version or settings":
    'Runs this version of Mesos-DNS, such as `"0.6.0"`. A matrix can give the version as an axis instead.',
  "Mesos-DNS' image":
    "Chooses the image of Mesos-DNS: `mesosphere`, your own, or `go` to build it from source.",
  "The names' domain": "Sets the domain of the names that Mesos-DNS serves.",
  "Further Mesos-DNS settings, such as `refreshSeconds`":
    "Adds settings such as `refreshSeconds` to the configuration of Mesos-DNS.",
  "A load balancer's version or settings":
    "Runs a load balancer for Marathon's apps. Give its version, or the keys below.",
  "The version of HAProxy or marathon-lb": "Sets the version of HAProxy or marathon-lb.",
  "The image": "Chooses the load balancer's image: `haproxy`, `marathon-lb` or your own.",
  "The `HAPROXY_GROUP` values to serve":
    "Serves the apps whose label `HAPROXY_GROUP` has one of these values.",
  "How it follows Marathon": "Makes the load balancer follow Marathon's `events`, or `poll` it for changes.",
  "Your own image's arguments": "Passes these arguments to your own image, instead of `groups` and `mode`.",
  "Marathon's apps and groups, inline or in JSON files":
    "Deploys these apps and groups to Marathon. Write each inline, or name its JSON file with `file`.",
  "How long to wait for healthy apps": "Limits how long the apps may take to become healthy.",

  // Targets
  "Where the containers run: `local`, `ssh` or `gcp`":
    "Runs the containers on this machine (`local`), on existing hosts (`ssh`) or on new Google Cloud machines (`gcp`).",
  "A local cluster's IPv4 range":
    "Takes a local cluster's addresses from this IPv4 range, which must be /20 or larger.",
  "The hosts, each as `[user@]host[:port]` or with its settings":
    "Lists the hosts, each as `[user@]host[:port]` or as a mapping with that `address`. `kind: ssh` needs this key or `hostsFrom`.",
  "Its name in the cluster": "Names the host within the cluster.",
  "The user to log in as": "Logs in as this user.",
  "The port of sshd": "Connects to sshd on this port.",
  "The path of a private key": "Logs in with the private key at this path.",
  "The path of the file with the hosts' public keys":
    "Checks the hosts' public keys against the file at this path.",
  "The host's public key": "Gives the public key that the host must present, as in `ssh-ed25519 AAAA...`.",
  "Its IPv4 address for the other hosts": "Sets the IPv4 address at which the other hosts reach this host.",
  'What may run on it, such as `["agent"]`':
    'Limits what may run on the host. With `["agent"]`, it gets only agents.',
  "A stack whose output `hosts` lists the hosts": "Takes the hosts from the output `hosts` of this stack.",
  "Whether to install missing software, such as Docker":
    "Installs software that a host lacks, such as Docker.",
  "The hosts' firewall":
    "With `strict`, only the cluster's hosts can reach its ports, and `managed` opens your apps' service ports to everyone. `unmanaged` adds no rules.",
  "Whether an update may move masters and ZooKeeper servers off a host that has a majority of them":
    "Lets an update move masters and ZooKeeper servers off a host that has a majority of them.",

  // Google Cloud
  "The project's id": "Creates the machines in the project with this id.",
  "The region, such as `europe-west1`": "Creates the machines in this region, such as `europe-west1`.",
  "The zones over which the machines are spread": "Spreads the machines over these zones of the region.",
  "The number of machines":
    "Sets the number of machines. Under `runOn`, it defaults to enough for all cells to run at once, but at most eight.",
  "The machines' type": "Sets the type of every machine.",
  "A project and its family of Debian images":
    "Boots the machines from this family of Debian images, written as `project/family`.",
  "Each machine's disk": "Configures each machine's disk.",
  "The size in gigabytes": "Sets the disk's size in gigabytes.",
  "The disk's type": "Sets the disk's type, such as `pd-ssd`.",
  "Whether to use spot machines, which cost less but which Google may delete at any time":
    "Uses spot machines, which cost less, but which Google may delete at any time.",
  "Labels of the machines and their disks": "Puts these labels on the machines and their disks.",
  "The IPv4 ranges that may connect over ssh": "Admits ssh connections only from these IPv4 ranges.",
  "The time after which Google deletes the machines":
    "Makes Google delete the machines after this time, even if this machine is gone.",

  // The test
  "The program and its arguments, as a list":
    "Runs this program as the test. Write it and its arguments as a list, because no shell reads them.",
  "The container to run as the test":
    "Runs one of the cluster's `containers` as the test, with `command` in place of its own.",
  "A command that runs once, before any cluster is created":
    "Runs this command once, before any cluster is created.",
  "The test's Docker image, or `{ build: FOLDER }`":
    "Runs the test in this Docker image, or in one built from `{ build: FOLDER }`.",
  "How long the command may run; above `10m`, it also limits `build`":
    "Limits how long `command` may run. `build` gets the same time, but at least `10m`.",
  "A glob of JUnit files, relative to `MESOS_MATRIX_OUT`":
    "Reads the test cases from the JUnit files that match this glob, relative to `MESOS_MATRIX_OUT`.",
  "Whether tests may run concurrently":
    "Lets the tests of several cells run at once. Set it to `false` if they cannot share your project's folder.",
  "Whether drills need a framework, and a pass needs evidence":
    "Set this to `false` if the test registers no framework. A drill then runs without one, and a cell can pass without having contacted Mesos.",
  "What happens to a cell that lacks evidence":
    "With `fail`, a cell passes only if we saw its test work. With `warn`, missing evidence only marks it as untested or unverified.",
  "Whether to record the exchange with Mesos":
    "Records the messages between the test and Mesos for the report.",
  "Variables and labels not to hide":
    "Lets the values of these variables and labels appear in records and reports, which otherwise hide them.",
  "An upgrade during the test": "Upgrades the cluster while the test runs.",
  "The version or build to upgrade to":
    "Names the version or build to upgrade to. Its keys mean the same as [under `mesos`](#the-cluster).",
  "The delay after the test's start": "Starts the upgrade this long after the test has started.",
  "A fault during the test":
    "Causes the fault of this name while the test runs. A matrix can give the name in its axis `drill` instead.",
  "What the fault waits for":
    "Delays the fault until the first running `task`, the subscription of the `framework` or the message below. `now` does not wait, and `every` creates a cell for each message.",
  "The type of a call": "Waits for the scheduler's call of this type. Give either this key or `event`.",
  "The type of an event": "Waits for the master's event of this type. Give either this key or `call`.",
  "The task's state in an `UPDATE` or `ACKNOWLEDGE`":
    "Matches an `UPDATE` or `ACKNOWLEDGE` only if its task has this state.",
  "Which of the matching messages": "Chooses among the matching messages: `2` waits for the second.",
  "When the fault begins": "Starts the fault `before` or `after` the message arrives.",
  "The fault's delay after that moment": "Delays the fault by this long after the moment in `when`.",
  "How long the fault lasts": "Sets how long the fault lasts.",
  "How long the recovery may take": "Limits how long the recovery from the fault may take.",
  "How long the framework's work takes":
    "Says how long the framework works from its first call. The runs without a fault last at least this long.",
  "What must not fail the drill":
    "Keeps these claims or differences from failing the drill. `coverage` accepts an incomplete sweep or comparison.",
  "The scheduler's guarantee":
    "Says how often your scheduler promises to run each piece of work: `exactly-once`, `at-least-once` or `at-most-once`.",
  "The container that `scheduler-dies` kills": "Names the container that the drill `scheduler-dies` kills.",
  "The Marathon app that is the scheduler under test, or `none`":
    "Names the Marathon app that is the scheduler under test. Write `none` if no app is.",
  "Further environment variables":
    "Sets further environment variables for the test. A value can refer to ours, such as `${MESOS_MATRIX_MASTER}`.",
  "Files and folders to mount into `image`": "Mounts files and folders into the test's `image`.",

  // Your own images
  "Clusterd's packages": "Builds the image from Clusterd's packages.",
  "The path or https address of the key that signed the packages":
    "Accepts only packages signed by the key at this path or https address.",
  "Where the packages are, as apt expects it: URL, suite and component":
    "Tells apt where the packages are, as a URL, a suite and a component.",
  "An image of the system for which the packages were built":
    "Installs the packages on this image, which must be the system that they were built for.",
  "Your Debian package of Mesos": "Builds the image from your Debian package of Mesos.",
  "The package's path": "Gives the path of the package.",
  "An image of the system for which the package was built, such as `ubuntu:24.04`":
    "Installs the package on this image, such as `ubuntu:24.04`, which must be the system that it was built for.",
  "An existing image": "Uses an image that already exists in a registry or on the Docker engine.",
  "The Docker repository, such as `my/mesos`": "Names the image's repository, such as `my/mesos`.",
  "The tag, such as `{version}`": "Names the image's tag, in which `{version}` stands for the version.",
  "A file from `docker save`": "Loads the image from this file, which `docker save` wrote.",
  "A Dockerfile to build": "Builds the image from a Dockerfile.",
  "The folder to build": "Names the folder to build.",
  "The Dockerfile's path": "Gives the path of the Dockerfile.",
  "The values of the Dockerfile's `ARG`s": "Sets the values of the Dockerfile's `ARG`s.",
  "The folder that `make install` wrote": "Builds the image from the folder that `make install` wrote.",
  "The folder's path": "Gives the path of that folder.",
  "An image of the system on which Mesos was built, such as `ubuntu:22.04`":
    "Copies the folder into this image, such as `ubuntu:22.04`, which must be the system that Mesos was built on.",
  "The text of a Dockerfile, instead of `dockerfile`":
    "Gives the Dockerfile's text instead of its path. Only `test.image` takes this key.",
  "The stage to build": "Builds this stage of the Dockerfile. Only `test.image` takes this key.",

  // Mounts
  "A path on this machine, or an absolute path on an ssh host":
    "Names the file or folder to mount: a path on this machine, or an absolute path on an ssh host.",
  "The path in the container": "Sets the path at which it appears in the container.",
  "`false` lets the container write":
    "Keeps the container from writing to the mount, unless you set it to `false`.",
};

/**
 * Defaults that depend on where a key is used, or that a schema describes only vaguely, by the key's name in the table. These never replace
 * a schema's literal `default`.
 */
export const conditionalDefaults: Readonly<Record<string, string>> = {
  axes: "required in a matrix file",
  test: "required in a matrix file",
  mesos: "required, unless it is an axis",
  ttl: "unlimited, or a day for a temporary cluster",
  "target.project": "the stack's `gcp:project`, or `GOOGLE_PROJECT`",
  "target.count": "the number of masters, agents or ZooKeeper servers, whichever is largest",
  "test.command": "required, unless you set `service`",
  "image.clusterd.key": "the key of Clusterd's publisher",
  "image.clusterd.packages": "the publisher's repository",
  "image.clusterd.base": "`ubuntu:22.04` or `ubuntu:24.04`, depending on the release",
  "image.build.context": "required, but `.` under `test.image`",
};
