import { collectPages, LIMIT_FLAGS, limitOf } from "../session/pages.ts";
import { storeKey } from "../session/store-key.ts";
import type { Context } from "../line/context.ts";
import type { Command } from "./command.ts";

export const debugCommands: readonly Command[] = [
  {
    path: ["debug", "tips"],
    json: "TipsReply",
    group: "debug",
    summary: "List the latest write of each author",
    async run(context) {
      const { client, store, options } = await target(context);
      context.output.show("TipsReply", await client.store.tips({ store }, options));
    },
  },
  {
    path: ["debug", "log"],
    json: "IntentionPage",
    group: "debug",
    summary: "Show the log in the order in which this node accepted it",
    flags: LIMIT_FLAGS,
    run: (context, args) => showPages(context, { list: "log", limit: limitOf(context, args) }),
  },
  {
    path: ["debug", "intention"],
    json: "IntentionInfo",
    group: "debug",
    summary: "Show one write; the start of its hash or id is enough",
    positionals: [{ name: "prefix" }],
    async run(context, args) {
      const { client, store, options } = await target(context);
      const intention = await client.store.intention({ store, prefix: args.text("prefix") }, options);
      const { intentionLines } = await import("../print/history.ts");
      context.output.show("IntentionInfo", intention, () => intentionLines(intention));
    },
  },
  {
    path: ["debug", "floating"],
    json: "IntentionPage",
    group: "debug",
    summary: "List writes that are held back, and why",
    flags: LIMIT_FLAGS,
    run: (context, args) => showPages(context, { list: "floating", limit: limitOf(context, args) }),
  },
  {
    path: ["debug", "forks"],
    json: "ForksReply",
    group: "debug",
    summary: "List forks: two writes by one author with the same predecessor",
    async run(context) {
      const { client, store, options } = await target(context);
      context.output.show("ForksReply", await client.store.forks({ store }, options));
    },
  },
  {
    path: ["debug", "digest"],
    json: "DigestReply",
    group: "debug",
    summary: "Show digests of the state, which are equal on nodes with the same writes",
    async run(context) {
      const { client, store, options } = await target(context);
      context.output.show("DigestReply", await client.store.digest({ store }, options));
    },
  },
];

async function target(context: Context) {
  const store = storeKey(await context.store());
  return { client: await context.client(), store, options: { signal: context.signal } };
}

async function showPages(
  context: Context,
  { list, limit }: { list: "log" | "floating"; limit: number },
): Promise<void> {
  const { client, store, options } = await target(context);
  const page = await collectPages((part) => client.store[list]({ store, ...part }, options), limit);
  const { logLines } = await import("../print/history.ts");
  context.output.show("IntentionPage", page, () => logLines(page.intentions, context.output));
  if (page.next.length > 0) context.output.noteMore("there are more; --all shows all");
}
