/** The choice of child stores that a node keeps: `all`, `none`, or names with commas between them, in which `*` matches any text. */
import { LatticeError } from "@lattice/model";
import { isDataName } from "./data-child-name.ts";
import type { StoreRow } from "../inventory.ts";

const PATTERN_CHARS_MAX = 4096;

/** Returns the form that is stored; undefined for all children. Throws `invalid-argument`. */
export function parsePattern(text: string): string | undefined {
  const names = text.split(",").map((name) => name.trim());
  if (names.includes("") || text.length > PATTERN_CHARS_MAX)
    throw new LatticeError(
      "invalid-argument",
      'invalid pattern: use all, none, or names such as "notes,photos-*"',
    );
  return names.join() === "all" ? undefined : names.join();
}

/** A child that was renamed has two names, and either may match. The data of a team is part of it, so it is always wanted. */
export function isWanted(parent: StoreRow, firstName: string, name = firstName): boolean {
  const { children: pattern } = parent;
  if (pattern === undefined || isDataName(parent, firstName)) return true;
  const names = [firstName, name];
  return (
    pattern !== "none" &&
    pattern.split(",").some((each) => names.some((text) => matches(each.split("*"), text)))
  );
}

/** Not a regular expression, because other members choose the names, and could make one take very long. */
function matches([first, ...others]: string[], name: string): boolean {
  const last = others.pop();
  if (last === undefined) return name === first;
  if (!name.startsWith(first!)) return false;
  let at = first!.length;
  for (const part of others) {
    const found = name.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return name.slice(at).endsWith(last);
}
