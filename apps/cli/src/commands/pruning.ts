/** The commands for stores with a window. */
import { LatticeError, reason, reasonOf } from "@lattice/model";
import type { daemon } from "@lattice/proto";
import { readBytes } from "../files/read-input.ts";
import type { Context } from "../line/context.ts";
import { parseDurationMs } from "../line/duration.ts";
import type { Flag } from "../line/flags.ts";
import { storeKey } from "../session/store-key.ts";
import type { Command, CommandArguments } from "./command.ts";

export const WINDOW_FLAG: Flag = {
  name: "window",
  value: "DURATION",
  help: "keep only this much history, such as 30d; older writes become a snapshot",
};

const FORCE: Flag = {
  name: "force",
  help: "do it even if no other member is reachable, or writes may be lost",
};

/** The errors that can come in the middle of the work. */
const UNFINISHED: ReadonlySet<string> = new Set([
  "unavailable",
  "closed",
  "cancelled",
  "disk-full",
  "timeout",
]);

export const pruningCommands: readonly Command[] = [
  {
    path: ["store", "prune"],
    isAboutData: true,
    json: "Window",
    group: "store",
    summary: "Replace the writes from before the store's window with a snapshot now",
    flags: [
      { name: "from", value: "CHECKPOINT", help: "go back to this earlier checkpoint, or to: start" },
      {
        name: "replace",
        value: "CHECKPOINT",
        help: "make the nodes on this rival checkpoint switch, and give up the writes that only they have",
      },
      FORCE,
    ],
    async run(context, args) {
      const request = {
        store: storeKey(await context.store()),
        from: args.value("from") ?? "",
        force: args.has("force"),
        ...(args.value("replace") !== undefined && { replace: args.value("replace")! }),
      };
      const { store } = await context.client();
      await show(context, await store.prune(request, { signal: context.signal }));
    },
  },
  {
    path: ["store", "erase"],
    isAboutData: true,
    json: "Window",
    group: "store",
    summary: "Delete the key, and erase the whole past of the store on all members",
    positionals: [{ name: "key", optional: true }],
    flags: [{ name: "yes", help: "confirm it; the store then keeps only its present data" }, FORCE],
    run: erase,
  },
  {
    path: ["store", "archive-for"],
    isAboutData: true,
    json: "Window",
    group: "store",
    summary: "Keep pruned writes on this node for a duration, forever, or for one window",
    positionals: [{ name: "duration" }],
    async run(context, args) {
      const text = args.text("duration");
      const keepMs =
        text === "forever" || text === "window"
          ? undefined
          : /^0[a-z]?$/.test(text)
            ? 0
            : parseDurationMs(text);
      const request = {
        store: storeKey(await context.store()),
        forever: text === "forever",
        ...(keepMs !== undefined && { keepMs: BigInt(keepMs) }),
      };
      const { store } = await context.client();
      await show(context, await store.keepArchives(request, { signal: context.signal }));
    },
  },
];

/** Returns the field of a request for `--window`. */
export function windowField(args: CommandArguments): { windowMs?: bigint } {
  const text = args.value("window");
  return text === undefined ? {} : { windowMs: BigInt(parseDurationMs(text)) };
}

async function erase(context: Context, args: CommandArguments): Promise<void> {
  const text = args.bytesWord("key");
  if (!args.has("yes"))
    throw new LatticeError(
      "failed-precondition",
      "every member will lose all earlier versions of all data in this store: --yes continues",
    );
  const request = {
    store: storeKey(await context.store()),
    force: args.has("force"),
    ...(text !== undefined && { key: await readBytes(context, text, { name: "key" }) }),
  };
  const { store } = await context.client();
  const erasing = store.erase(request, { signal: context.signal });
  const window = await erasing.catch(explainUnfinished);
  await show(context, window);
  for (const warning of window.warnings) context.output.warn(warning);
  context.output.note(
    "each other member erases when it next syncs; exports and former members keep what they have",
  );
}

/** The key may be deleted already, so that the erasure looks complete. */
function explainUnfinished(error: unknown): never {
  const cause = LatticeError.from(error);
  if (!UNFINISHED.has(cause.code) || "alone" in cause.details) throw error;
  throw new LatticeError(
    cause.code,
    reason`${reasonOf(cause)}; the past may not be erased: run the command again`,
    { cause, details: cause.details },
  );
}

async function show({ output }: Context, window: daemon.Window): Promise<void> {
  const [{ windowRows }, { alignRows }] = await Promise.all([
    import("../print/window.ts"),
    import("../print/table.ts"),
  ]);
  output.show("Window", window, () => alignRows(windowRows(window, output)));
}
