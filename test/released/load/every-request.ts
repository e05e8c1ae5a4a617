/** Sends every kind of request that changes the state of a cluster, each to the next member. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { effort } from "../../harness/effort.ts";
import { playTranscript } from "../../../packages/consensus/cluster/test/etcd/transcript.ts";
import { batches, type Command } from "../../../packages/consensus/mvcc/test/commands.ts";
import { CallFailure, calls, EtcdClient } from "../../../packages/proof/testkit/src/clusters/index.ts";

/** The outcome of such a call is unknown. */
const UNAVAILABLE = 14;
/** A sample has about 25 requests. Twelve samples contain each kind at least ten times. */
const SAMPLE_COUNT = effort(12, 40);

/**
 * Returns how many requests succeeded. Each has a session, so its answer, which may be an error, becomes part
 * of the state.
 */
export async function sendRandomKeyRequests(addresses: readonly string[], seed: number): Promise<number> {
  const clients = addresses.map((address) => new EtcdClient(address));
  const commands = fc.sample(batches, { seed, numRuns: SAMPLE_COUNT }).flat(2);
  let done = 0;
  for (const [at, command] of commands.entries()) {
    const session = `${seed.toString(16).padStart(16, "0")}${at.toString(16).padStart(16, "0")}`;
    const metadata = { "lattice-session": session, "lattice-seq": "1" };
    const client = clients[at % clients.length]!;
    try {
      await send(client, command, { metadata });
      done += 1;
    } catch (error) {
      if (!(error instanceof CallFailure) || error.code === UNAVAILABLE) throw error;
    }
  }
  for (const client of clients) client.close();
  return done;
}

function send(
  client: EtcdClient,
  command: Command,
  options: { metadata: Record<string, string> },
): Promise<object> {
  switch (command.kind) {
    case "put":
      return client.call(calls.put, command.request, options);
    case "deleteRange":
      return client.call(calls.deleteRange, command.request, options);
    case "txn":
      return client.call(calls.txn, command.request, options);
    case "compact":
      return client.call(calls.compact, { revision: command.revision }, options);
    // The leader sweeps by itself after each compaction.
    case "sweep":
      return client.call(calls.compact, { revision: 1n }, options);
    case "grant":
      return client.call(calls.leaseGrant, { id: command.id, ttl: command.ttl }, options);
    case "revoke":
      return client.call(calls.leaseRevoke, { id: command.id }, options);
  }
}

/** Otherwise auth would affect later requests. */
const DISABLE = `
> - Authenticate {"name":"root","password":"r"}
  ok
> root AuthDisable
  ok`;

/** Replays a transcript about auth. Returns etcd's answers and ours. */
export async function playAuth(
  addresses: readonly string[],
): Promise<readonly [theirs: string, ours: string]> {
  const file = new URL("../../../packages/consensus/cluster/test/transcripts/auth.txt", import.meta.url);
  const transcript = readFileSync(file, "utf8") + DISABLE;
  const clients = addresses.map((address) => new EtcdClient(address));
  let count = 0;
  const played = await playTranscript(transcript, {
    call: (path, request, token) => {
      const metadata: Record<string, string> = token === undefined ? {} : { token };
      return clients[count++ % clients.length]!.channel.unary(path, request, { metadata });
    },
  });
  for (const client of clients) client.close();
  return [transcript, played];
}
