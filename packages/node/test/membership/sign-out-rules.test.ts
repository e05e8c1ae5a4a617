/** When a device may sign out without `force`. */
import { it, expect } from "vitest";
import {
  judgeSignOut,
  type ActiveAccount,
  type SignOutFacts,
  type SignOutRefusal,
} from "../../src/features/membership/account/leaving/sign-out-rules.ts";
import type { TeamFacts } from "../../src/features/membership/account/leaving/leaving-rules.ts";
import type { GapKind } from "../../src/features/membership/account/recovery/gap-rules.ts";
import { ENDING, MEMBER, REMOVED, STEPPED_DOWN } from "./team-facts.ts";

type Case = [string, SignOutFacts, SignOutRefusal | undefined];

const ALLOWED = undefined;
const SAVED: ActiveAccount = {
  account: "active",
  givenPhrase: "none",
  isPhraseInPasskey: false,
  gaps: [],
  teams: [{ ...MEMBER, name: "flat" }],
};
const IN_PASSKEY: ActiveAccount = { ...SAVED, isPhraseInPasskey: true };
const OUT_OF_CLUB: SignOutRefusal = { kind: "out-of-team", team: "club" };
const LOSSES: GapKind[] = [
  "account",
  "unlisted",
  "uncovered",
  "blocked",
  "backup-only",
  "unkept",
  "uninformed",
];

/** The reason of each gap is its kind. */
function withGaps(...kinds: GapKind[]): ActiveAccount {
  return { ...SAVED, gaps: kinds.map((kind) => ({ kind, reason: kind })) };
}

function withClub(club: TeamFacts, account = SAVED): ActiveAccount {
  return { ...account, teams: [...account.teams, { ...club, name: "club" }] };
}

function gap(why: GapKind): SignOutRefusal {
  return { kind: "gap", why };
}

it.each<Case>([
  ["an unused account has nothing to lose", { account: "unused" }, ALLOWED],
  ["a sign-out that broke off can be repeated", { account: "leaving" }, ALLOWED],
  ["a move must be finished first", { account: "moving" }, { kind: "moving" }],
  ["an ended account may go once its rows are sent", { account: "ended", hasUnsentRows: false }, ALLOWED],
  ["but not before", { account: "ended", hasUnsentRows: true }, { kind: "unsent-rows" }],
  ["a saved account needs no phrase", SAVED, ALLOWED],

  ...LOSSES.map((kind): Case => [
    `the gap "${kind}" refuses, even with the phrase`,
    { ...withGaps(kind), givenPhrase: "proven" },
    gap(kind),
  ]),
  ["the first gap that matters is named", withGaps("missing", "unkept", "blocked"), gap("unkept")],
  ["a team that this device lacks does not matter", withGaps("missing"), ALLOWED],
  ["stranded data is left to the rules of former teams", withGaps("stranded"), ALLOWED],
  ["a phrase that the user may not have refuses", withGaps("phrase"), gap("phrase")],
  ["unless they have just shown it", { ...withGaps("phrase"), givenPhrase: "proven" }, ALLOWED],
  [
    "a bound passkey shows nothing",
    { ...withGaps("phrase"), givenPhrase: "from-bound-passkey" },
    gap("phrase"),
  ],

  ["a listed team that has removed this device refuses", withClub(REMOVED), OUT_OF_CLUB],
  ["a team that this device has handed over does not", withClub(STEPPED_DOWN), ALLOWED],
  ["nor one that the person has left", withClub({ ...REMOVED, listing: "gone" }), ALLOWED],
  ["nor a copy that was never usable", withClub({ ...REMOVED, hasUsableCopy: false }), ALLOWED],
  ["nor a team that is destroyed", withClub(ENDING), ALLOWED],
  ["a gap is named before such a team", withClub(REMOVED, withGaps("unkept")), gap("unkept")],

  ["a passkey may have been deleted, so it must be read", IN_PASSKEY, { kind: "phrase-needed" }],
  ["the phrase from it or from a copy is enough", { ...IN_PASSKEY, givenPhrase: "proven" }, ALLOWED],
  ["a bound passkey is not", { ...IN_PASSKEY, givenPhrase: "from-bound-passkey" }, { kind: "bound-passkey" }],
  ["nobody is asked for a passkey and then refused", withClub(REMOVED, IN_PASSKEY), OUT_OF_CLUB],
])("%s", (_, facts, refusal) => {
  expect(judgeSignOut(facts)).toEqual(refusal);
});
