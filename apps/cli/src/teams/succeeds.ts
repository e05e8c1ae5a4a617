import { reasonOf, say } from "@lattice/model";
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { COMMAND_WORDING } from "../print/wording.ts";

/** Turns an error into a warning, so that one team does not stop the others. An empty name adds nothing to the error. */
export async function succeeds(
  { output, signal }: Context,
  name: string,
  work: Promise<unknown>,
): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    signal.throwIfAborted();
    output.warn(`${name && `${oneLine(name)}: `}${say(reasonOf(error), COMMAND_WORDING)}`);
    return false;
  }
}
