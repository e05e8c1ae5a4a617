/** Implements `store files`. */
import { counted, sizeText, utf8 } from "@lattice/model";
import type { Context } from "../context.ts";
import { UsageError } from "../errors.ts";
import { storeKey } from "../store-key.ts";
import { explainOlderNode } from "../wait.ts";
import type { Command, CommandArguments } from "./command.ts";

const PAGE_COUNT = 5_000;

export const filesCommand: Command = {
  path: ["store", "files"],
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
  run: (context, args) => showFiles(context, args).catch(explainOlderNode),
};

async function showFiles(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const store = storeKey(await context.store());
  const { store: service } = await context.client();
  const [fetch, prefix] = [args.value("fetch"), args.value("prefix")];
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
