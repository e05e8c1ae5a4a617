/** The facts for the rules of a removal, from a script of system ops. `SystemScript` explains the steps. */
import { Roster } from "@lattice/kernel/internal";
import { equalBytes, type PubKey } from "@lattice/model";
import { Role } from "@lattice/systemstore";
import { expect } from "vitest";
import { keyOf, nameOf, SystemScript } from "../../../../test/harness/system-script.ts";
import {
  RevocationPlan,
  type RevocationRequest,
} from "../../src/features/membership/members/rules/revocation-plan.ts";
import type { RootView } from "../../src/features/membership/people/root-view.ts";

export const keysOf = (names: string): PubKey[] => names.split(" ").filter(Boolean).map(keyOf);
export const namesOf = (keys: readonly Uint8Array[]): string => keys.map(nameOf).join(" ");

/** Adds the option `since=MS` to a revocation. As on a node, a grant that lifts nothing has no field `after`. */
class Script extends SystemScript {
  override add(...[author, whole, step]: Parameters<SystemScript["add"]>): ReturnType<SystemScript["add"]> {
    const { op } = whole;
    if (op.oneofKind === "revoke") op.revoke.sinceMs = BigInt(/since=(\d+)/.exec(step!.text!)?.[1] ?? 0);
    if (op.oneofKind === "admit" && op.admit.after?.length === 0 && !op.admit.useSignature)
      delete op.admit.after;
    return super.add(author, whole, step);
  }
}

export interface ScriptedRoot extends RootView {
  readonly script: SystemScript;
}

/** A root that Ann has created, as the node `self` sees it. A step without effect must say so, or a case could test nothing. */
export function rootAfter(steps: string, { self = "ann", level = 4 } = {}): ScriptedRoot {
  const script = new Script().play(`ann raise ${level}; ${steps}`);
  const { system } = script;
  const surprises = script.steps.filter(({ id, expected }) => !system.voidReason(id) !== (expected === ""));
  expect(surprises.map(({ id, text }) => `${text}: ${system.voidReason(id)}`)).toEqual([]);
  return { script, system, roster: new Roster(keyOf(self), system, undefined), author: keyOf(self) };
}

export interface Revoke extends Partial<Omit<RevocationRequest, "actor" | "targets">> {
  readonly targets: string;
  /** The node that signs. Default: Ann. */
  readonly self?: string;
}

/** Plans a removal after a sync. If the steps have a `|`, the removal is as of that time. */
export function planAfter(steps: string, { targets, self = "ann", ...rest }: Revoke): RevocationPlan {
  const root = rootAfter(steps.replace("|", "; since: nobody write;"), { self });
  const { steps: all, context } = root.script;
  const sinceIndex = all.findIndex(({ text }) => text.startsWith("since:"));
  const kept = sinceIndex < 0 ? all : all.slice(0, sinceIndex);
  const time = sinceIndex >= 0 && { sinceMs: 10 + 10 * sinceIndex };
  const request = { actor: root.author, targets: keysOf(targets), role: Role.UNSPECIFIED, isSynced: true };
  return new RevocationPlan(
    root,
    { ...request, ...time, ...rest },
    {
      tipsOf: (key) => kept.flatMap(({ id, author }) => (equalBytes(author, key) ? [id] : [])).slice(-1),
      isWithin: (id, tips) => context.ancestry.positionOf(id).isWithin(tips),
    },
  );
}
