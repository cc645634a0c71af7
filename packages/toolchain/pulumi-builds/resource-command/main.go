// Pulumi-resource-command is a stand-in for Pulumi's plugin of the same name, for machines that cannot download that
// one. It serves the two resources of the npm package @pulumi/command 1.2.1 that mesos-matrix uses: local.Command,
// without assets and archives, and remote.Command.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	if err := serve(); err != nil {
		fmt.Fprintf(os.Stderr, "pulumi-resource-command: %v\n", err)
		os.Exit(1)
	}
}

// serve answers the engine until a signal comes. The server waits for the calls that are under way, so a signal
// cancels them.
func serve() error {
	provider := newProvider().WithDefaults()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, func() { _ = provider.Cancel(ctx) })
	return provider.Run(ctx, name, version)
}
