/** The rules of circles.md §2: who is in a circle, and whose writes count. */
import { concatBytes } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { CircleNote, CircleOp } from "@lattice/proto/circle";
import { describe, expect, it } from "vitest";
import { keyOf } from "../../../../test/harness/system-script.ts";
import { StoreKey } from "../../src/index.ts";
import { BOARD, listOf, ScriptedTeam } from "./scripted-team.ts";

const added = (name: string) => ({ oneofKind: "added", added: keyOf(name) }) as const;

describe("a named circle", () => {
  it("has the people that admins have chosen last", async () => {
    const team = new ScriptedTeam();
    const results = [];
    for (const change of ["+ben", "+ben", "+cara", "-ben", "-eve"] as const)
      results.push(await team.choose("ann", change));
    expect(results).toEqual([true, false, true, true, false]);
    expect(team.peopleOf(BOARD)).toEqual(["cara"]);
  });

  it("refuses and ignores the choice of a writer", async () => {
    const team = new ScriptedTeam();
    await expect(team.choose("eve", "+eve")).rejects.toMatchObject({ code: "permission-denied" });
    team.forge("eve", { address: BOARD, content: added("eve") });
    expect(team.on("ben").get(BOARD).counts(keyOf("eve"))).toBe(false);
    expect(team.on("ben").visible()).toEqual([]);
  });

  it("refuses a stranger", async () => {
    await expect(new ScriptedTeam().choose("ann", "+zoe")).rejects.toMatchObject({ code: "not-found" });
  });

  it("drops a choice that a revocation cuts, but that person's values still count", async () => {
    const team = new ScriptedTeam("ann admit dan admin");
    await team.choose("ann", "+cara");
    await team.choose("dan", "+ben");
    const value = await team.seal("ben", BOARD);
    team.play("ann revoke dan none keeps=nothing");
    expect(team.peopleOf(BOARD)).toEqual(["cara"]);
    expect(team.opens("cara", value)).toBe(true);
  });

  it.each([
    ["a removal", "r: ann revoke ben none; ann admit ben writer after=r", []],
    ["leaving", "r: ben step-down none; ann admit ben writer after=r", []],
    [
      "leaving, even if the device that left is removed later",
      "r: ben step-down none; ann admit ben writer after=r; ben admit pad writer person=ben; ann revoke ben none",
      [],
    ],
    ["a lower role", "r: ann revoke ben reader; ann admit ben writer after=r", ["ben"]],
    ["a change of devices", "ben admit pad writer person=ben; ann revoke ben none", ["ben"]],
    [
      "the return of one device",
      "ben admit pad writer person=ben; r: ann revoke ben none; ann admit ben writer after=r",
      ["ben"],
    ],
  ])("keeps a person only if they have stayed in the team: %s", async (_, steps, people) => {
    const team = new ScriptedTeam();
    await team.choose("ann", "+ben");
    team.play(steps);
    expect(team.peopleOf(BOARD)).toEqual(people);
    await team.choose("ann", "+ben");
    expect(team.peopleOf(BOARD)).toEqual(["ben"]);
  });

  it("reads a note once the root's key for it arrives", async () => {
    const team = new ScriptedTeam();
    const key = team.forgeKey("ann", ["cara"]);
    team.forge("ann", { address: BOARD, content: added("cara") }, key);
    const ben = team.on("ben").get(BOARD);
    expect(ben.view.people).toEqual([]);
    team.writeKey("cara");
    expect(ben.view.people).toEqual([keyOf("cara")]);
  });

  it("ignores a note under a key that nobody has", () => {
    const team = new ScriptedTeam();
    team.forge(
      "ann",
      { address: BOARD, content: added("eve") },
      new StoreKey(new Uint8Array(32), team.genesisHash),
    );
    expect(team.peopleOf(BOARD)).toEqual([]);
  });
});

it.each([
  [100, ["ben"]],
  [2_000, []],
])("judges a note with %i nested groups by their number, and not by the free stack", (depth, people) => {
  const team = new ScriptedTeam();
  const note = CircleNote.toBinary({ ...BOARD, people: [], note: added("ben") });
  const groups = [0x7b, 0x7c].map((tag) => new Uint8Array(depth).fill(tag));
  const origin = { storeId: new Uint8Array(), author: keyOf("ann"), purpose: "circle" } as const;
  const sealedNote = team
    .keyringOf("ann")
    .firstKey()!
    .seal(concatBytes(note, ...groups), origin, team.random);
  team.add("ann", { ...weaver.SystemOp.fromBinary(CircleOp.toBinary({ sealedNote })), schema: 1 });
  expect(team.peopleOf(BOARD)).toEqual(people);
});

describe("a list", () => {
  const chat = listOf("ben", "cara");

  it("is the same in any order", () => {
    const circles = new ScriptedTeam().on("ben");
    expect(circles.get(listOf("cara", "ben", "ben"))).toBe(circles.get(chat));
  });

  it("lets no admin in, and shows only to its people", async () => {
    const team = new ScriptedTeam();
    await team.seal("ben", chat);
    team.forge("ann", { address: chat, content: added("ann") });
    expect(team.peopleOf(chat)).toEqual(["ben", "cara"]);
    await expect(team.seal("ann", chat)).rejects.toMatchObject({ code: "permission-denied" });
    expect(["ann", "cara"].map((name) => team.on(name).visible().length)).toEqual([0, 1]);
  });

  it("takes a readmitted person back", async () => {
    const team = new ScriptedTeam("r: ann revoke cara none");
    const value = await team.seal("ben", chat);
    team.play("ann admit cara writer after=r");
    await team.on("ben").passKeysOn();
    expect(team.opens("cara", value)).toBe(true);
  });

  it("counts a device whose admission is cut, but none that an outsider claims", () => {
    const team = new ScriptedTeam(`
      ben admit pad writer person=ben
      ann revoke ben none keeps=nothing
      eve admit fake writer person=ben`);
    const circle = team.on("cara").get(chat);
    expect(["pad", "fake", "eve"].map((name) => circle.counts(keyOf(name)))).toEqual([true, false, false]);
  });
});

it.each([
  [{ name: "" }, "1 to 64 bytes"],
  [{ name: "a\0b" }, "control characters"],
  [listOf("ben", "ben"), "at least two people"],
  [listOf(...Array.from({ length: 33 }, (_, at) => `person${at}`)), "use a named circle"],
])("refuses the address %#", (address, text) => {
  expect(() => new ScriptedTeam().on("ben").get(address)).toThrow(text);
});
