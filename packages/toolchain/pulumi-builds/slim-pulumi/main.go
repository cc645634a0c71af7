// Command pulumi is the Pulumi CLI with the commands that a project with state in files and secrets with a passphrase needs.
package main

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/pulumi/pulumi/pkg/v3/backend"
	cmdBackend "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/backend"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/cancel"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/cmd"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/config"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/operations"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/plugin"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/rattler"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/stack"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/state"
	pulumiVersion "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/version"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/whoami"
	"github.com/pulumi/pulumi/pkg/v3/workspace"
	"github.com/pulumi/pulumi/sdk/v3/go/common/env"
	"github.com/pulumi/pulumi/sdk/v3/go/common/util/cmdutil"
	"github.com/pulumi/pulumi/sdk/v3/go/common/util/logging"
	"github.com/pulumi/pulumi/sdk/v3/go/common/version"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func main() {
	root := command()
	err := root.Execute()
	logging.Flush()
	if err != nil {
		if strings.HasPrefix(err.Error(), "unknown command") {
			err = fmt.Errorf("%w\nThis CLI has only the commands that mesos-matrix needs; "+
				"node packages/toolchain/setup.js --full-pulumi makes one with all of them", err)
		}
		cmd.DisplayErrorMessage(root.Context(), err, root.ErrOrStderr())
		os.Exit(cmd.ExitCodeFor(err))
	}
}

func command() *cobra.Command {
	var folder, color, ignored string
	var logFlow, logToStderr bool
	var verbose int
	root := &cobra.Command{
		Use:           "pulumi",
		Short:         "Pulumi for state in files and secrets with a passphrase",
		Version:       version.Version,
		SilenceErrors: true,
		SilenceUsage:  true,
		PersistentPreRunE: func(invoked *cobra.Command, _ []string) error {
			// Commands that edit a state record their name and flags in it.
			var given []string
			invoked.Flags().Visit(func(flag *pflag.Flag) { given = append(given, "--"+flag.Name) })
			invoked.SetContext(cmd.ContextWithInvokedCommand(invoked.Context(), invoked.CommandPath(), given))
			if err := cmdutil.SetGlobalColorization(color); err != nil {
				return err
			}
			if folder != "" {
				if err := os.Chdir(folder); err != nil {
					return err
				}
			}
			logging.InitLogging(logToStderr, verbose, logFlow)
			if env.DIYBackendZstd.Value() {
				return errors.New("this Pulumi CLI has no zstd: unset PULUMI_DIY_BACKEND_ZSTD")
			}
			return nil
		},
	}
	root.SetVersionTemplate("{{.Version}}\n")
	root.CompletionOptions.DisableDefaultCmd = true

	flags := root.PersistentFlags()
	flags.StringVarP(&folder, "cwd", "C", "", "Run as if started in another folder")
	flags.StringVar(&color, "color", "auto", "Colour the output: always, never, raw or auto")
	flags.BoolVarP(&cmdutil.Emoji, "emoji", "e", runtime.GOOS == "darwin", "Use emojis in the output")
	flags.BoolVarP(&cmdutil.FullyQualifyStackNames, "fully-qualify-stack-names", "Q", false, "Show full stack names")
	flags.BoolVar(&backend.DisableIntegrityChecking, "disable-integrity-checking", false, "Do not check the state")
	flags.BoolVar(&cmdutil.DisableInteractive, "non-interactive", false, "Ask nothing")
	flags.BoolVar(&logFlow, "logflow", false, "Pass the log settings on to plugins")
	flags.BoolVar(&logToStderr, "logtostderr", false, "Log to stderr instead of files")
	flags.IntVarP(&verbose, "verbose", "v", 0, "How much is logged; more than 3 is a lot")
	flags.StringVar(&ignored, "tracing", "", "Accepted and ignored")

	// The nil arguments turn off the hints about Pulumi's products.
	root.AddCommand(
		operations.NewUpCmd(nil), operations.NewPreviewCmd(nil), operations.NewRefreshCmd(nil), operations.NewDestroyCmd(nil),
		cancel.NewCancelCmd(workspace.Instance), config.NewConfigCmd(workspace.Instance), stack.NewStackCmd(),
		state.NewStateCmd(), plugin.NewPluginCmd(), pulumiVersion.NewVersionCmd(),
		whoami.NewWhoAmICmd(workspace.Instance, cmdBackend.DefaultLoginManager),
	)
	fromEnvironment(root)
	rattler.Install(root)
	return root
}

// fromEnvironment gives flags the values of their PULUMI_OPTION_ variables.
func fromEnvironment(command *cobra.Command) {
	set := func(flag *pflag.Flag) {
		name := "PULUMI_OPTION_" + strings.ToUpper(strings.ReplaceAll(flag.Name, "-", "_"))
		if value, there := os.LookupEnv(name); there && !flag.Changed && flag.Value.Set(value) == nil {
			flag.Changed = true
		}
	}
	command.PersistentFlags().VisitAll(set)
	command.Flags().VisitAll(set)
	for _, child := range command.Commands() {
		fromEnvironment(child)
	}
}
