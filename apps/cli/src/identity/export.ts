/** Implements `node identity export`, which writes the node's seed to a file that only its owner can read. */
import { signerFromSeed, systemRandom, toHex, utf8 } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { writeSecretFile } from "../written-files.ts";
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
    writeSecretFile(path, text);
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
