import { describe, expect, it } from "vitest";
import type {
  AccountSettings,
  PendingMove,
} from "../../src/features/membership/account/move/pending-move.ts";
import {
  stepsToGoBack,
  stepsToSwitch,
  type SwitchFacts,
  type SwitchStep,
} from "../../src/features/membership/account/move/switch-steps.ts";
import {
  isMergeSafe,
  mergeWrites,
  teamSteps,
  type MergeFacts,
  type TeamFacts,
  type TeamStep,
} from "../../src/features/membership/account/move/team-steps.ts";

describe("the switch of a node's settings", () => {
  const OLD: AccountSettings = { accountHex: "old", phraseKey: Uint8Array.of(1), unsavedPhrase: "old words" };
  const NEW: AccountSettings = { accountHex: "new", phraseKey: Uint8Array.of(2), unsavedPhrase: "new words" };
  const MOVE: PendingMove = { ...OLD, sealedPhrase: undefined };
  const SWITCH = stepsToSwitch(MOVE, NEW);

  /** `copies` names the accounts of which the node has a copy. */
  type Disk = AccountSettings & { readonly move: PendingMove | undefined; readonly copies: string[] };
  const BEFORE: Disk = { ...OLD, move: undefined, copies: ["old"] };

  function applyStep(disk: Disk, step: SwitchStep): Disk {
    switch (step.kind) {
      case "set-move":
        return { ...disk, move: step.move };
      case "set-account":
        return { ...disk, accountHex: step.accountHex };
      case "set-unsaved-phrase":
        return { ...disk, unsavedPhrase: step.phrase };
      case "set-phrase-key":
        return { ...disk, phraseKey: step.phraseKey };
      case "discard-account": {
        const copies = disk.copies.filter((each) => each !== disk.accountHex);
        return { ...disk, copies, accountHex: undefined, unsavedPhrase: undefined };
      }
    }
  }

  /** What a node does at its start, if the new account has not admitted it. */
  function stepsAtStart({ move, accountHex }: Disk): SwitchStep[] {
    const copy = accountHex === "old" ? "admitted" : "unadmitted";
    return move ? stepsToGoBack(move, { accountHex, copy }) : [];
  }

  /** The disk after a crash before each step, and after the last one. */
  function crashesIn(steps: readonly SwitchStep[], disk: Disk): Disk[] {
    return Array.from({ length: steps.length + 1 }, (_, count) =>
      steps.slice(0, count).reduce(applyStep, disk),
    );
  }

  const switched = SWITCH.reduce(applyStep, BEFORE);
  const fetched: Disk = { ...switched, copies: ["old", "new"] };

  it("ends with the new settings, and has saved the old ones", () => {
    expect(switched).toEqual({ ...NEW, move: MOVE, copies: ["old"] });
  });

  it("is undone after a crash at any step, and after another on the way back", () => {
    const disks = [...crashesIn(SWITCH, BEFORE), fetched].flatMap((disk) =>
      crashesIn(stepsAtStart(disk), disk),
    );
    for (const disk of disks) expect(stepsAtStart(disk).reduce(applyStep, disk)).toEqual(BEFORE);
  });

  it.each<[string, SwitchFacts["copy"]]>([
    ["once the new account has admitted the device", "admitted"],
    ["while the new account's copy does not open", "not-open"],
  ])("is not undone %s", (_, copy) => {
    expect(stepsToGoBack(MOVE, { accountHex: "new", copy })).toEqual([]);
  });

  it.each(["admitted", "unadmitted", "not-open"] as const)(
    "never discards the old account, if it is %s",
    (copy) => {
      const begun = { ...BEFORE, move: MOVE };
      expect(stepsToGoBack(MOVE, { accountHex: "old", copy }).reduce(applyStep, begun)).toEqual(BEFORE);
    },
  );
});

describe("in each of its teams, a moving device", () => {
  const IN_TWICE: TeamFacts = {
    phraseHolder: "target",
    hasWords: true,
    mayMerge: true,
    losesCircles: false,
    force: false,
  };
  const STAY_TWO: TeamStep[] = ["warn-of-two-persons", "add-phrase", "list"];

  it.each<[string, Partial<TeamFacts>, TeamStep[]]>([
    ["adds the new phrase", { phraseHolder: "nobody" }, ["add-phrase", "list"]],
    [
      "leaves that to the listing if it lacks the words",
      { phraseHolder: "nobody", hasWords: false },
      ["list"],
    ],
    ["does not add it twice", { phraseHolder: "source" }, ["list"]],
    ["joins the person that has the new phrase", {}, ["merge", "list"]],
    ["stays a second person if it cannot", { mayMerge: false }, STAY_TWO],
    ["stays one even if it is forced", { mayMerge: false, force: true }, STAY_TWO],
    ["stays one to keep its circles", { losesCircles: true }, STAY_TWO],
    [
      "gives them up if it is forced",
      { losesCircles: true, force: true },
      ["merge", "warn-of-circles", "list"],
    ],
  ])("%s", (_, facts, steps) => {
    expect(teamSteps({ ...IN_TWICE, ...facts })).toEqual(steps);
  });
});

describe("a merge of two persons", () => {
  const WRITERS: MergeFacts = {
    mayWrite: true,
    mayRevokeDevice: true,
    hasRevocations: false,
    isEitherAdmin: false,
  };

  it.each<[string, Partial<MergeFacts>, boolean]>([
    ["needs no admin", {}, true],
    ["needs a team that takes changes", { mayWrite: false }, false],
    ["needs a phrase that outranks the device", { mayRevokeDevice: false }, false],
    ["would lock out a device whose role was lowered", { hasRevocations: true }, false],
    ["does not if an admin lifts that", { hasRevocations: true, isEitherAdmin: true }, true],
  ])("%s", (_, facts, isSafe) => {
    expect(isMergeSafe({ ...WRITERS, ...facts })).toBe(isSafe);
  });

  it.each([
    { isAdmin: false, hasOtherDevices: true, writes: ["admit", "revoke"] },
    { isAdmin: true, hasOtherDevices: true, writes: ["revoke", "admit"] },
    { isAdmin: false, hasOtherDevices: false, writes: ["admit", "revoke", "step-down"] },
    { isAdmin: true, hasOtherDevices: false, writes: ["revoke", "admit", "step-down"] },
  ])(
    "of a source with admin $isAdmin and other devices $hasOtherDevices writes $writes",
    ({ writes, ...source }) => {
      expect(mergeWrites(source)).toEqual(writes);
    },
  );
});
