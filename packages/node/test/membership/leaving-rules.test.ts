/** How a person leaves one team. */
import { describe, expect, it } from "vitest";
import {
  chooseRemover,
  deliveryStep,
  isMissing,
  judgeEntry,
  leavingStep,
  placeInCopy,
  type EndingFacts,
  type EntryFacts,
  type LeaveChoices,
  type RankFacts,
  type TeamFacts,
} from "../../src/features/membership/account/leaving/leaving-rules.ts";
import { ENDING, MEMBER, MISSING, REMOVED, STEPPED_DOWN } from "./team-facts.ts";

const FORCE = { force: true };
const LOST = { withoutPhrase: true };

describe("the place of a device", () => {
  it.each<[string, TeamFacts, boolean]>([
    ["a listed team without a usable copy is missing", MISSING, true],
    ["one that the person has left is not", { ...MISSING, listing: "gone" }, false],
    ["nor is one that has removed this device", REMOVED, false],
  ])("%s", (_, team, expected) => {
    expect(isMissing(team)).toBe(expected);
  });

  it.each<[string, TeamFacts, ReturnType<typeof placeInCopy>]>([
    ["an active device is a member", MEMBER, "member"],
    ["also in a team outside the account", { ...MEMBER, listing: "none" }, "member"],
    ["a removed device is shut out while its copy shows a phrase", REMOVED, "shut-out"],
    ["it is out once the copy shows none", { ...REMOVED, hasRecoveryKey: false }, "out"],
    ["or the account knows that the person has left", { ...REMOVED, listing: "gone" }, "out"],
    ["it is out of a team that it is leaving, or that is destroyed", ENDING, "out"],
  ])("%s", (_, team, place) => {
    expect(placeInCopy(team)).toBe(place);
  });
});

describe("after the attempt to enter a team", () => {
  const UNTRIED: EntryFacts = { failure: undefined, wasPersonOut: false };
  const FAILED: EntryFacts = { ...UNTRIED, failure: "other" };

  it.each<[string, TeamFacts, EntryFacts, LeaveChoices, ReturnType<typeof judgeEntry>]>([
    ["a member goes on, whatever has failed", MEMBER, FAILED, {}, "go-on"],
    ["so does a device that is out", ENDING, FAILED, {}, "go-on"],
    ["and one that has left as far as it can", STEPPED_DOWN, UNTRIED, LOST, "go-on"],
    ["a team that is still missing refuses", MISSING, FAILED, {}, "refuse"],
    ["so does one that still shuts this device out", REMOVED, FAILED, {}, "refuse"],
    ["force leaves the keys behind", MISSING, FAILED, FORCE, "keys-remain"],
    ["so does a lost phrase, which allows no attempt", MISSING, UNTRIED, LOST, "keys-remain"],
    ["a former member has no keys there", MISSING, { ...UNTRIED, failure: "former-member" }, {}, "go-on"],
    [
      "without an attempt, the last answer counts",
      MISSING,
      { ...UNTRIED, wasPersonOut: true },
      LOST,
      "go-on",
    ],
    ["a failure outdates that answer", MISSING, { ...FAILED, wasPersonOut: true }, {}, "refuse"],
  ])("%s", (_, team, entry, choices, verdict) => {
    expect(judgeEntry(team, entry, choices)).toBe(verdict);
  });
});

describe("the step in the team", () => {
  const leftWith = (...otherKeys: TeamFacts["otherKeys"]): TeamFacts => ({ ...STEPPED_DOWN, otherKeys });

  it.each<[string, TeamFacts, LeaveChoices, ReturnType<typeof leavingStep>]>([
    ["a member removes the person's keys", MEMBER, {}, "remove-keys"],
    ["not if it cannot decrypt its copy", { ...MEMBER, hasUsableCopy: false }, {}, "none"],
    ["a device that is out has nothing to do", ENDING, {}, "none"],
    ["a device that is shut out cannot remove the others", REMOVED, {}, "refuse"],
    ["force only takes the team off the list", REMOVED, FORCE, "none"],
    [
      "a repetition names the lost phrases that have stayed",
      leftWith("lost-phrase"),
      {},
      "name-remaining-keys",
    ],
    ["the account's phrase could still remove itself", leftWith("lost-phrase", "phrase"), {}, "refuse"],
    ["unless it is lost too", leftWith("lost-phrase", "phrase"), LOST, "name-remaining-keys"],
    ["another device could still leave", leftWith("lost-phrase", "device"), LOST, "refuse"],
    ["a removal is not a repetition", { ...leftWith("lost-phrase"), isHandedOver: false }, {}, "refuse"],
  ])("%s", (_, team, choices, step) => {
    expect(leavingStep(team, choices)).toBe(step);
  });
});

describe("the key that removes the others", () => {
  const OLDER: RankFacts = { isOnlyOwner: false, phrase: "older", hasOtherKeys: true };
  const ABSENT: RankFacts = { ...OLDER, phrase: "absent" };

  it.each<[string, RankFacts, LeaveChoices, ReturnType<typeof chooseRemover>]>([
    ["the only owner cannot leave, even by force", { ...OLDER, isOnlyOwner: true }, FORCE, "only-owner"],
    ["a phrase that outranks this device must act", OLDER, {}, { by: "account-phrase", isPartial: true }],
    ["it is tried even if it may be lost", OLDER, LOST, { by: "account-phrase", isPartial: true }],
    [
      "a device that outranks it acts itself",
      { ...OLDER, phrase: "younger" },
      {},
      { by: "device", isPartial: true },
    ],
    ["a team's own phrase must remove all keys", ABSENT, {}, { by: "given-phrase", isPartial: false }],
    ["if that is lost, the device does what it can", ABSENT, LOST, { by: "device", isPartial: true }],
    [
      "the only key needs no phrase",
      { ...ABSENT, hasOtherKeys: false },
      {},
      { by: "device", isPartial: false },
    ],
  ])("%s", (_, rank, choices, remover) => {
    expect(chooseRemover(rank, choices)).toEqual(remover);
  });
});

describe("the delivery of an ending", () => {
  const DESTROYED: EndingFacts = {
    isLeaving: false,
    isDestroyedHere: true,
    hasListeners: true,
    hasWillingKeeper: true,
  };

  it.each<[string, EndingFacts, ReturnType<typeof deliveryStep>]>([
    ["a departure is hurried", { ...DESTROYED, isDestroyedHere: false, isLeaving: true }, "leave-again"],
    ["a destruction goes to the keepers", DESTROYED, "tell-keepers"],
    ["or to the members, if no keeper takes it", { ...DESTROYED, hasWillingKeeper: false }, "sync"],
    ["it need not go anywhere if nobody listens", { ...DESTROYED, hasListeners: false }, "none"],
    ["another device delivers its own", { ...DESTROYED, isDestroyedHere: false }, "none"],
  ])("%s", (_, ending, step) => {
    expect(deliveryStep(ending)).toBe(step);
  });
});
