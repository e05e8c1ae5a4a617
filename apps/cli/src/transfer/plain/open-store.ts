/** Opens the table, the keys or the log of the selected store, and refuses the flags of the other kinds of store. */
import { basename, extname } from "node:path";
import { openTarget, StoreCalls, type Target } from "@lattice/transfer";
import type { CommandArguments } from "../../commands/command.ts";
import { UsageError } from "../../errors.ts";
import type { Context } from "../../line/context.ts";
import { chooseCircle } from "../../session/circle-flag.ts";
import { storeKey } from "../../session/store-key.ts";
import { givenFlag } from "../format.ts";

/** The flags that work only for some kinds of store. `text` names those kinds in the error. */
const SPECIAL_FLAGS: readonly { flags: string[]; shapes: Target["shape"][]; text: string }[] = [
  {
    flags: ["table", "circle", "new", "delete-others", "number"],
    shapes: ["table"],
    text: "tables",
  },
  { flags: ["prefix"], shapes: ["keys"], text: "key-value stores" },
  { flags: ["value"], shapes: ["keys", "log"], text: "key-value stores and logs" },
  { flags: ["add-all"], shapes: ["table", "log"], text: "tables and logs" },
  {
    flags: ["overwrite", "prefer-file"],
    shapes: ["table", "keys"],
    text: "tables and key-value stores",
  },
];

export interface OpenStore {
  readonly id: string;
  readonly calls: StoreCalls;
  readonly target: Target;
}

/** `path` is the file of the import or export. Without `--table`, the table is named like it. */
export async function openStore(context: Context, args: CommandArguments, path: string): Promise<OpenStore> {
  const { signal, stale, output } = context;
  const store = await context.store();
  const id = storeKey(store);
  const warn = (text: string): void => output.warn(text);
  const calls = await StoreCalls.open(await context.client(), {
    store: id,
    dataStore: store.dataId && storeKey({ id: store.dataId }),
    type: store.type,
    signal,
    stale,
    warn,
  });
  checkFlagsForShape(args, calls.shape, store.type);

  const table = calls.shape === "table" ? tableOf(args, path) : undefined;
  const name = args.value("circle");
  const circle = name === undefined ? undefined : { ...(await chooseCircle(context, name)), name };
  return { id, calls, target: await openTarget(calls, { table, circle, prefix: args.value("prefix") }) };
}

function checkFlagsForShape(args: CommandArguments, shape: Target["shape"], type: string): void {
  for (const { flags, shapes, text } of SPECIAL_FLAGS) {
    const given = givenFlag(args, flags);
    if (given !== undefined && !shapes.includes(shape))
      throw new UsageError(`--${given} works only for ${text}, and this is a ${type}`);
  }
}

function tableOf(args: CommandArguments, path: string): string {
  const name = args.value("table") ?? (path === "-" ? undefined : basename(path, extname(path)));
  if (name === undefined) throw new UsageError("name the table with --table");
  return name;
}
