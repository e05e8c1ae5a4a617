/** A cluster of one member, with a raw gRPC client. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ChannelCredentials } from "@grpc/grpc-js";
import type { TlsOptions } from "@lattice/grpc-front";
import { startClusterMember, type ClusterMember, type ClusterMemberOptions } from "../../src/index.ts";
import { GrpcClient } from "../etcd/grpc-client.ts";

export interface OneMember extends AsyncDisposable {
  readonly member: ClusterMember;
  readonly client: GrpcClient;
}

export interface OneMemberOptions {
  readonly tls?: TlsOptions;
  readonly channel?: ChannelCredentials;
  readonly options?: Partial<ClusterMemberOptions>;
}

export async function startOneMember({ tls, channel, options }: OneMemberOptions = {}): Promise<OneMember> {
  const directory = mkdtempSync(join(tmpdir(), "lattice-member-"));
  const member = await startClusterMember({
    name: "m",
    dataDirectory: directory,
    client: { host: "127.0.0.1", port: 0, tls },
    // The address does not matter, since there are no other members.
    peer: { host: "127.0.0.1", port: 0, advertise: "127.0.0.1:1" },
    initial: { members: { m: "127.0.0.1:1" } },
    passwordCost: 4,
    electionTimeoutMs: 100,
    heartbeatMs: 20,
    ...options,
  });
  const client = new GrpcClient(`127.0.0.1:${member.ports.client}`, channel);
  await client.untilServing();
  return {
    member,
    client,
    [Symbol.asyncDispose]: async () => {
      client.close();
      await member.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
