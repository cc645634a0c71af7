module github.com/pulumi/pulumi-go-provider

go 1.27
