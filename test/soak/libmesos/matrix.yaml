# Tests every native method in the Mesos jar with each release's driver. Run it with: npm run test:soak libmesos
apiVersion: mesos-matrix/v1
kind: Matrix
name: libmesos
cluster:
  mesos: { image: apache }
  libmesos: true
  masters:
    flags: { authenticate_frameworks: true, credentials: { file: credentials.txt } }
  agents:
    - count: 2
      java: true
      resources: "cpus:1;mem:512"
      mounts: [{ source: target, target: /checks }]
axes:
  mesos: ">=1.4 <=1.11.0"
test:
  command: [./test.sh]
