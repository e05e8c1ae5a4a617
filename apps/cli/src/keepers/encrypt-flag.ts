/** The flag `--encrypt` of the commands that make a store. */
import type { CommandArguments } from "../commands/command.ts";
import { explainOldNode, lacksMethod } from "../compat/old-node.ts";
import type { Context } from "../line/context.ts";
import type { Flag } from "../line/flags.ts";

export const ENCRYPT_FLAG: Flag = {
  name: "encrypt",
  help: "encrypt the new root store and its children, so that a keeper can hold them",
};

/** An older node would ignore the field, and make a plain store. Such a node also lacks the methods for keepers. */
export async function encryptField(
  { client, signal }: Context,
  args: CommandArguments,
): Promise<{ encrypt?: true }> {
  if (!args.has("encrypt")) return {};
  await (await client()).store.listKeepers({ store: "" }, { signal }).catch((error: unknown) => {
    // A newer node refuses the empty name. The next request reports any other problem.
    if (lacksMethod(error)) explainOldNode(error, "--encrypt");
  });
  return { encrypt: true };
}
