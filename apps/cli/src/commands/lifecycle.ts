/** The commands that archive or destroy a store, or remove it from this node. */
import { counted, LatticeError } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import type { Context } from "../line/context.ts";
import { UsageError } from "../errors.ts";
import type { Flag } from "../line/flags.ts";
import { alignRows } from "../print/table.ts";
import { oneLine } from "../print/text.ts";
import { ancestry, isInUse } from "../session/store-family.ts";
import { isStrangerTo } from "../session/is-stranger.ts";
import { storeHex, storeKey } from "../session/store-key.ts";
import { WAIT_FLAGS } from "../session/wait.ts";
import type { Command, CommandArguments, Positional } from "./command.ts";
import { writeToRoot } from "./root-write.ts";

const STORE: readonly Positional[] = [{ name: "store", optional: true, completes: "store" }];
const YES: Flag = { name: "yes", help: "confirm it; this cannot be undone" };

export const lifecycleCommands: readonly Command[] = [
  {
    path: ["store", "archive"],
    json: "ArchiveReply",
    group: "store",
    summary: "Close the store and those below it for all members, and keep the data",
    positionals: STORE,
    flags: [
      { name: "moved-to", value: "STORE", help: "tell the members that the team goes on in this root store" },
      { name: "force", help: "with --moved-to: also if writes have arrived since that store was made" },
      ...WAIT_FLAGS,
    ],
    run: (context, args) => setStatus(context, args, "archive"),
  },
  {
    path: ["store", "unarchive"],
    json: "ArchiveReply",
    group: "store",
    summary: "Open an archived store again",
    positionals: STORE,
    flags: WAIT_FLAGS,
    run: (context, args) => setStatus(context, args, "unarchive"),
  },
  {
    path: ["store", "destroy"],
    json: "ArchiveReply",
    group: "store",
    summary: "Close the store and those below it for good; each member keeps its copy",
    positionals: STORE,
    flags: [YES, ...WAIT_FLAGS],
    run: (context, args) => setStatus(context, args, "destroy"),
  },
  {
    path: ["store", "delete"],
    json: "DeleteStoreReply",
    group: "store",
    summary: "Delete this node's copy of a store that is destroyed, left or not wanted here",
    positionals: STORE,
    flags: [
      YES,
      { name: "force", help: "delete it even if some writes or files may exist only on this node" },
    ],
    run: deleteCopy,
  },
  {
    path: ["store", "sync-children"],
    json: "SyncChildrenReply",
    group: "store",
    summary: 'Show or choose the child stores that this node fetches: all, none, or "notes,photos-*"',
    positionals: [{ name: "pattern", optional: true, completes: "children" }],
    run: syncChildren,
  },
];

async function setStatus(
  context: Context,
  args: CommandArguments,
  verb: "archive" | "unarchive" | "destroy",
): Promise<void> {
  const { output, signal } = context;
  const store = await namedStore(context, args);
  if (verb === "destroy")
    await confirm(context, args, {
      store,
      effect: (name) => `no member will be able to read or write ${name} again, and this cannot be undone`,
    });
  await writeToRoot(context, { store, args }, async () => {
    const client = await context.client();
    const request = { store: storeKey(store) };
    const to = verb === "archive" ? args.value("moved-to") : undefined;
    const changing =
      to === undefined
        ? client.store[verb](request, { signal })
        : client.store.announceMove({ ...request, to, force: args.has("force") }, { signal });
    const reply = await changing;
    const was = store.status === reply.store!.status ? "was already" : "is";
    output.show("ArchiveReply", reply, () => [`${labelOf(store)} ${was} ${reply.store!.status || "open"}`]);
    for (const text of reply.store!.warnings) output.warn(text);
    if (verb === "destroy") output.note('each member removes its own copy with "store delete"');
  });
}

async function deleteCopy(context: Context, args: CommandArguments): Promise<void> {
  const { output, session, signal } = context;
  const store = await namedStore(context, args);
  // The node says why a store is not open, and what to do. With --force, it also decides alone, because only it knows a
  // partly imported store.
  if (
    !args.has("force") &&
    store.parentId.length === 0 &&
    store.problem === "" &&
    isInUse(store) &&
    !(await isStrangerTo(context, store))
  )
    throw new LatticeError(
      "failed-precondition",
      `${labelOf(store)} is in use: run "team leave TEAM" or "team destroy TEAM" first`,
    );
  await confirm(context, args, {
    store,
    effect: (name) => `this node's copy of ${name} will be deleted, and this cannot be undone`,
  });
  const client = await context.client();
  const request = { store: storeKey(store), force: args.has("force") };
  const reply = await client.store.delete(request, { signal });
  const { stores } = await client.store.list({ inner: true }, { signal });
  const { current } = session;
  if (current !== undefined && !stores.some((each) => storeHex(each) === storeHex(current)))
    session.select(undefined);
  output.show("DeleteStoreReply", reply, () => [`deleted this node's copy of ${labelOf(store)}`]);
}

async function syncChildren(context: Context, args: CommandArguments): Promise<void> {
  const { output, signal } = context;
  const pattern = args.maybeText("pattern");
  if (pattern === "")
    throw new UsageError('PATTERN is empty; use all, none, or names such as "notes,photos-*"');
  const store = await context.store();
  const request = { store: storeKey(store), pattern: pattern ?? "" };
  const reply = await (await context.client()).store.syncChildren(request, { signal });
  output.show("SyncChildrenReply", reply, () => [
    `fetches: ${oneLine(reply.pattern)}`,
    ...alignRows(reply.children.map((child) => [childLabel(child), choiceText(child)])),
  ]);
  if (pattern === undefined || reply.pattern === "all" || reply.pattern === "none") return;
  const known = new Set(reply.children.flatMap(({ name, firstName }) => [name, firstName]));
  for (const name of reply.pattern.split(","))
    if (!name.includes("*") && !known.has(name))
      output.warn(
        `no child store is named "${name}" yet; until this node holds a renamed child, it knows only its first name`,
      );
}

function childLabel({ name, firstName }: daemon.ChildChoice): string {
  const isRenamed = firstName !== "" && firstName !== name;
  return oneLine(isRenamed ? `${name} (first named ${firstName})` : name) || "-";
}

function choiceText({ wanted, here }: daemon.ChildChoice): string {
  if (wanted) return here ? "here" : "wanted, but not here";
  return here ? 'not wanted; it syncs until you run "store delete"' : "not here";
}

/** Returns the store with its present status, which the selected one may lack. */
async function namedStore(context: Context, args: CommandArguments): Promise<daemon.Store> {
  const name = args.maybeText("store");
  if (name === "") throw new UsageError("STORE is empty; see: store list");
  const store = name ?? storeKey(await context.store());
  // The store must be named. Otherwise a repeated command would apply to whichever store is the default next.
  if (name === undefined && context.storeQuery === undefined && context.session.isGuess)
    throw new UsageError("there are several stores; name the one that you mean (see: store list)");
  return (await context.client()).store.resolve({ store }, { signal: context.signal });
}

/** Throws unless the user has confirmed the step. */
async function confirm(
  context: Context,
  args: CommandArguments,
  { store, effect }: { store: daemon.Store; effect: (name: string) => string },
): Promise<void> {
  const { signal } = context;
  if (args.has("yes")) return;
  const { stores } = await (await context.client()).store.list({}, { signal });
  const below = stores.filter((each) =>
    ancestry(each, stores)
      .slice(1)
      .some((above) => storeHex(above) === storeHex(store)),
  );
  const name = labelOf(store) + (below.length === 0 ? "" : ` and ${counted(below.length, "store")} below it`);
  throw new LatticeError("failed-precondition", `${effect(name)}: --yes continues`);
}

function labelOf({ name, id }: daemon.Store): string {
  return name === "" ? `store ${shortHex(id)}` : `"${oneLine(name)}"`;
}
