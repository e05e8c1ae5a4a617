import { describe, expect, it } from "vitest";
import {
  canMove,
  kindOf,
  readyWrites,
  turnOf,
  type NodeFacts,
  type Outcome,
  type WriteFacts,
} from "../../src/features/membership/account/data-move/data-move-rules.ts";

describe("the data of a type", () => {
  const hook = (): never => expect.unreachable("the rule calls no hook");

  it.each<[string, Parameters<typeof canMove>[0], boolean]>([
    ["moves if its writes can be repeated", {}, true],
    ["stays if a write takes away what its author has seen", { tracksSeen: true }, false],
    ["stays if a write names earlier ones", { replaceIds: hook }, false],
    ["moves in both cases if the type merges", { tracksSeen: true, replaceIds: hook, loadMove: hook }, true],
  ])("%s", (_, type, moves) => {
    expect(canMove(type)).toBe(moves);
  });
});

describe("a node", () => {
  const WRITER: NodeFacts = { mayWrite: true, isPartial: false, merges: true, isCaretaker: false };

  it.each<[string, Partial<NodeFacts>, ReturnType<typeof turnOf>]>([
    ["merges data if it may write", {}, "now"],
    ["moves nothing as a reader", { mayWrite: false, isPartial: true }, "never"],
    ["waits until it has both stores in full", { isPartial: true }, "later"],
    ["repeats no writes, which another node would double", { merges: false }, "never"],
    ["repeats them if it is the caretaker", { merges: false, isCaretaker: true }, "now"],
    ["does not know the caretaker from a part of the child", { merges: false, isPartial: true }, "later"],
  ])("%s", (_, facts, turn) => {
    expect(turnOf({ ...WRITER, ...facts })).toBe(turn);
  });
});

describe("a write of the root", () => {
  it.each<[string, Partial<WriteFacts>, ReturnType<typeof kindOf>, ReturnType<typeof kindOf>]>([
    // The last two columns are for a type that merges, and for one that does not.
    ["is due until it has moved", {}, "due", "due"],
    ["moves only once", { moveCount: 1 }, undefined, undefined],
    ["is repaired if two nodes have moved it", { moveCount: 2 }, "doubled", undefined],
    ["is taken back after a cut", { isCut: true, moveCount: 1 }, "cut", undefined],
    ["is never due while it is cut", { isCut: true }, "cut", undefined],
    ["is taken back only once", { isCut: true, isTakenBack: true }, undefined, undefined],
    ["is due again if its cut is lifted", { isTakenBack: true }, "due", "due"],
  ])("%s", (_, facts, merged, repeated) => {
    const write = { isCut: false, isTakenBack: false, moveCount: 0, ...facts };
    expect(kindOf({ ...write, merges: true })).toBe(merged);
    expect(kindOf({ ...write, merges: false })).toBe(repeated);
  });
});

describe("a move into a child of schema 2", () => {
  const fit = { lacksFile: false, neededSchema: 2 };
  const older = { ...fit, neededSchema: 1 };
  const newer = { ...fit, neededSchema: 3 };
  const fileless = { ...fit, lacksFile: true };

  it.each<[string, (typeof fit)[], boolean, (typeof fit)[], Outcome]>([
    ["takes all writes up to that schema", [older, fit], false, [older, fit], "done"],
    ["leaves a newer one for later", [newer, fit], false, [fit], "blocked"],
    ["takes it on the node of the only admin", [newer], true, [newer], "done"],
    ["leaves a write whose file is absent, on any node", [fileless, fit], true, [fit], "lacks-files"],
    ["asks for files even if another write is blocked", [newer, fileless], false, [], "lacks-files"],
  ])("%s", (_, writes, isSoleAdmin, ready, outcome) => {
    expect(readyWrites(writes, { schema: 2, isSoleAdmin })).toEqual({ ready, outcome });
  });
});
