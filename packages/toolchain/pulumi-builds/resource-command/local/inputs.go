// Package local runs commands on the machine that Pulumi runs on. As in the official plugin, a cancelled command gets
// SIGKILL, and the processes that it started get no signal.
package local

import (
	"github.com/pulumi/pulumi-go-provider/infer"

	"mesos-matrix.invalid/toolchain/resource-command/output"
)

// Logging is the enum command:local:Logging.
type Logging output.Logging

// Values lists the enum's values for the schema.
func (Logging) Values() []infer.EnumValue[Logging] {
	return []infer.EnumValue[Logging]{
		{Name: "stdout", Value: Logging(output.Stdout)},
		{Name: "stderr", Value: Logging(output.Stderr)},
		{Name: "stdoutAndStderr", Value: Logging(output.StdoutAndStderr)},
		{Name: "none", Value: Logging(output.None)},
	}
}

// ProcessInputs say how a command is run, whatever the occasion.
type ProcessInputs struct {
	Stdin   *string  `pulumi:"stdin,optional"`
	Logging *Logging `pulumi:"logging,optional"`
	// The program and its first arguments; the command is the last one. /bin/sh -c if there is none.
	Interpreter *[]string `pulumi:"interpreter,optional"`
	// The directory to run in; that of the Pulumi project if there is none.
	Dir *string `pulumi:"dir,optional"`
	// Variables on top of the plugin's own environment.
	Environment *map[string]string `pulumi:"environment,optional"`
	// Whether a run sees the output of the one before it, see [lifecycle.PreviousOutput]. True if not set.
	AddPreviousOutputInEnv *bool `pulumi:"addPreviousOutputInEnv,optional"`
}

// ProcessOutputs are what a run leaves behind.
type ProcessOutputs struct {
	// What the command printed, without one newline at the end.
	Stdout string `pulumi:"stdout"`
	Stderr string `pulumi:"stderr"`
}
