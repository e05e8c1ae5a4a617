/** Saves the data of a cluster to a file, and creates a new cluster from it. */
import { createHash } from "node:crypto";
import { open, rename, rm, type FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import { counted, LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../context.ts";
import { syncDirectory, writeError } from "../written-files.ts";
import { withCluster, type ClusterCall } from "./client.ts";
import { restoreOptions } from "./restore-options.ts";

/** A snapshot consists of whole sectors, followed by the SHA-256 of everything before. */
const SECTOR_BYTES = 512;
const CHECKSUM_BYTES = 32;

export function save(context: Context, args: CommandArguments): Promise<void> {
  const path = args.text("file");
  return withCluster(context, args, async (call) => {
    const part = `${path}.part`;
    try {
      const bytes = await receive(call, part, (size) =>
        context.progress(`cluster snapshot save: ${counted(size, "byte")}`),
      );
      await rename(part, path);
      syncDirectory(dirname(path));
      if (context.output.json) context.output.document({ file: path, size: bytes });
      else context.output.line(`${path}  ${bytes} bytes`);
    } catch (error) {
      await rm(part, { force: true });
      throw writeError(path, error);
    }
  });
}

async function receive(
  { client, options }: ClusterCall,
  path: string,
  tell: (size: number) => void,
): Promise<number> {
  const file = await open(path, "w", 0o600);
  try {
    const end = new TrailingChecksum();
    for await (const { blob } of client.maintenance.snapshot({}, options)) {
      await writeAll(file, blob);
      end.add(blob);
      tell(end.bytes);
    }
    end.check();
    await file.sync();
    return end.bytes;
  } finally {
    await file.close();
  }
}

/** Checks that the last bytes are the hash of all others. */
class TrailingChecksum {
  bytes = 0;
  readonly #hash = createHash("sha256");
  #rest: Buffer = Buffer.alloc(0);

  add(blob: Uint8Array): void {
    this.bytes += blob.length;
    const all = Buffer.concat([this.#rest, blob]);
    const end = Math.max(0, all.length - CHECKSUM_BYTES);
    this.#hash.update(all.subarray(0, end));
    this.#rest = all.subarray(end);
  }

  check(): void {
    if (this.bytes % SECTOR_BYTES !== CHECKSUM_BYTES || !this.#hash.digest().equals(this.#rest)) {
      throw new LatticeError("corrupt", "the snapshot is damaged or incomplete; save it again");
    }
  }
}

async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at)).bytesWritten;
}

export async function restore(context: Context, args: CommandArguments): Promise<void> {
  const options = restoreOptions(args);
  const { name, dataDirectory } = options;
  const { restoreSnapshot } = await import("@lattice/cluster");
  const { clusterId, memberId, revision } = await restoreSnapshot(options);
  const [cluster, member] = [clusterId.toString(16), memberId.toString(16)];
  if (context.output.json) context.output.document({ cluster, member, name, data: dataDirectory, revision });
  else
    context.output.line(
      `member ${name} (${member}) of new cluster ${cluster}, at revision ${revision}, in ${dataDirectory}`,
    );
}
