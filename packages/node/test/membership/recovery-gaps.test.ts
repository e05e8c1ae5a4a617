import { describe, expect, it } from "vitest";
import { adviceIn, coded, codeIn, say, type Hash } from "@lattice/model";
import {
  entryGaps,
  isUninformed,
  needsOnlyTime,
  unkeptGap,
  unlistedGaps,
  type Gap,
  type KeeperFacts,
  type Obstacles,
  type Team,
  type Unkept,
} from "../../src/features/membership/account/recovery/gap-rules.ts";

const CLUB: Team = { genesisHash: Uint8Array.of(1) as Hash, name: "club", isEncrypted: true };

describe("a new device cannot enter a team", () => {
  const whyUncovered = "no phrase";
  const ALL: Obstacles = { newerPhrase: "a newer phrase", noRoom: "no room", cutCheckpoint: "it is cut" };

  it.each<[string, Partial<Team>, Obstacles, Gap["kind"], string]>([
    ["without the phrase, whatever else is wrong", { whyUncovered }, ALL, "uncovered", "club: no phrase"],
    [
      "but a backup of a plain one needs no phrase",
      { whyUncovered, isEncrypted: false },
      {},
      "backup-only",
      "club: no phrase",
    ],
    ["that has a newer phrase", {}, ALL, "uncovered", "a newer phrase"],
    ["that has no room", {}, { ...ALL, newerPhrase: undefined }, "blocked", "club: no room"],
    [
      "whose checkpoint is cut, except from a backup",
      {},
      { cutCheckpoint: "it is cut" },
      "backup-only",
      "club: it is cut",
    ],
  ])("%s", (_, team, obstacles, kind, reason) => {
    expect(entryGaps({ ...CLUB, ...team }, obstacles)).toEqual([{ kind, team: CLUB.genesisHash, reason }]);
  });

  it("only for one of these reasons", () => {
    expect(entryGaps(CLUB, {})).toEqual([]);
  });

  it("that the account does not list, and a missing phrase is then a second gap", () => {
    const [gap, ...others] = unlistedGaps(CLUB);
    expect(others).toEqual([]);
    expect(gap).toMatchObject({ kind: "unlisted", team: CLUB.genesisHash });
    expect(codeIn(gap!.reason)).toEqual({ code: "team-not-in-account", data: { team: "club" } });
    expect(adviceIn(gap!.reason)).toMatchObject([{ kind: "save-account" }]);
    expect(unlistedGaps({ ...CLUB, whyUncovered }).map(({ kind }) => kind)).toEqual([
      "unlisted",
      "uncovered",
    ]);
  });
});

describe("a root that no keeper has confirmed", () => {
  const isKeeperConnected = true;
  const unreachable = coded("keeper-unreachable", {}, "it is gone");

  it.each<[string, Unkept, boolean, RegExp, object]>([
    ["needs only time if a keeper is connected", { isKeeperConnected }, true, /^a keeper is online/, {}],
    ["needs a keeper that answers", { isKeeperConnected: false }, false, /^no keeper of .* answers/, {}],
    [
      "needs more than time if there is a cause",
      { isKeeperConnected, cause: "no room" },
      false,
      /^no room$/,
      {},
    ],
    [
      "names the code of its cause",
      { isKeeperConnected, cause: unreachable },
      false,
      /^it is gone$/,
      { cause: "keeper-unreachable" },
    ],
    [
      "does not repeat a team's code",
      { isKeeperConnected, cause: coded("team-not-kept", { team: "club" }, "no") },
      false,
      /^no$/,
      {},
    ],
    [
      "does not repeat an account's code",
      { isKeeperConnected, cause: coded("account-not-kept", {}, "no") },
      false,
      /^no$/,
      {},
    ],
  ])("%s", (_, facts, isClosing, text, data) => {
    const ofTeam = unkeptGap(facts, CLUB);
    expect(ofTeam).toMatchObject({ kind: "unkept", team: CLUB.genesisHash, isClosing });
    expect(codeIn(ofTeam.reason)).toStrictEqual({ code: "team-not-kept", data: { team: "club", ...data } });
    expect(say(ofTeam.reason)).toMatch(text);

    const { reason, ...ofAccount } = unkeptGap(facts);
    expect(ofAccount).toEqual({ kind: "unkept", isClosing });
    expect(codeIn(reason)).toStrictEqual({ code: "account-not-kept", data });
    expect(say(reason)).toMatch(text);
  });

  it("is named in the advice to try again", () => {
    const { reason } = unkeptGap({ isKeeperConnected }, CLUB);
    expect(say(reason)).toContain('all of "club"');
    expect(adviceIn(reason)).toMatchObject([{ kind: "retry" }]);
  });
});

describe("a further check of the keepers", () => {
  const closing: Gap = { kind: "unkept", reason: "soon", isClosing: true };
  const stuck: Gap = { kind: "unkept", reason: "never", isClosing: false };
  const other: Gap = { kind: "missing", reason: "elsewhere" };

  it.each([
    ["helps if all keepers only need time", [closing, closing, other], true],
    ["does not help if one needs more", [closing, stuck], false],
    ["does not help with other gaps", [other], false],
    ["is not needed without a gap", [], false],
  ])("%s", (_, gaps, helps) => {
    expect(needsOnlyTime(gaps)).toBe(helps);
  });
});

describe("a keeper that was down while another was added", () => {
  const DOWN: KeeperFacts = {
    isWanted: true,
    isSilent: false,
    hasAccount: true,
    isConnected: false,
    hasRoom: true,
    knowsOtherKeepers: false,
  };

  it.each<[string, Partial<KeeperFacts>, boolean]>([
    ["would mislead a recovery", {}, true],
    ["no longer does once it has confirmed the addition", { knowsOtherKeepers: true }, false],
    ["hears of it as soon as it is connected", { isConnected: true }, false],
    ["does not hear of it without room", { isConnected: true, hasRoom: false }, true],
    ["misleads nobody if it lacks the account", { hasAccount: false }, false],
    ["is not waited for after a long silence", { isSilent: true }, false],
    ["is not waited for if it has none of the teams", { isWanted: false }, false],
  ])("%s", (_, facts, misleads) => {
    expect(isUninformed({ ...DOWN, ...facts })).toBe(misleads);
  });
});
