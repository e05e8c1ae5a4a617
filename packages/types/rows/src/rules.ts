/**
 * Who may write the rows of a table. Core; no I/O.
 *
 * The rule is part of the table's name, and the author part of a row's id. So a verdict needs no state, and nobody can change
 * it by dating a write back.
 */
import { toHex } from "@lattice/model";
import type { Authority } from "@lattice/store";

export const WRITE_RULES = ["author", "admins"] as const;

/** `author`: the person that a row's id names, and admins. `admins`: only admins. */
export type WriteRule = (typeof WRITE_RULES)[number];

/** Schema 1 refuses control characters in names, so no older table has it. */
const MARK = "\x1f";
/** 128 bits. */
const AUTHOR_DIGIT_COUNT = 32;
const AUTHOR = /^[0-9a-f]{32}(?=-)/;

/** The name under which a table is stored. */
export function storedName(name: string, rule: WriteRule | undefined): string {
  return rule === undefined ? name : name + MARK + rule;
}

export function splitName(table: string): { readonly name: string; readonly rule: WriteRule | undefined } {
  const at = table.indexOf(MARK);
  const rule = at < 0 ? undefined : WRITE_RULES.find((each) => each === table.slice(at + 1));
  return { name: rule === undefined ? table : table.slice(0, at), rule };
}

export function hasRule({ table }: { readonly table: string }): boolean {
  return splitName(table).rule !== undefined;
}

/** Such as `posts@author`. */
export function shownName(table: string): string {
  return table.replace(MARK, "@");
}

/** Returns the id of a row that belongs to a person, whose own id is in hex. */
export function authorsId(person: string, name: string): string {
  return `${shortAuthor(person)}-${name}`;
}

/** The start of the id of the person that the id of a row names. */
export function authorIn(id: string): string | undefined {
  return AUTHOR.exec(id)?.[0];
}

/** What queries see as `$author`: the person that the id names under the rule `author`, and otherwise the signer of the insertion. */
export function authorOf(
  { table, id }: { readonly table: string; readonly id: string },
  signer: Uint8Array,
): string {
  return (splitName(table).rule === "author" && authorIn(id)) || shortAuthor(toHex(signer));
}

export function isAuthor(hex: unknown): boolean {
  return typeof hex === "string" && /^[0-9a-f]{32,64}$/.test(hex);
}

/** Takes the key of a device or the id of a person, in hex. */
export function shortAuthor(hex: string): string {
  return hex.slice(0, AUTHOR_DIGIT_COUNT);
}

export function mayWriteRow(
  { table, id }: { readonly table: string; readonly id: string },
  { role, people }: Authority,
): boolean {
  const { rule } = splitName(table);
  if (rule === undefined || role !== "writer") return true;
  return rule === "author" && people.some((person) => id.startsWith(authorsId(toHex(person), "")));
}

/** Says why `mayWriteRow` is false. */
export function forbiddenText({ table, id }: { readonly table: string; readonly id: string }): string {
  const { name, rule } = splitName(table);
  return rule === "admins"
    ? `only admins may write the rows of "${name}": ask one`
    : `the row "${id}" of "${name}" is not yours, and only its author and admins may write it`;
}
