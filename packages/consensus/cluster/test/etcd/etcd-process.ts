/** Runs an etcd server for comparison, if etcd is installed. */
import { etcd, versionOf } from "@lattice/testkit/clusters";
import { ProcessCluster } from "../../../../../test/harness/clusters/process-cluster.ts";
import { GrpcClient } from "./grpc-client.ts";

export const hasEtcd: boolean = /Version: 3\.[45]\./.test(versionOf("etcd", "--version") ?? "");

export async function startEtcd(): Promise<AsyncDisposable & { readonly client: GrpcClient }> {
  const cluster = await ProcessCluster.start(1, { program: etcd, flags: ["--bcrypt-cost", "4"] });
  const client = new GrpcClient(cluster.addresses[0]!);
  return {
    client,
    [Symbol.asyncDispose]: () => {
      client.close();
      return cluster[Symbol.asyncDispose]();
    },
  };
}
