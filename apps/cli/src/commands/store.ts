import { counted, LatticeError } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { daemon } from "@lattice/proto";
import { UsageError } from "../errors.ts";
import { ENCRYPT_FLAG } from "../keepers/encrypt-flag.ts";
import { collectPages, LIMIT_FLAGS, limitOf } from "../session/pages.ts";
import { oneLine } from "../print/text.ts";
import { ancestry, isInUse } from "../session/store-family.ts";
import { storeHex, storeKey } from "../session/store-key.ts";
import type { Context } from "../line/context.ts";
import { typeNamed } from "../line/type-named.ts";
import { WAIT_FLAGS, writeAndWait } from "../session/wait.ts";
import type { Command, CommandArguments } from "./command.ts";
import { WINDOW_FLAG, windowField } from "./pruning.ts";
import { refreshReceipts } from "./receipts.ts";
import { upgradeCommand } from "./upgrade.ts";

export const storeCommands: readonly Command[] = [
  {
    path: ["store", "create"],
    json: "Store",
    group: "store",
    summary: "Create a store below the selected one, and select it (prompt and scripts only)",
    positionals: [{ name: "name", optional: true }],
    flags: [
      { name: "root", help: "create a plain team, which keeps its whole history" },
      { name: "type", value: "TYPE", help: "store type, such as rows (see: node types)", completes: "type" },
      { name: "parent", value: "STORE", help: "create it below this store", completes: "store" },
      WINDOW_FLAG,
      ENCRYPT_FLAG,
      ...WAIT_FLAGS,
    ],
    run: createStore,
  },
  {
    path: ["store", "list"],
    json: "ListStoresReply",
    group: "store",
    summary: "List the stores of this node; * marks the selected one",
    async run(context) {
      const { output, session, signal } = context;
      const reply = await (await context.client()).store.list({}, { signal });
      // The list is needed most when the selection is invalid. It then marks no store.
      const current = await session.seekStore(signal).catch(() => undefined);
      const { storeTree } = await import("../print/store-tree.ts");
      output.show("ListStoresReply", reply, () => storeTree(reply.stores, current?.id));
    },
  },
  {
    path: ["store", "use"],
    json: "Store",
    group: "store",
    summary: "Select a store (prompt and scripts only)",
    insteadInShell: "give --store STORE with each command, or once: export LATTICE_STORE=STORE",
    positionals: [{ name: "store", completes: "store" }],
    async run({ client, output, session, signal }, args) {
      const store = await (await client()).store.resolve({ store: args.text("store") }, { signal });
      selectStore(session, store);
      if (output.json) output.show("Store", store);
    },
  },
  {
    path: ["store", "name"],
    json: "SetStoreNameReply",
    group: "store",
    summary: "Rename the store",
    writes: true,
    positionals: [{ name: "name" }],
    async run(context, args) {
      const request = { store: storeKey(await context.store()), name: args.text("name") };
      const reply = await (await context.client()).store.setName(request, { signal: context.signal });
      for (const text of reply.warnings) context.output.warn(text);
      context.output.show("SetStoreNameReply", context.output.json ? reply : { warnings: [] });
    },
  },
  {
    path: ["store", "status"],
    json: "StoreStatus",
    group: "store",
    summary: "Show the status of the store on this node",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      await refreshReceipts(context, request.store);
      const status = await (await context.client()).store.status(request, { signal: context.signal });
      const { statusLines } = await import("../print/store-status.ts");
      context.output.show("StoreStatus", status, () => statusLines(status, context.output));
    },
  },
  {
    path: ["store", "sync"],
    json: "SyncReply",
    group: "store",
    summary: "Sync writes and files with all reachable members now",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      const { store } = await context.client();
      const status = () => store.status(request, { signal: context.signal });
      using _telling = tellEverySecond(
        context,
        async () => `store sync: ${counted((await status()).intentionCount, "write")} here`,
      );
      const reply = await store.sync(request, { signal: context.signal });
      const { output, signal } = context;
      // The sync may have changed the store's status, for example by bringing a revocation.
      const { status: kind, statusText } = await store.resolve(request, { signal });
      const isRefused = reply.peers.every(({ error }) => error !== "");
      if (isRefused && (kind === "removed" || kind === "left"))
        throw new LatticeError("permission-denied", statusText);
      for (const text of reply.warnings) output.warn(text);
      output.show("SyncReply", output.json ? reply : { ...reply, warnings: [], missing: [] });
      const { syncProblem } = await import("../print/store-status.ts");
      const problem = syncProblem(reply);
      if (problem !== undefined) throw problem;
    },
  },
  {
    path: ["store", "verify"],
    json: "VerifyReply",
    group: "store",
    summary: "Check the log, the state and the files, also of child stores, and compare with other members",
    run: verifyStore,
  },
  {
    path: ["store", "rebuild"],
    json: "RebuildReply",
    group: "store",
    summary: "Rebuild the state from the log",
    async run(context) {
      const request = { store: storeKey(await context.store()) };
      using _telling = tellTask(context, { ...request, kind: "rebuild" });
      const reply = await (await context.client()).store.rebuild(request, { signal: context.signal });
      context.output.show("RebuildReply", reply);
    },
  },
  {
    path: ["store", "copy"],
    json: "Store",
    group: "store",
    summary: "Copy the current data of the store and its child stores into a new store",
    positionals: [{ name: "name" }],
    flags: [
      {
        name: "into",
        value: "STORE",
        help: "make the copy a child of this store, not a root store",
        completes: "store",
      },
      WINDOW_FLAG,
      ENCRYPT_FLAG,
      { name: "accept-incomplete", help: "copy even if this node cannot get some child stores or files" },
    ],
    async run(context, args) {
      const { output, signal } = context;
      const parent = args.value("into");
      if (parent === undefined && args.value("window") !== undefined)
        throw new UsageError(
          "a root store keeps its whole history: add --into STORE to give the copy a window",
        );
      if (parent === "") throw new UsageError("--into needs the name of a store");
      const request = {
        store: storeKey(await context.store()),
        name: args.text("name"),
        acceptIncomplete: args.has("accept-incomplete"),
        ...(parent === undefined ? { inAccount: true } : { parent }),
        ...windowField(args),
        ...(args.has("encrypt") && { encrypt: true }),
      };
      const store = await (await context.client()).store.copy(request, { signal });
      for (const text of store.warnings) output.warn(text);
      output.show("Store", store, () => [storeKey(store)]);
      if (parent === undefined) await adviseMove(context, store);
    },
  },
  {
    path: ["store", "resume-writes"],
    json: "ResumeWritesReply",
    group: "store",
    summary: "After a lost disk, write before your earlier writes are back; can fork your log",
    async run(context) {
      const { output, signal } = context;
      const request = { store: storeKey(await context.store()) };
      const client = await context.client();
      const reply = await client.store.resumeWrites(request, { signal });
      output.show("ResumeWritesReply", reply, () => []);
      output.note(
        reply.storeCount === 0
          ? "the store was not waiting"
          : `${counted(reply.storeCount, "store accepts", "stores accept")} writes again`,
      );
    },
  },
  upgradeCommand,
  {
    path: ["store", "history"],
    json: "IntentionPage",
    group: "store",
    summary: "Draw the history of the store, latest first",
    flags: LIMIT_FLAGS,
    async run(context, args) {
      const limit = limitOf(context, args);
      const client = await context.client();
      const store = storeKey(await context.store());
      const fetchPage = (page: { limit: number; cursor: Uint8Array }) =>
        client.store.history({ store, ...page }, { signal: context.signal });
      const page = await collectPages(fetchPage, limit);
      const { historyLines } = await import("../print/history.ts");
      context.output.show("IntentionPage", page, () => historyLines(page.intentions, context.output));
      if (page.next.length > 0) context.output.noteMore(`showing the latest ${limit}; --all shows all`);
    },
  },
  {
    path: ["store", "call"],
    isAboutData: true,
    json: { text: "the reply of the method; for a stream, one document per line" },
    group: "store",
    summary: "Call a method of the store, even if a command has the same name",
    positionals: [
      { name: "method", completes: "method" },
      { name: "argument", optional: true, rest: true },
    ],
    run: (context, args) => context.callMethod([args.text("method"), ...args.list("argument")]),
  },
];

function tellTask(context: Context, { store, kind }: { store: string; kind: string }): Disposable {
  return tellEverySecond(context, async () => {
    const { tasks } = await (await context.client()).store.listTasks({}, { signal: context.signal });
    const task = tasks.findLast((each) => each.kind === kind && storeKey({ id: each.storeId }) === store);
    const { taskText } = await import("../print/task-text.ts");
    return task === undefined ? `store ${kind}` : taskText(task);
  });
}

/** Updates the progress text every second until it is disposed. */
function tellEverySecond(context: Context, text: () => Promise<string>): Disposable {
  // If an update fails, the old text stays. The command itself reports what is wrong.
  const timer = setInterval(() => void text().then(context.progress, () => undefined), 1_000).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

async function createStore(context: Context, args: CommandArguments): Promise<void> {
  const { output, session, signal } = context;
  const parent = args.value("parent");
  if (parent !== undefined && args.has("root"))
    throw new UsageError("use either --root or --parent, not both");
  const client = await context.client();
  const selected = args.has("root") || parent !== undefined ? undefined : await defaultParent(context);
  const request = {
    name: args.maybeText("name") ?? "",
    type: await typeNamed(context, args.value("type") ?? ""),
    parent: parent ?? (selected === undefined ? "" : storeKey(selected)),
    ...windowField(args),
    ...(args.has("encrypt") && { encrypt: true }),
  };
  if (request.parent === "" && request.windowMs !== undefined)
    throw new UsageError(
      'a root store keeps its whole history: use "team create NAME --window DURATION", or give the window to a child store',
    );
  if (request.parent === "" && args.values("wait").length > 0)
    throw new UsageError("a new root store has no other members to wait for; leave out --wait");
  // The parent's log has the genesis of the child.
  await writeAndWait(context, { given: (flag) => args.values(flag), store: request.parent }, async () => {
    const store = await client.store.create({ ...request, inAccount: true }, { signal });
    for (const text of store.warnings) output.warn(text);
    if (session.options.mode === "one-shot") session.select(store);
    else selectStore(session, store);
    const isShown = session.options.mode === "one-shot" || output.verbose;
    output.show("Store", store, () => (isShown ? [storeKey(store)] : []));
  });
}

/** Skips stores that are not in use, unless the user has named one. Undefined means a new root store. */
async function defaultParent(context: Context): Promise<daemon.Store | undefined> {
  const { output, session, signal, storeQuery } = context;
  if (storeQuery !== undefined) return await context.store();
  const selected = await session.seekStore(signal);
  if (selected === undefined || session.options.store !== undefined) return selected;
  const { stores } = await (await context.client()).store.list({ inner: true }, { signal });
  const present = stores.find((store) => storeHex(store) === storeHex(selected)) ?? selected;
  const parent = ancestry(present, stores).find(isInUse);
  if (parent !== present) {
    const place =
      parent === undefined ? "is a root store" : `goes below ${oneLine(parent.name) || storeKey(parent)}`;
    output.note(`the selected store is not in use (${present.status}), so the new one ${place}`);
  }
  return parent;
}

/** Selects the store. Unless this is a script, also remembers it for the next prompt. */
function selectStore(session: Context["session"], store: daemon.Store): void {
  session.select(store);
  if (session.options.mode !== "script") session.options.files.writeLastStore(storeHex(store));
}

async function verifyStore(context: Context): Promise<void> {
  const request = { store: storeKey(await context.store()) };
  using _telling = tellTask(context, { ...request, kind: "verify" });
  const reply = await (await context.client()).store.verify(request, { signal: context.signal });
  context.output.show("VerifyReply", reply);
  const { verifyProblem } = await import("../print/store-status.ts");
  const problem = verifyProblem(reply);
  if (problem !== undefined) throw problem;
}

/** The other members of the original would write on there. */
async function adviseMove(context: Context, copy: daemon.Store): Promise<void> {
  const original = await context.store();
  if (original.parentId.length > 0) return;
  const client = await context.client();
  const { peers } = await client.store.listPeers({ store: storeKey(original) }, { signal: context.signal });
  const [from, to] = [original, copy].map((each) => shortForm(storeKey(each)));
  if (peers.length <= 1) return;
  const { role } = await client.store.status({ store: storeKey(original) }, { signal: context.signal });
  const last = ["admin", "owner"].includes(role)
    ? `tell them with "store archive ${from!} --moved-to ${to!}"`
    : `run "team leave ${from!}"`;
  context.output.note(`if the team moves, add any keepers to the copy, then invite the others, and ${last}`);
}
