/** Implements `node identity export`, which writes the node's seed to a file that only its owner can read. */
import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { LatticeError, signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { syncDirectory, writeError } from "../written-files.ts";
import { askPassphrase, givenPassphrase } from "./passphrase.ts";

export async function exportIdentity(context: Context, args: CommandArguments): Promise<void> {
  const { output, session } = context;
  const path = args.text("file");
  if (path === "-" && output.json) {
    throw new UsageError("use either --json or -, not both: both write to standard output");
  }
  const { encodeIdentity, readIdentity } = await import("@lattice/runtime/identity");
  const seed = readIdentity(session.options.dataDirectory);
  const passphrase = await wantedPassphrase(context, args);
  const isSealed = passphrase !== undefined;
  const text = encodeIdentity(seed, isSealed ? { passphrase, random: systemRandom } : undefined);
  if (path === "-") output.content(utf8(text));
  else {
    writeNew(path, text);
    const key = toHex(signerFromSeed(seed).publicKey);
    if (output.json) output.document({ public_key: key, file: path, sealed: isSealed });
    else output.line(key);
  }
  if (!isSealed) output.note("keep this secret: anyone who reads it can act as this node");
}

async function wantedPassphrase(context: Context, args: CommandArguments): Promise<string | undefined> {
  const given = await givenPassphrase(context, args);
  if (given !== undefined || !args.has("passphrase")) return given;
  return askPassphrase(context, ["Passphrase: ", "Repeat passphrase: "]);
}

/** Never overwrites an existing file. */
function writeNew(path: string, text: string): void {
  let file: number | undefined;
  try {
    file = openSync(path, "wx", 0o600);
    writeFileSync(file, text);
    fsyncSync(file);
    syncDirectory(dirname(path));
  } catch (error) {
    if (file !== undefined) rmSync(path, { force: true });
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw writeError(path, error);
    throw new LatticeError("already-exists", `${path} already exists: choose another file, or move it away`, {
      cause: error,
    });
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
