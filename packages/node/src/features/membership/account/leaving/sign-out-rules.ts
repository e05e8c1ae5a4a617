/**
 * Decides whether a device may sign out of its account, and so delete its copies (accounts.md). Core.
 *
 * The person stays in all teams. So the device may go if their recovery phrase and a keeper bring back all that it has.
 * A forced sign-out skips these rules.
 */
import type { Reason } from "@lattice/model";
import type { Gap } from "../recovery-gaps.ts";
import type { TeamFacts } from "./leaving-rules.ts";

export type SignOutFacts =
  /**
   * `unused`: the account holds nothing yet. `leaving`: an earlier sign-out has passed these rules, and has not
   * finished. `moving`: the device is on its way from another account, which may still have rows that this one lacks.
   */
  | { readonly account: "unused" | "leaving" | "moving" }
  /** The account is deleted, or has removed this device. `hasUnsentRows`: some private rows may exist only here. */
  | { readonly account: "ended"; readonly hasUnsentRows: boolean }
  | ActiveAccount;

export interface ActiveAccount {
  readonly account: "active";
  /** A given phrase proves nothing if it may come from a *bound* passkey, which has no backup. */
  readonly givenPhrase: "none" | "proven" | "from-bound-passkey";
  /** As far as this device knows, the user has the phrase only in a passkey that is backed up. */
  readonly isPhraseInPasskey: boolean;
  /** A *gap* is something that the phrase and a keeper would not bring back. */
  readonly gaps: readonly Pick<Gap, "kind" | "reason">[];
  /** This device's copies of the teams that the account lists or has listed. */
  readonly teams: readonly (TeamFacts & { readonly name: string })[];
}

export type SignOutRefusal =
  | { readonly kind: "moving" | "unsent-rows" | "phrase-needed" | "bound-passkey" }
  | { readonly kind: "gap"; readonly why: Reason }
  | { readonly kind: "out-of-team"; readonly team: string };

/** Undefined if the device may sign out. */
export function judgeSignOut(facts: SignOutFacts): SignOutRefusal | undefined {
  if (facts.account === "moving") return { kind: "moving" };
  if (facts.account === "ended") return facts.hasUnsentRows ? { kind: "unsent-rows" } : undefined;
  return facts.account === "active" ? judgeActive(facts) : undefined;
}

function judgeActive(facts: ActiveAccount): SignOutRefusal | undefined {
  const isProven = facts.givenPhrase === "proven";
  const gap = facts.gaps.find(({ kind }) => preventsSignOut(kind, isProven));
  if (gap !== undefined) return { kind: "gap", why: gap.reason };

  // If a team has removed the whole person, the phrase does not bring it back, and this copy may be the last one with
  // some writes. With `isHandedOver`, the device has left by itself and members hold its writes, as after a sign-out
  // that broke off.
  const endedTeam = facts.teams.find(
    (team) => team.listing === "present" && team.hasUsableCopy && team.isOutside && !team.isHandedOver,
  );
  if (endedTeam !== undefined) return { kind: "out-of-team", team: endedTeam.name };

  // The user may have deleted the passkey since this device last read it. This rule comes last, so that nobody is asked
  // for a passkey and then refused.
  if (!facts.isPhraseInPasskey || isProven) return undefined;
  return { kind: facts.givenPhrase === "none" ? "phrase-needed" : "bound-passkey" };
}

function preventsSignOut(gap: Gap["kind"], isPhraseProven: boolean): boolean {
  // This device lacks the team, so it has nothing of it to lose.
  if (gap === "missing") return false;
  // The data is in a team that this device is out of. `judgeActive` refuses if that team is listed, and the deletion of
  // the copy checks the others.
  if (gap === "stranded") return false;
  // This gap says that the user may not have the phrase, which a proven one refutes.
  if (gap === "phrase") return !isPhraseProven;
  return true;
}
