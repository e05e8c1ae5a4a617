/** Implements `person create` and `person replace-phrase`. The node uses a new phrase only after the user has a copy of it. */
import { LatticeError } from "@lattice/model";
import type { CommandArguments } from "../commands/command.ts";
import { explainOldNode } from "../compat/old-node.ts";
import { UsageError } from "../errors.ts";
import type { Context } from "../line/context.ts";
import { oneLine } from "../print/text.ts";
import { deliveryOf, noteIfPrinted } from "./phrase-delivery.ts";
import { wantsPhrase } from "./phrase-flags.ts";
import { readPhrase } from "./read-phrase.ts";

const CHECK_PRINTED =
  'and keeps no copy: "person create --phrase" checks yours, and "person replace-phrase" replaces a lost one';

export async function createPerson(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  if (wantsPhrase(args) && args.value("save-phrase") !== undefined)
    throw new UsageError("--save-phrase is for a new phrase: leave out --phrase and --phrase-file");
  const phrase = await (wantsPhrase(args)
    ? readPhrase(context, args)
    : newPhrase(context, args, { replaces: args.has("force") }));
  const request = { phrase, name: args.maybeText("name") ?? "", force: args.has("force") };
  const client = await context.client();
  const person = await client.node.createPerson(request, { signal }).catch((error: unknown) => {
    if (!wantsPhrase(args))
      output.note("the new phrase is not in use yet; to use it, try again with --phrase");
    return explainOldNode(error);
  });
  noteIfPrinted(context, args, CHECK_PRINTED);
  output.show("Person", person, () => []);
  output.note(
    "the recovery phrase covers the stores that this node creates or joins from now on, and those here without one",
  );
  output.note('a recovery also needs a link to each store, until you run "account save"');
  for (const text of person.warnings) output.warn(oneLine(text));
  if (person.uncovered.length > 0)
    output.warn(
      `it covers these stores only after an admin has run "store upgrade": ${oneLine(person.uncovered.join(", "))}`,
    );
}

export async function replacePhrase(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  await assertNoAccount(context);
  const old = wantsPhrase(args) && { oldPhrase: await readPhrase(context, args) };
  const phrase = await newPhrase(context, args, { replaces: true });
  const client = await context.client();
  const reply = await client.node.replacePhrase({ phrase, ...old }, { signal }).catch((error: unknown) => {
    output.note("the new phrase may not be in use: keep the old one");
    return explainOldNode(error);
  });
  noteIfPrinted(context, args, CHECK_PRINTED);
  output.show("ReplacePhraseReply", reply, () => []);
  for (const text of reply.warnings) output.warn(text);
  output.note(
    'if the old phrase has leaked, check "device list" in each store, and run "person create --phrase --force" on your other devices',
  );
}

async function newPhrase(
  context: Context,
  args: CommandArguments,
  { replaces }: { replaces: boolean },
): Promise<string> {
  const { signal } = context;
  const deliver = deliveryOf(context, args);
  const { node } = await context.client();
  // The node would refuse too, but only after the user has copied the words.
  if (replaces) await assertNoAccount(context);
  if (!replaces && (await node.getStatus({}, { signal })).person?.hasPhrase === true)
    throw new LatticeError(
      "already-exists",
      'this node has a recovery phrase already; "person replace-phrase" replaces it, and --force makes another for new stores',
    );
  const { phrase } = await node.newPhrase({}, { signal }).catch(explainOldNode);
  await deliver(phrase);
  return phrase;
}

async function assertNoAccount({ client, signal }: Context): Promise<void> {
  // A node without that call has no account.
  const account = await (await client()).node.getAccount({}, { signal }).catch(() => undefined);
  if (account === undefined || account.state === "none") return;
  const next = account.phraseSaved ? '"account new-phrase" gives you a new one' : '"account phrase" shows it';
  throw new LatticeError("failed-precondition", `this device has the phrase of its account: ${next}`);
}
