// The parts of Google's and the TLS provider's SDKs that we use. The build replaces this module with a bundle of them,
// so the two packages stay out of a user's node_modules, where Pulumi would find them and download both plugins for
// every program. A resource still names its plugin's version, so Pulumi fetches the plugin when one is declared.
export { Firewall } from "@pulumi/gcp/compute/firewall";
export { Instance } from "@pulumi/gcp/compute/instance";
export { Network } from "@pulumi/gcp/compute/network";
export { Subnetwork } from "@pulumi/gcp/compute/subnetwork";
export { Account } from "@pulumi/gcp/serviceaccount/account";
export { getVersion } from "@pulumi/gcp/utilities";
export { PrivateKey } from "@pulumi/tls/privateKey";
