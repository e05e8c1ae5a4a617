import { describe, expect, it } from "vitest";
import { adviceIn, codeIn, reasonOf } from "@lattice/model";
import {
  checkMove,
  mayLackData,
  maySkipSync,
  type KeeperAnswer,
  type MoveFacts,
  type SyncFacts,
} from "../../src/features/membership/account/move/move-checks.ts";
import { planRenewal, type RenewalFacts } from "../../src/features/membership/account/move/renewal-plan.ts";

describe("a move into another account", () => {
  const USUAL: MoveFacts = {
    isCurrent: true,
    hasAllFiles: true,
    hasOldPhrase: true,
    newPhrase: "not-in-all-teams",
    isRenewal: false,
    force: false,
  };

  it.each<[string, Partial<MoveFacts>, ReturnType<typeof checkMove>]>([
    ["may merge persons with both phrases, so it checks the circles", {}, "check-circles"],
    ["merges nobody without the new phrase", { newPhrase: "not-given" }, "go"],
    ["waits for the old account to sync", { isCurrent: false }, "may-lack-data"],
    ["waits for the private files", { hasAllFiles: false }, "may-lack-data"],
    ["waits even if it only follows a link", { isCurrent: false, newPhrase: "not-given" }, "may-lack-data"],
    ["waits even if it only replaces the phrase", { hasAllFiles: false, isRenewal: true }, "may-lack-data"],
    ["needs the old phrase, which alone outranks the device", { hasOldPhrase: false }, "needs-old-phrase"],
    [
      "does not need it if the new one is in all teams",
      { hasOldPhrase: false, newPhrase: "in-all-teams" },
      "go",
    ],
    ["does not need it to replace a lost phrase", { hasOldPhrase: false, isRenewal: true }, "go"],
    ["gives up data if it is forced", { force: true, isCurrent: false, hasAllFiles: false }, "go"],
    ["gives up the old phrase if it is forced", { force: true, hasOldPhrase: false }, "go"],
    ["gives up circles if it is forced", { force: true }, "go"],
  ])("%s", (_, facts, verdict) => {
    expect(checkMove({ ...USUAL, ...facts })).toBe(verdict);
  });
});

describe("an account that has not synced", () => {
  it.each<[string, Partial<SyncFacts>, boolean]>([
    ["holds a move up", {}, false],
    ["has no news without other devices", { hasOtherDevices: false }, true],
    ["gets no news once it has ended", { hasEnded: true }, true],
    ["may never sync without a keeper", { hasKeeper: false }, true],
  ])("%s", (_, facts, goesOn) => {
    expect(maySkipSync({ hasOtherDevices: true, hasEnded: false, hasKeeper: true, ...facts })).toBe(goesOn);
  });

  it.each<[KeeperAnswer[], string, string]>([
    [[], "keeper-unreachable", "its other devices are online"],
    [["connected", "silent"], "keeper-unreachable", "its other devices are online"],
    [["refused", "connected"], "account-not-kept", "its keeper lacks some too"],
    [["refused"], "account-not-kept", "its keeper has lost it"],
  ])("with the keepers %j, is refused as %s", (keepers, problem, text) => {
    const error = mayLackData(keepers);
    expect(error.code).toBe("unavailable");
    expect(error.message).toContain(text);
    expect(codeIn(reasonOf(error))?.code).toBe(problem);
    expect(adviceIn(reasonOf(error)).map(({ kind }) => kind)).toEqual(["retry", "force"]);
  });
});

describe("a call for a new phrase", () => {
  const LOST: RenewalFacts = {
    oldPhrase: "nothing",
    isMoving: false,
    isUnused: false,
    hasUnsavedPhrase: false,
  };

  it.each<[string, Partial<RenewalFacts>, ReturnType<typeof planRenewal>]>([
    ["replaces a lost one", {}, "move-to-new-phrase"],
    ["keeps one that is still on the device", { hasUnsavedPhrase: true }, "move-to-unsaved-phrase"],
    [
      "replaces that too if the user names it",
      { oldPhrase: "present", hasUnsavedPhrase: true },
      "move-to-new-phrase",
    ],
    ["discards an unused account whose phrase it names", { oldPhrase: "present", isUnused: true }, "replace"],
    ["discards none otherwise", { isUnused: true, hasUnsavedPhrase: true }, "move-to-unsaved-phrase"],
    ["only ends a former phrase", { oldPhrase: "former" }, "only-end"],
    ["refuses an unknown phrase", { oldPhrase: "unknown" }, "refuse"],
    [
      "finishes a move that has not noted the old phrase",
      { oldPhrase: "unknown", isMoving: true, hasUnsavedPhrase: true },
      "move-to-unsaved-phrase",
    ],
    [
      "finishes a move that has noted it",
      { oldPhrase: "former", isMoving: true, hasUnsavedPhrase: true },
      "move-to-unsaved-phrase",
    ],
  ])("%s", (_, facts, plan) => {
    expect(planRenewal({ ...LOST, ...facts })).toBe(plan);
  });
});
