# The config of the `full` stack: three masters, ZooKeeper, agents with Docker tasks, Marathon, Mesos-DNS and a load
# balancer. Every image is built on this machine. See docs/services.md.
config:
  mesos-matrix:cluster:
    # To run it elsewhere, change only the target (docs/hosts.md):
    #   { kind: ssh, hosts: [lab1, lab2, lab3] }
    #   { kind: gcp, region: europe-west1, ttl: 8h }
    target: local
    mesos: { version: "1.11.0", image: apache }
    zookeeper: { count: 3, version: "3.5", image: apache }
    masters: { count: 3 }
    agents:
      - count: 3
        containerizers: docker,mesos
        resources: "cpus:0.5;mem:1024;disk:4096;ports:[31000-31099]"
    # This Marathon is simulated. Remove `image` to pull the real one from Docker Hub.
    marathon: { version: "1.7.216", image: simulator }
    # From Mesos 1.8 on, this is patched to read /master/state.
    mesosDns: { version: "0.6.0", image: go, config: { refreshSeconds: 5, ttl: 5 } }
    loadBalancer: { image: haproxy }
    apps:
      # Mesos-DNS calls this app web.marathon.mesos, and the load balancer serves it under that name.
      - id: /web
        instances: 2
        cpus: 0.1
        mem: 64
        container:
          type: DOCKER
          docker:
            image: ${MESOS_MATRIX_TASK_IMAGE} # Debian with BusyBox; any image that the hosts can pull works too
            network: BRIDGE
            # On ssh hosts, our firewall covers this service port, but not the usual 10000.
            portMappings: [{ containerPort: 8000, servicePort: 60001 }]
        cmd: echo "Hello from $MESOS_TASK_ID" | tee /srv/index.html && exec busybox httpd -f -p 8000 -h /srv
        labels: { HAPROXY_GROUP: external, HAPROXY_0_VHOST: web.marathon.mesos }
        healthChecks: [{ protocol: HTTP, path: /, intervalSeconds: 5 }]
