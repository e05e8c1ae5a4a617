import { utf8 } from "@lattice/model";
import { MemoryState } from "@lattice/testkit";
import { expect } from "vitest";
import { nameOf, type Step, type SystemScript } from "../../../test/harness/system-script.ts";
import * as systemstore from "../src/index.ts";

const { foldAgain, foldGenesis, foldSystemOp, mayWrite, roleName, roleOfWrite, VoidReason } = systemstore;

/**
 * Checks that each step has the verdict that its script expects, also if the ops arrive in reverse order. Returns the members,
 * such as "ann:owner ben:writer phone:writer@ben", in which `@` names the person.
 */
export function outcomeOf(script: SystemScript): string {
  const { system, steps, genesis, context, tables } = script;
  expect(steps.map((step) => [step.text, verdictOn(script, step)])).toEqual(
    steps.map(({ text, expected }) => [text, expected]),
  );
  const other = new MemoryState(systemstore.SYSTEM_TABLES);
  foldGenesis(other, genesis);
  for (const step of steps.toReversed()) if (!step.isWrite) foldSystemOp(other, step, context);
  expect(other.dump()).toBe(tables.dump());
  other.table("system").put(utf8("stale"), utf8("of another version"));
  foldAgain(other, genesis, context);
  expect(other.dump()).toBe(tables.dump());
  const members = system.members().map(({ key, role }) => {
    const name = nameOf(key);
    const person = nameOf(system.personOf(key));
    return `${name}:${roleName(role)}${person === name ? "" : `@${person}`}`;
  });
  return members.sort().join(" ");
}

function verdictOn(
  { system, context: { roles, ancestry } }: SystemScript,
  { id, author, isWrite }: Step,
): string {
  const reason = system.voidReason(id)!;
  if (!isWrite) return Object.entries(VoidReason).find(([, text]) => text === reason)?.[0] ?? reason;
  const standing = roles
    ? systemstore.withCuts(roles.standingOf!(author)!, (name) => system.cutOf(name))
    : system.standingOf(author)!;
  return mayWrite(roleOfWrite(standing, ancestry.positionOf(id))) ? "" : "cut";
}
