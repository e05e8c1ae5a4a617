/** Commands for the person that this node belongs to. */
import { tokenKind } from "@lattice/model/internal/pasted";
import { explainOldNode } from "../../compat/old-node.ts";
import { UsageError } from "../../errors.ts";
import type { Context } from "../../line/context.ts";
import { PHRASE_FILE_FLAG, phraseFlags, SAVE_PHRASE_FLAG } from "../../people/phrase-flags.ts";
import { storeKey } from "../../session/store-key.ts";
import type { Command } from "../command.ts";
import { join } from "../join.ts";

export const personCommands: readonly Command[] = [
  {
    path: ["person", "create"],
    json: "Person",
    group: "person",
    summary: "Make a recovery phrase for your present and future stores",
    positionals: [{ name: "name", optional: true }],
    flags: [
      SAVE_PHRASE_FLAG,
      ...phraseFlags("use the phrase that you already have"),
      { name: "force", help: "replace this node's phrase; existing stores keep the old one" },
    ],
    run: async (context, args) => (await import("../../people/create-person.ts")).createPerson(context, args),
  },
  {
    path: ["person", "replace-phrase"],
    json: "ReplacePhraseReply",
    group: "person",
    summary: "Make a new recovery phrase, and end the old one in all stores of this node",
    flags: [
      SAVE_PHRASE_FLAG,
      ...phraseFlags("give the old phrase, which is needed if it outranks this node"),
    ],
    run: async (context, args) =>
      (await import("../../people/create-person.ts")).replacePhrase(context, args),
  },
  {
    path: ["person", "rename"],
    json: "Person",
    group: "person",
    summary: "Name your person in all stores of this node",
    positionals: [{ name: "name" }],
    async run({ client, output, signal }, args) {
      const request = { name: args.text("name") };
      const person = await (await client()).node.renamePerson(request, { signal }).catch(explainOldNode);
      output.show("Person", person, () => []);
    },
  },
  {
    path: ["person", "recover"],
    json: "Store",
    group: "person",
    summary: 'Return to a store with your recovery phrase, and a link from "peer link" or an imported backup',
    positionals: [{ name: "link", optional: true }],
    flags: [
      PHRASE_FILE_FLAG,
      { name: "force", help: "accept a member or keeper that lacks writes which the link knows" },
    ],
    secret: true,
    async run(context, args) {
      const token = args.maybeText("link") ?? (await linkOfCopy(context));
      if (tokenKind(token) !== "link")
        throw new UsageError(
          'LINK must start with "latticelink1": ask any member to run "peer link", or use "account recover" if you have an account',
        );
      const { readPhrase } = await import("../../people/read-phrase.ts");
      await join(context, { token, phrase: await readPhrase(context, args), force: args.has("force") });
      context.output.note(
        'your other devices are still members: see "device list", and remove lost ones after a sync',
      );
    },
  },
];

async function linkOfCopy(context: Context): Promise<string> {
  const { store } = await context.client();
  const { signal } = context;
  if ((await store.list({}, { signal })).stores.length === 0)
    throw new UsageError(
      'give a LINK from "peer link" on any member, or run "store import BACKUP" first; if you have an account, use "account recover"',
    );
  return (await store.link({ store: storeKey(await context.store()) }, { signal })).link;
}
