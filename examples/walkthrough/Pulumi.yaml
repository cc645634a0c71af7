name: my-mesos
runtime: nodejs
