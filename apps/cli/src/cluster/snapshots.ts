/** Saves the data of a cluster to a file, and creates a new cluster from it. */
import { TrailingChecksum } from "@lattice/cluster/client";
import { counted, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { writeOutput } from "../transfer/write-output.ts";
import { withCluster, type ClusterCall } from "./client.ts";
import { clusterError } from "./errors.ts";
import { restoreOptions } from "./restore-options.ts";

export function save(context: Context, args: CommandArguments): Promise<void> {
  const path = args.text("file");
  return withCluster(context, args, async (call) => {
    if (!args.has("serializable")) await requireLatestWrites(call);
    const end = new TrailingChecksum();
    // Scheduled backups save to the same path each time.
    await writeOutput(context, { path, mayReplace: true }, receive(context, call, end));
    if (path === "-") return;
    if (context.output.json) context.output.document({ file: path, size: end.bytes });
    else context.output.line(`${path}  ${end.bytes} bytes`);
  });
}

/** After a linearizable read, the client is at a member that has applied every acknowledged write, and it stays there. */
async function requireLatestWrites({ client, options }: ClusterCall): Promise<void> {
  try {
    await client.cluster.memberList({ linearizable: true }, options);
  } catch (cause) {
    const { code, message } = clusterError(cause);
    if (code !== "unavailable" && code !== "timeout") throw cause;
    const advice = "to save a member that may lack the latest writes, add --serializable";
    throw new LatticeError(code, `nothing was saved: ${message}; ${advice}`, { cause });
  }
}

/** Throws after the last part if the checksum is wrong. */
async function* receive(
  { session, progress }: Context,
  { client, options }: ClusterCall,
  end: TrailingChecksum,
): AsyncGenerator<Uint8Array> {
  for await (const { blob } of client.maintenance.snapshot({}, options)) {
    // Each message is garbage as soon as it is written, so a small heap is enough. Tuning it must wait until all code
    // is loaded.
    if (end.bytes === 0) session.options.keepHeapSmall?.();
    yield blob;
    end.add(blob);
    progress(`cluster snapshot save: ${counted(end.bytes, "byte")}`);
  }
  end.check();
}

export async function restore(context: Context, args: CommandArguments): Promise<void> {
  const options = await restoreOptions(args);
  const { name, dataDirectory } = options;
  const { restoreSnapshot } = await import("@lattice/cluster");
  const { clusterId, memberId, revision } = await restoreSnapshot(options);
  const cluster = clusterId.toString(16);
  const member = memberId.toString(16);
  if (context.output.json) context.output.document({ cluster, member, name, data: dataDirectory, revision });
  else
    context.output.line(
      `member ${name} (${member}) of new cluster ${cluster}, at revision ${revision}, in ${dataDirectory}`,
    );
}
