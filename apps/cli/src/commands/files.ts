/** Implements `store files`. */
import { sizeText } from "@lattice/model";
import type { Context } from "../context.ts";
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
    { name: "fetch", value: "WHEN", help: "when this node fetches files: on-demand or always" },
    { name: "free", help: "free unused files now, instead of after 7 days" },
  ],
  run: (context, args) => showFiles(context, args).catch(explainOlderNode),
};

async function showFiles(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const store = storeKey(await context.store());
  const { store: service } = await context.client();
  const fetch = args.value("fetch");
  if (fetch !== undefined) await service.setFileFetching({ store, fetch }, { signal });
  if (args.has("free"))
    output.note(`freed ${sizeText((await service.freeFiles({ store }, { signal })).size)}`);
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
