/**
 * The *write rules* of tables, which say who may write a row. Every node enforces them, and apps check them early.
 * Core; no I/O.
 *
 * The rule is part of the table's stored name, and a row's author is part of its id. So a verdict needs only the write,
 * and the role and person of its author. It does not depend on earlier writes, and nobody can change it by dating a
 * write back. The forms of table names and of row ids are a released format:
 *
 *   table  plain name, U+001F, rule                       people see `posts@author`
 *   id     32 hex digits of a person's id, "-", plain id  only under the rule `author`
 */
import { toHex, type PubKey } from "@lattice/model";
import type { Authority } from "@lattice/store";

export const WRITE_RULES = ["author", "admins"] as const;

/** `author`: the person that a row's id names, and admins. `admins`: only admins. */
export type WriteRule = (typeof WRITE_RULES)[number];

/** Schema 1, which has no rules, refuses control characters in names. So none of its tables can seem to have a rule. */
const RULE_SEPARATOR = "\x1f";
/** An author is named by the first 128 bits of a person's id or a device's key. */
const AUTHOR_DIGIT_COUNT = 32;
const AUTHOR_IN_ID = /^[0-9a-f]{32}(?=-)/;

/** The copy of a team notes here the `name` of each author that is not its member. The id is the result of `authorIn`. */
export const AUTHORS_TABLE: string = storedName("$authors", "admins");

/** The name under which a table is stored. */
export function storedName(name: string, rule: WriteRule | undefined): string {
  return rule === undefined ? name : name + RULE_SEPARATOR + rule;
}

/**
 * The reverse of `storedName`. An unknown rule stays part of the name, which its control character then makes invalid.
 */
export function splitName(table: string): { readonly name: string; readonly rule: WriteRule | undefined } {
  const at = table.indexOf(RULE_SEPARATOR);
  const rule = at < 0 ? undefined : WRITE_RULES.find((each) => each === table.slice(at + 1));
  return { name: rule === undefined ? table : table.slice(0, at), rule };
}

export function hasRule({ table }: { readonly table: string }): boolean {
  return splitName(table).rule !== undefined;
}

/** Returns a stored name as people see it, such as `posts@author`. */
export function shownName(table: string): string {
  return table.replace(RULE_SEPARATOR, "@");
}

/** Names a row in errors. */
export function labelOf({ table, id }: { readonly table: string; readonly id: string }): string {
  return `the row "${id}" of "${shownName(table)}"`;
}

/** Returns the id of a row that belongs to a person. `person` is their id in hex, and `name` the row's plain id. */
export function authorsId(person: string, name: string): string {
  return `${shortAuthor(person)}-${name}`;
}

/** Returns the first 32 hex digits of the person that a row's id names. Undefined if it names nobody. */
export function authorIn(id: string): string | undefined {
  return AUTHOR_IN_ID.exec(id)?.[0];
}

/**
 * Returns what queries see as `$author`. Under the rule `author`, that is the person that the id names, even if an
 * admin has inserted the row. Otherwise, or if the id names nobody, it is `signer`: the device that has inserted the
 * row.
 */
export function authorOf(
  { table, id }: { readonly table: string; readonly id: string },
  signer: Uint8Array,
): string {
  const named = splitName(table).rule === "author" ? authorIn(id) : undefined;
  return named ?? shortAuthor(toHex(signer));
}

/** Whether a value can name an author in a query: a key or a person's id in hex, whole or shortened. */
export function isAuthor(hex: unknown): boolean {
  return typeof hex === "string" && /^[0-9a-f]{32,64}$/.test(hex);
}

/** Shortens the key of a device or the id of a person, in hex, to the form that ids and `$author` have. */
export function shortAuthor(hex: string): string {
  return hex.slice(0, AUTHOR_DIGIT_COUNT);
}

/**
 * Whether the table's rule lets an author write a row. `people` has the id of each person for whom the writing device
 * may write. Only a hostile device has several.
 */
export function mayWriteRow(
  { table, id }: { readonly table: string; readonly id: string },
  { role, people }: Authority,
): boolean {
  const { rule } = splitName(table);
  // Rules restrict only writers. Admins and the owner may write any row, and a reader's write never gets here.
  if (rule === undefined || role !== "writer") return true;
  // With an empty name, `authorsId` gives the start of all ids of that person.
  return rule === "author" && people.some((person) => id.startsWith(authorsId(toHex(person), "")));
}

/** Says why `mayWriteRow` is false. */
export function forbiddenText({ table, id }: { readonly table: string; readonly id: string }): string {
  const { name, rule } = splitName(table);
  return rule === "admins"
    ? `only admins may write the rows of "${name}": ask one`
    : `the row "${id}" of "${name}" is not yours, and only its author and admins may write it`;
}

/**
 * Whether a person may give values to a circle's row. Under the rule `author`, admins may only delete and restore the
 * rows of others. This is not part of the verdict, so only the writing device checks it.
 */
export function mayEditInCircle(
  row: { readonly table: string; readonly id: string },
  person: PubKey,
): boolean {
  return splitName(row.table).rule !== "author" || mayWriteRow(row, { role: "writer", people: [person] });
}

/** Says why `mayEditInCircle` is false. */
export function notOwnText({ table, id }: { readonly table: string; readonly id: string }): string {
  return `the row "${id}" of "${splitName(table).name}" is not yours, and in a circle only its author may change it`;
}
