# yaml-language-server: $schema=../../../schema/matrix.json
# Runs a job on Spark 3.5, the last series that supports Mesos. It does not run on Java 25, so set JAVA_HOME to a JDK 17.
# Run ./install.sh to download Spark. Then, in this folder: mesos-matrix run matrix.yaml
apiVersion: mesos-matrix/v1
kind: Matrix
name: spark
cluster:
  mesos: { image: apache }
  libmesos: true
  agents:
    - java: true
      resources: "cpus:2;mem:2048"
      mounts: [{ source: spark, target: /opt/spark }]
axes:
  mesos: ["1.4.3", "1.8.1", "1.11.0"]
test:
  build: [./build.sh]
  command: [./test.sh]
  timeout: 10m
