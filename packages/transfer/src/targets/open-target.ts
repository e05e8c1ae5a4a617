/** Opens the table, keys or log of a store, and says what an export of it has left out. */
import { counted, LatticeError, toHex } from "@lattice/model";
import { Keys } from "./keys.ts";
import { Log } from "./log.ts";
import type { StoreCalls } from "./store-calls.ts";
import { Table } from "./table.ts";
import type { Target } from "./target.ts";

export interface TargetChoice {
  /** Needed if the store has tables. */
  readonly table?: string | undefined;
  /** For an export of keys: only those that start with this. */
  readonly prefix?: string | undefined;
  /** For an export of a table in one of the user's circles. The node opens its values. */
  readonly circle?: Circle | undefined;
}

interface Circle {
  /** For messages. */
  readonly name: string;
  /** What the stored names of its tables start with. */
  readonly prefix: string;
  readonly address: unknown;
}

export async function openTarget(calls: StoreCalls, choice: TargetChoice = {}): Promise<Target> {
  const { table, prefix = "", circle } = choice;
  if (calls.shape === "keys") return new Keys(calls, prefix);
  if (calls.shape === "log") return new Log(calls);
  if (table === undefined) throw new LatticeError("invalid-argument", "the store has tables: name one");
  const name = circle === undefined ? table : await nameInCircle(calls, table, circle);
  return new Table(calls, name, name.endsWith("@author") ? await ownPrefixOf(calls) : "");
}

/** A node that has no person in the store counts as one. */
async function ownPrefixOf(calls: StoreCalls): Promise<string> {
  const own = (await calls.members()).peers.find(({ self }) => self);
  return own === undefined ? "" : `${toHex(own.person?.id ?? own.peer).slice(0, 32)}-`;
}

/** Warns if the export will lack rows. */
async function nameInCircle(calls: StoreCalls, table: string, circle: Circle): Promise<string> {
  const { prefix, address } = circle;
  const label = `the circle "${circle.name}"`;
  const { tables } = await calls.call<{ tables: { name: string }[] }>("tables", { prefix });
  const names = tables.map(({ name }) => name.slice(prefix.length));
  // An app calls a table without its write rule.
  const name = names.find((each) => each === table) ?? names.find((each) => each.startsWith(`${table}@`));
  if (name === undefined) {
    const choice = names.length === 0 ? "it has no rows" : `name one of: ${names.join(", ")}`;
    throw new LatticeError("not-found", `${label} has no table "${table}"; ${choice}`);
  }
  const { state } = await calls.firstEvent<{ state: string }>("access", { circle: address });
  if (state === "waiting")
    calls.options.warn?.(
      `the export may lack rows, because this node waits for a key of ${label}: repeat it when another device of the circle has been online`,
    );
  if (state === "lost") calls.options.warn?.(`the export may lack rows, because a key of ${label} is lost`);
  return prefix + name;
}

/** The warning about files comes first. */
export function lossWarnings({ shape, losses: { fileCount, textCount, conflictCount } }: Target): string[] {
  const files =
    shape === "keys"
      ? `${counted(fileCount, "key with a file is", "keys with files are")} left out`
      : `${counted(fileCount, "file is", "files are")} left out; a signed export (.lattice) contains files`;
  const noun = shape === "keys" ? "key" : "field";
  const conflicts = `${counted(conflictCount, `${noun} has`, `${noun}s have`)} several versions; the file contains only the one that the store shows`;
  const texts = `${counted(textCount, "rich text is", "rich texts are")} saved without formatting`;
  return [fileCount > 0 ? files : [], textCount > 0 ? texts : [], conflictCount > 0 ? conflicts : []].flat();
}
