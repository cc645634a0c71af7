// Command bridge serves Google's Terraform provider, or the TLS one, as the Pulumi plugin that its file name says. It is for
// `npm run test:soak gcp` only. The provider's own binary, next to this one, does the work.
//
// The module's path is below the bridge's `dynamic` folder, because only such modules may import its client for the protocol.
package main

import (
	"cmp"
	"context"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/go-plugin"
	"github.com/hashicorp/terraform-plugin-go/tfprotov5"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-mux/tf5to6server"
	"github.com/pulumi/pulumi-terraform-bridge/v3/dynamic/internal/shim/protov5"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/pf/proto"
	pfbridge "github.com/pulumi/pulumi-terraform-bridge/v3/pkg/pf/tfbridge"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/tfbridge"
	terraform "github.com/pulumi/pulumi-terraform-bridge/v3/pkg/vendored/opentofu/plugin"
	"github.com/pulumi/pulumi-terraform-bridge/v3/pkg/vendored/tfplugin5"
)

// The names that npm's @pulumi/gcp and @pulumi/tls use, for what mesos-matrix needs of them.
var plugins = map[string]tfbridge.ProviderInfo{
	"gcp": {
		Name:    "google",
		Version: "10.1.0",
		Resources: map[string]*tfbridge.ResourceInfo{
			"google_compute_firewall":   {Tok: "gcp:compute/firewall:Firewall"},
			"google_compute_instance":   {Tok: "gcp:compute/instance:Instance"},
			"google_compute_network":    {Tok: "gcp:compute/network:Network"},
			"google_compute_subnetwork": {Tok: "gcp:compute/subnetwork:Subnetwork"},
			"google_service_account":    {Tok: "gcp:serviceaccount/account:Account"},
		},
		DataSources: map[string]*tfbridge.DataSourceInfo{
			"google_client_config": {Tok: "gcp:organizations/getClientConfig:getClientConfig"},
		},
	},
	"tls": {
		Name:    "tls",
		Version: "5.6.1",
		Resources: map[string]*tfbridge.ResourceInfo{
			"tls_private_key": {Tok: "tls:index/privateKey:PrivateKey"},
		},
	},
}

func main() {
	ctx := context.Background()
	name := strings.TrimPrefix(filepath.Base(os.Args[0]), "pulumi-resource-")
	info := plugins[name]
	defer plugin.CleanupClients()
	info.P = proto.New(ctx, start(ctx, filepath.Join(filepath.Dir(os.Args[0]), "terraform-provider-"+info.Name)))
	info.MetadataInfo = &tfbridge.MetadataInfo{Data: tfbridge.ProviderMetadata(nil)}
	// Like the official plugin, report which nested property changed: `replaceOnChanges` depends on it.
	info.EnableAccuratePFBridgePreview = true
	pfbridge.Main(ctx, name, info, pfbridge.ProviderMetadata{PackageSchema: []byte(`{"name":"` + name + `"}`)})
}

// start runs a provider that speaks version 5 of Terraform's protocol. Its log, and any panic, go to TF_LOG_PATH.
func start(ctx context.Context, binary string) tfprotov6.ProviderServer {
	logFile, err := os.OpenFile(cmp.Or(os.Getenv("TF_LOG_PATH"), os.DevNull), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		log.Fatal(err)
	}
	client, err := plugin.NewClient(&plugin.ClientConfig{
		Cmd:              exec.Command(binary),
		HandshakeConfig:  terraform.Handshake,
		VersionedPlugins: terraform.VersionedPlugins,
		AllowedProtocols: []plugin.Protocol{plugin.ProtocolGRPC},
		Logger:           hclog.NewNullLogger(),
		Stderr:           logFile,
		Managed:          true,
	}).Client()
	if err != nil {
		log.Fatal(err)
	}
	server, err := tf5to6server.UpgradeServer(ctx, func() tfprotov5.ProviderServer {
		return protov5.New(tfplugin5.NewProviderClient(client.(*plugin.GRPCClient).Conn))
	})
	if err != nil {
		log.Fatal(err)
	}
	return server
}
