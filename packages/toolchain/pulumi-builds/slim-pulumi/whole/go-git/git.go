// Package git has the one error of go-git that Pulumi's plugin store mentions.
package git

import "errors"

var ErrRemoteRefNotFound = errors.New("no such reference")
