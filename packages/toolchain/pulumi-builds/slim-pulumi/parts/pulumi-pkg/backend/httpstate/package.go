// Package httpstate stands for Pulumi Cloud, which this CLI cannot log in to.
package httpstate

import (
	"context"
	"errors"
	"time"

	"github.com/pulumi/pulumi/pkg/v3/backend"
	"github.com/pulumi/pulumi/pkg/v3/backend/display"
	"github.com/pulumi/pulumi/pkg/v3/backend/httpstate/client"
	pkgWorkspace "github.com/pulumi/pulumi/pkg/v3/workspace"
	"github.com/pulumi/pulumi/sdk/v3/go/common/apitype"
	"github.com/pulumi/pulumi/sdk/v3/go/common/diag"
	"github.com/pulumi/pulumi/sdk/v3/go/common/workspace"
)

type (
	Backend interface {
		backend.Backend
		CloudURL() string
		StackConsoleURL(backend.StackReference) (string, error)
		Client() *client.Client
	}
	Stack interface {
		backend.Stack
		OrgName() string
		CurrentOperation() *apitype.OperationStatus
		StackIdentifier() client.StackIdentifier
	}
	LoginManager struct{}
	ClientSource struct{}
)

var ErrUnauthorized = errors.New("this Pulumi CLI keeps state in files only: set PULUMI_BACKEND_URL to a file:// address, " +
	"or run node packages/toolchain/setup.js --full-pulumi for one that can do more")

func NewLoginManager() LoginManager { return LoginManager{} }

func NewLoginManagerWithCredentials(any) LoginManager { return LoginManager{} }

func NewClientSource(...any) *ClientSource { return &ClientSource{} }

func (*ClientSource) ClientForURL(context.Context, string, bool) (*client.Client, error) {
	return nil, ErrUnauthorized
}

func ContextWithoutAgentSignup(ctx context.Context) context.Context { return ctx }

func (LoginManager) Current(context.Context, string, bool, bool) (*workspace.Account, error) {
	return nil, ErrUnauthorized
}

func (LoginManager) Login(
	context.Context, string, bool, string, string, func(display.Options), bool, display.Options,
) (*workspace.Account, error) {
	return nil, ErrUnauthorized
}

func (LoginManager) LoginWithOIDCToken(
	context.Context, diag.Sink, string, bool, string, string, string, time.Duration, bool,
) (*workspace.Account, error) {
	return nil, ErrUnauthorized
}

func New(context.Context, diag.Sink, string, *workspace.Project, bool, *ClientSource) (Backend, error) {
	return nil, ErrUnauthorized
}

func ValueOrDefaultURL(_ pkgWorkspace.Context, url string) string { return url }

func WelcomeUser(display.Options, string, bool) {}
