/** What the deletion of an account may end. */
import { describe, expect, it } from "vitest";
import type { Risk } from "../../src/features/copies/custody/risk.ts";
import {
  fateOf,
  judgeAccount,
  judgeFormerTeams,
  judgeNewerPhrases,
  judgeSync,
  type AccountFacts,
  type DeletionRefusal,
  type Fate,
  type FormerListing,
  type NewerPhrases,
  type SyncFacts,
} from "../../src/features/membership/account/leaving/deletion-rules.ts";
import type { LeaveChoices } from "../../src/features/membership/account/leaving/leaving-rules.ts";

const FORCE = { force: true };

describe("the account", () => {
  const ACTIVE: AccountFacts = {
    wasOutside: false,
    isOutside: false,
    isDestroyed: false,
    isMoving: false,
    hasUnsentRows: false,
    stranded: [],
  };
  const REMOVED: AccountFacts = { ...ACTIVE, wasOutside: true, isOutside: true };
  const UNSENT: AccountFacts = { ...REMOVED, hasUnsentRows: true };
  const stranded: Risk[] = [{ path: "club", kind: "writes" }];
  const STRANDED: DeletionRefusal = { kind: "stranded", risks: stranded };

  it.each<[string, AccountFacts, LeaveChoices, ReturnType<typeof judgeAccount>]>([
    ["an active account is ended everywhere", ACTIVE, {}, "end-all"],
    ["not during a move, even by force", { ...ACTIVE, isMoving: true }, FORCE, { kind: "moving" }],
    ["a destroyed account is only cleaned up", { ...ACTIVE, isDestroyed: true }, {}, "clean-up"],
    ["so is one that has removed this device", REMOVED, {}, "clean-up"],
    ["also during a move", { ...REMOVED, isMoving: true }, {}, "clean-up"],
    [
      "a removal that the sync disputes ends nothing",
      { ...REMOVED, isOutside: false },
      FORCE,
      { kind: "not-removed" },
    ],
    ["a removed device keeps its unsent rows", UNSENT, {}, { kind: "unsent-rows" }],
    ["unless it is forced", UNSENT, FORCE, "clean-up"],
    ["or the account is destroyed with all its rows", { ...UNSENT, isDestroyed: true }, {}, "clean-up"],
    ["stranded data of a team refuses", { ...ACTIVE, stranded }, {}, STRANDED],
    ["it refuses a clean-up too", { ...ACTIVE, isDestroyed: true, stranded }, {}, STRANDED],
    ["it is named before a move", { ...ACTIVE, isMoving: true, stranded }, {}, STRANDED],
    ["force gives it up", { ...ACTIVE, stranded }, FORCE, "end-all"],
  ])("%s", (_, account, choices, verdict) => {
    expect(judgeAccount(account, choices)).toEqual(verdict);
  });
});

describe("the sync of a root", () => {
  const SHARED: SyncFacts = { hasReachedPeer: true, isOutside: false, hasOtherPeople: true };
  const ALONE: SyncFacts = { ...SHARED, hasOtherPeople: false };
  const OFFLINE: SyncFacts = { ...SHARED, hasReachedPeer: false };

  it.each<[string, SyncFacts, LeaveChoices, ReturnType<typeof judgeSync>]>([
    ["one peer is enough for a team that is only left", SHARED, {}, "current"],
    ["a root that would be destroyed needs all keepers", ALONE, FORCE, "ask-all-keepers"],
    ["it is current once all have answered", { ...ALONE, hasReachedAllKeepers: true }, {}, "current"],
    ["one that is silent may know a newcomer", { ...ALONE, hasReachedAllKeepers: false }, {}, "refuse"],
    ["force does not make it current", { ...ALONE, hasReachedAllKeepers: false }, FORCE, "outdated"],
    ["a root that reaches nobody refuses", OFFLINE, {}, "refuse"],
    ["force leaves it as it is", OFFLINE, FORCE, "outdated"],
    ["a peer that refuses this device has answered", { ...OFFLINE, isOutside: true }, {}, "current"],
  ])("%s", (_, sync, choices, verdict) => {
    expect(judgeSync(sync, choices)).toBe(verdict);
  });
});

describe("a newer phrase", () => {
  const flat = { team: "flat", device: "phone" };
  const IN_TEAMS: NewerPhrases = { isInAccount: false, inTeams: [flat, { team: "club", device: "desk" }] };

  it.each<[string, NewerPhrases, LeaveChoices, ReturnType<typeof judgeNewerPhrases>]>([
    ["is usually absent", { isInAccount: false, inTeams: [] }, {}, "none"],
    ["only warns if it is in the account alone", { isInAccount: true, inTeams: [] }, {}, "may-remain"],
    ["refuses if it is in a team, and names the first", IN_TEAMS, {}, { kind: "newer-phrase", ...flat }],
    ["warns after force", IN_TEAMS, FORCE, "may-remain"],
  ])("%s", (_, phrases, choices, verdict) => {
    expect(judgeNewerPhrases(phrases, choices)).toEqual(verdict);
  });
});

describe("a team", () => {
  it.each<[string, Parameters<typeof fateOf>[0], Fate]>([
    ["is left if it has other people", { hasOtherPeople: true, isOwner: false }, "leave"],
    ["even by an owner", { hasOtherPeople: true, isOwner: true }, "leave"],
    ["is destroyed if its owner is alone", { hasOtherPeople: false, isOwner: true }, "destroy"],
    ["stays if anybody else is alone in it", { hasOtherPeople: false, isOwner: false }, "stay"],
  ])("%s", (_, team, fate) => {
    expect(fateOf(team)).toBe(fate);
  });
});

describe("a team of a former account", () => {
  const CLUB: FormerListing = {
    name: "club",
    hasEnded: false,
    isAddedByRemovedDevice: false,
    isInPresentAccount: false,
  };
  const BOTH = [CLUB, { ...CLUB, name: "choir" }];
  const NONE = { kind: "go-on", unmoved: [] } as const;

  it.each<[string, FormerListing[], LeaveChoices, ReturnType<typeof judgeFormerTeams>]>([
    ["refuses if it has never moved", BOTH, {}, { kind: "team-not-moved", team: "club" }],
    ["is named after force", BOTH, FORCE, { kind: "go-on", unmoved: ["club", "choir"] }],
    ["does not matter if it has moved", [{ ...CLUB, isInPresentAccount: true }], {}, NONE],
    ["nor if it has ended", [{ ...CLUB, hasEnded: true }], {}, NONE],
    ["nor if a thief may have listed it", [{ ...CLUB, isAddedByRemovedDevice: true }], {}, NONE],
  ])("%s", (_, listings, choices, verdict) => {
    expect(judgeFormerTeams(listings, choices)).toEqual(verdict);
  });
});
