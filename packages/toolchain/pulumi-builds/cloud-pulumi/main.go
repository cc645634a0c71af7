// Command pulumi is the slim CLI with Pulumi's own client of Pulumi Cloud. Only tests use it.
package main

import (
	"os"

	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/about"
	cmdBackend "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/backend"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/cancel"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/cmd"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/config"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/operations"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/org"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/plugin"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/stack"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/state"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/version"
	"github.com/pulumi/pulumi/pkg/v3/cmd/pulumi/whoami"
	"github.com/pulumi/pulumi/pkg/v3/workspace"
	"github.com/pulumi/pulumi/sdk/v3/go/common/util/cmdutil"
	"github.com/spf13/cobra"
)

func main() {
	var folder, color string
	root := &cobra.Command{
		Use:           "pulumi",
		SilenceErrors: true,
		SilenceUsage:  true,
		PersistentPreRunE: func(*cobra.Command, []string) error {
			if err := cmdutil.SetGlobalColorization(color); err != nil {
				return err
			}
			return os.Chdir(folder)
		},
	}
	flags := root.PersistentFlags()
	flags.StringVarP(&folder, "cwd", "C", ".", "Run as if started in another folder")
	flags.StringVar(&color, "color", "auto", "Colour the output: always, never, raw or auto")
	flags.BoolVarP(&cmdutil.FullyQualifyStackNames, "fully-qualify-stack-names", "Q", false, "Show full stack names")
	flags.BoolVar(&cmdutil.DisableInteractive, "non-interactive", false, "Ask nothing")
	// The nil arguments turn off the hints about Pulumi's products.
	root.AddCommand(
		operations.NewUpCmd(nil), operations.NewPreviewCmd(nil), operations.NewRefreshCmd(nil), operations.NewDestroyCmd(nil),
		cancel.NewCancelCmd(workspace.Instance), config.NewConfigCmd(workspace.Instance), stack.NewStackCmd(),
		state.NewStateCmd(), plugin.NewPluginCmd(), version.NewVersionCmd(),
		whoami.NewWhoAmICmd(workspace.Instance, cmdBackend.DefaultLoginManager),
		about.NewAboutCmd(workspace.Instance), org.NewOrgCmd(),
	)
	if err := root.Execute(); err != nil {
		cmd.DisplayErrorMessage(root.Context(), err, root.ErrOrStderr())
		os.Exit(cmd.ExitCodeFor(err))
	}
}
