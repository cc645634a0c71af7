package tfbridge

import (
	"context"
	"io"
	"os"
)

// NewTerraformLogRedirector says where the provider's debug log goes: to standard error if TF_LOG is set, else nowhere.
// The bridge's own sends each line to the engine and waits for the answer, about 300 times for one container.
// Errors and warnings of resources take another way.
func NewTerraformLogRedirector(context.Context, any) io.Writer {
	if os.Getenv("TF_LOG") == "" {
		return io.Discard
	}
	return os.Stderr
}
