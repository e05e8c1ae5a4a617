/** Implements `person create`. The node uses a new phrase only after the user has a copy of it. */
import { LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import { explainOldNode } from "../compat/old-node.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { writeSecretFile } from "../written-files.ts";
import { wantsPhrase } from "./phrase-flags.ts";
import { readPhrase } from "./read-phrase.ts";
import { showUntilCopied } from "./show-phrase.ts";

export async function createPerson(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  if (wantsPhrase(args) && args.value("save-phrase") !== undefined)
    throw new UsageError("--save-phrase is for a new phrase: leave out --phrase and --phrase-file");
  const phrase = await (wantsPhrase(args) ? readPhrase(context, args) : newPhrase(context, args));
  const request = { phrase, name: args.maybeText("name") ?? "", force: args.has("force") };
  const person = await (
    await context.client()
  ).node
    .createPerson(request, { signal })
    .catch((error: unknown) => {
      if (!wantsPhrase(args))
        output.note("the new phrase is not in use yet; to use it, try again with --phrase");
      return explainOldNode(error);
    });
  output.show("Person", person, () => []);
  output.note("the recovery phrase covers the stores that this node creates or joins from now on");
  if (person.uncovered.length > 0)
    output.warn(
      `it does not cover the stores that are here already: ${oneLine(person.uncovered.join(", "))}`,
    );
}

async function newPhrase(context: Context, args: CommandArguments): Promise<string> {
  const { signal } = context;
  const deliver = deliveryOf(context, args.value("save-phrase"));
  const { node } = await context.client();
  // The node would refuse too, but only after the user has copied the words.
  if (!args.has("force") && (await node.getStatus({}, { signal })).person?.hasPhrase === true)
    throw new LatticeError(
      "already-exists",
      "this node has a recovery phrase already; --force makes another one, but existing stores keep the old one",
    );
  const { phrase } = await node.newPhrase({}, { signal }).catch(explainOldNode);
  await deliver(phrase);
  return phrase;
}

function deliveryOf(context: Context, path: string | undefined): (phrase: string) => Promise<void> | void {
  const { output } = context;
  const { ask, console } = context.session.options;
  if (path === "-" && output.json)
    throw new UsageError("use either --json or --save-phrase -, not both: both write to standard output");
  if (path !== undefined)
    return (phrase) => {
      if (path === "-") output.line(phrase);
      else writeSecretFile(path, `${phrase}\n`);
      output.note("keep the phrase secret and away from this device: anyone who has it can act as you");
    };
  if (ask === undefined || !console.isTerminal)
    throw new UsageError("there is no terminal to show the recovery phrase; use --save-phrase FILE");
  return (phrase) => showUntilCopied(context, phrase, ask);
}
