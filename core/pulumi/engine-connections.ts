import { runtime } from "@pulumi/pulumi";

/** The SDK's options for gRPC, which its type declarations omit. Older SDKs have only the first. */
interface GrpcOptions {
  readonly grpcChannelOptions?: object;
  readonly grpcClientOptions?: object;
}

/**
 * Makes each inline program connect to its engine anew. By default, gRPC shares connections by address, and the SDK
 * never closes them. If an engine was killed and a later one gets its port, the first call would thus fail at once.
 * The SDK would then report an empty program as a success, and the engine would delete the stack's resources.
 */
export function separateEngineConnections(): void {
  const { grpcChannelOptions, grpcClientOptions } = runtime as GrpcOptions;
  for (const options of [grpcChannelOptions, grpcClientOptions])
    Object.assign(options ?? {}, { "grpc.use_local_subchannel_pool": 1 });
}
