import * as pulumi from "@pulumi/pulumi";
import type { InvokeResponse } from "@pulumi/pulumi/proto/provider_pb";
import { ResourceInvokeRequest } from "@pulumi/pulumi/proto/resource_pb";
import { getVersion } from "../google-sdk";

const token = "gcp:organizations/getClientConfig:getClientConfig";

/**
 * Returns the access token and project that Pulumi's Google provider uses, or empty strings if they are
 * unavailable. Calls `getClientConfig` on the Pulumi engine directly, because the SDK would log the token and
 * `pulumi up --json` would print it.
 * @param parent the resource whose provider is queried, or undefined for the default provider
 */
export async function providerCredentials(
  parent?: pulumi.Resource,
): Promise<{ accessToken: string; project: string }> {
  const request = new ResourceInvokeRequest();
  request.setTok(token);
  request.setVersion(getVersion());
  request.setProvider((await pulumi.ProviderResource.register(parent?.getProvider(token))) ?? "");
  const monitor = pulumi.runtime.getMonitor();
  const answer = await new Promise<InvokeResponse | undefined>((resolve, reject) => {
    if (monitor === undefined) resolve(undefined);
    else monitor.invoke(request, (error, response) => (error === null ? resolve(response) : reject(error)));
  });
  const { accessToken, project } =
    (answer?.getReturn() as { toJavaScript(): Record<string, unknown> } | undefined)?.toJavaScript() ?? {};
  return { accessToken: textOf(accessToken), project: textOf(project) };
}

function textOf(value: unknown): string {
  const plain: unknown = pulumi.runtime.unwrapRpcSecret(value);
  return typeof plain === "string" ? plain : "";
}
