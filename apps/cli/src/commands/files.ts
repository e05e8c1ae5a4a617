/** Implements `store files`. */
import { counted, sizeText, utf8 } from "@lattice/model";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import { quoteWord } from "../line/quote.ts";
import { oneLine } from "../print/text.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

const PAGE_COUNT = 5_000;

export const filesCommand: Command = {
  path: ["store", "files"],
  isAboutData: true,
  json: "ListFilesReply",
  group: "store",
  summary: "Show the files of the store, who holds them, and their space on this node",
  flags: [
    {
      name: "fetch",
      value: "WHEN",
      help: "when this node fetches files, also in child stores: on-demand or always",
    },
    { name: "free", help: "free unused files now, instead of after 7 days" },
    { name: "drop", help: "free this node's copies of files that connected members hold" },
    { name: "prefix", value: "TEXT", help: "with --drop: only files whose keys start with TEXT" },
  ],
  run: (context, args) => showFiles(context, args),
};

async function showFiles(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const store = storeKey(await context.store());
  const { store: service } = await context.client();
  const fetch = args.value("fetch");
  const prefix = args.value("prefix");
  if (prefix !== undefined && !args.has("drop")) throw new UsageError("--prefix needs --drop");
  if (fetch !== undefined) await service.setFileFetching({ store, fetch }, { signal });
  if (args.has("free"))
    output.note(`freed ${sizeText((await service.freeFiles({ store }, { signal })).size)}`);
  if (args.has("drop")) {
    context.progress("members are checking their copies");
    const { fileCount, size, keptCount } = await service.dropFiles(
      { store, prefix: utf8(prefix ?? "") },
      { signal },
    );
    output.note(`dropped ${counted(fileCount, "file")}, and freed ${sizeText(size)}`);
    if (keptCount > 0)
      output.warn(
        `${counted(keptCount, "file stays", "files stay")}, because no connected member has confirmed a copy`,
      );
  }
  if (args.has("free") || args.has("drop")) await noteChildren(context, store);
  const reply = await service.listFiles({ store, limit: PAGE_COUNT, refresh: true }, { signal });
  while (reply.next.length > 0) {
    const page = await service.listFiles({ store, limit: PAGE_COUNT, cursor: reply.next }, { signal });
    reply.files.push(...page.files);
    reply.next = page.next;
  }
  if (reply.problem !== "") output.warn(reply.problem);
  const { fileLines } = await import("../print/files.ts");
  output.show("ListFilesReply", reply, () => fileLines(reply, output));
}

/** `--free` and `--drop` work on one store, so someone who needs space must learn where the rest is. */
async function noteChildren(context: Context, top: string): Promise<void> {
  const { output, signal } = context;
  const { store: service } = await context.client();
  const { stores } = await service.list({}, { signal });
  const family = new Set([top]);
  // Parents come before their children.
  for (const child of stores) {
    if (child.parentId.length === 0 || !family.has(storeKey({ id: child.parentId }))) continue;
    const store = storeKey(child);
    family.add(store);
    if (child.problem !== "" || child.status !== "") continue;
    const { storedSize } = await service.listFiles({ store, limit: 1 }, { signal });
    if (storedSize === 0n) continue;
    const isUnique = child.name !== "" && stores.filter(({ name }) => name === child.name).length === 1;
    const word = isUnique ? quoteWord(oneLine(child.name)) : store;
    output.note(`a child store has ${sizeText(storedSize)} of files: repeat this with --store ${word}`);
  }
}
