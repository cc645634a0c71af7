module mesos-matrix.invalid/toolchain/resource-command/originals

go 1.27

require github.com/pulumi/pulumi-go-provider v1.5.0
