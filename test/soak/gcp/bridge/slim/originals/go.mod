module mesos-matrix.invalid/test/gcp/bridge/originals

go 1.27

require github.com/pulumi/pulumi-terraform-bridge/v3 v3.145.0
