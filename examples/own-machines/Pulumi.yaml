name: own-machines
description: An Apache Mesos cluster on private Google Cloud machines that the program creates itself
runtime:
  name: nodejs
  options:
    typescript: false
