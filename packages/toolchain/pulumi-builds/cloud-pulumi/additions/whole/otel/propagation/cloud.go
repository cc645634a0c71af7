// Package propagation has the names of OpenTelemetry that the cloud client mentions.
package propagation

type HeaderCarrier map[string][]string
