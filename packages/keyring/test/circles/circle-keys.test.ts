/** The rules of circles.md §3 and §4: which key a circle writes with, who gets it, and where a value opens. */
import { concatBytes, toHex } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { keyOf, nameOf, seedOf } from "../../../../test/harness/system-script.ts";
import { keyIdIn, recipientOf } from "../../src/index.ts";
import { BOARD, listOf, PLACE, ScriptedTeam, type Value } from "./scripted-team.ts";

const chat = listOf("ben", "cara");
const keyIdOf = ({ sealed }: Value): string => toHex(keyIdIn(sealed)!);

describe("a value", () => {
  it("opens for the circle's people only", async () => {
    const team = new ScriptedTeam();
    const value = await team.seal("ben", chat);
    expect(["ann", "ben", "cara", "eve"].filter((name) => team.opens(name, value))).toEqual(["ben", "cara"]);
  });

  it("opens only at its place, in its circle, and from its author", async () => {
    const team = new ScriptedTeam();
    const { sealed } = await team.seal("ben", chat);
    const open = ({ address = chat, author = "ben", ...place }) =>
      team
        .on("cara")
        .get(address)
        .open(sealed, { ...PLACE, ...place }, keyOf(author));
    const others = [
      { table: "x" },
      { id: "2" },
      { field: "x" },
      { author: "cara" },
      { address: listOf("ben", "cara", "eve") },
    ];
    expect(open({})).toBeDefined();
    expect(others.map(open)).toEqual(others.map(() => undefined));
  });
});

describe("the key", () => {
  it("stays when other people come and go, or add devices", async () => {
    const team = new ScriptedTeam();
    const first = await team.seal("ben", chat);
    team.play(
      "ann admit dan admin; eve admit pad writer person=eve; dan revoke eve none; ann admit tab owner person=ann",
    );
    expect(await team.on("ben").passKeysOn()).toBe(0);
    expect(keyIdOf(await team.seal("cara", chat))).toBe(keyIdOf(first));
  });

  it.each([
    ["a removal from the team", "ann revoke cara none"],
    ["a device that has come and gone", "cara admit pad writer person=cara; cara revoke pad none"],
  ])("changes with the next write after %s", async (_, steps) => {
    const team = new ScriptedTeam();
    const first = await team.seal("ben", chat);
    team.play(steps);
    expect(await team.on("ben").passKeysOn()).toBe(0);
    expect(keyIdOf(await team.seal("ben", chat))).not.toBe(keyIdOf(first));
  });

  it("changes after a person has come and gone", async () => {
    const team = new ScriptedTeam();
    await team.choose("ann", "+ben");
    const first = await team.seal("ben", BOARD);
    await team.choose("ann", "+eve");
    await team.choose("ann", "-eve");
    expect(keyIdOf(await team.seal("ben", BOARD))).not.toBe(keyIdOf(first));
  });

  it.each([
    ["is removed", "ann revoke eve none"],
    ["loses a device", "ann revoke pad none"],
    ["leaves", "eve step-down none"],
    ["is no longer an admin", "ann revoke dan writer"],
  ])(
    "of a named circle changes if an outsider %s, because an addition may be on its way",
    async (_, steps) => {
      const team = new ScriptedTeam("ann admit dan admin; eve admit pad writer person=eve");
      await team.choose("ann", "+ben");
      const first = await team.seal("ben", BOARD);
      team.play(steps);
      expect(await team.on("ben").passKeysOn()).toBe(0);
      expect(keyIdOf(await team.seal("ben", BOARD))).not.toBe(keyIdOf(first));
    },
  );

  it("of a named circle stays when others join, add devices or end an invite", async () => {
    const team = new ScriptedTeam();
    await team.choose("ann", "+ben");
    const first = await team.seal("ben", BOARD);
    team.play("ann admit dan admin; eve admit pad writer person=eve");
    team.play("ann admit used writer person=used kind=invite; used step-down none");
    team.play("ann admit unused writer person=unused kind=invite; ann revoke unused none");
    expect(keyIdOf(await team.seal("ben", BOARD))).toBe(keyIdOf(first));
  });

  it("changes when a removal is undone and then holds again, although no op names the removed person", async () => {
    const team = new ScriptedTeam("ann admit thief admin; ann admit dan admin; dan revoke cara none");
    const first = await team.seal("ben", chat);
    team.play("thief revoke dan none keeps=nothing");
    await team.on("ben").passKeysOn();
    expect(team.opens("cara", first)).toBe(true);
    team.play("ann revoke thief none keeps=nothing");
    expect(team.peopleOf(chat)).toEqual(["ben"]);
    expect(keyIdOf(await team.seal("ben", chat))).not.toBe(keyIdOf(first));
  });

  it("changes when an owner's leaving is void for a while, because they were the last", async () => {
    const team = new ScriptedTeam("ann admit dan owner; ann write; w: ann write; ann write");
    team.play("s: ann step-down none");
    const list = listOf("ann", "ben");
    const first = await team.seal("ben", list);
    team.play("dan step-down none before=w");
    await team.on("ben").passKeysOn();
    expect(team.opens("ann", first)).toBe(true);
    team.play("ann admit heir owner before=s");
    expect(team.peopleOf(list)).toEqual(["ben"]);
    expect(keyIdOf(await team.seal("ben", list))).not.toBe(keyIdOf(first));
  });

  it.each([
    ["from somebody who has left the circle", "cara", (wraps: Uint8Array) => wraps],
    ["with a further wrap", "ben", (wraps: Uint8Array) => concatBytes(wraps, new Uint8Array(88))],
    ["with a wrong wrap", "ben", (wraps: Uint8Array) => wraps.with(87, wraps[87]! ^ 1)],
  ])("is not one %s", async (_, author, change) => {
    const team = new ScriptedTeam();
    for (const each of ["+ann", "+ben", "+cara", "-cara"] as const) await team.choose("ann", each);
    await team.seal("ben", BOARD);
    const key = team.on("ben").get(BOARD).view.offers[0]!.read();
    const copy = new ScriptedTeam();
    for (const each of ["+ann", "+ben", "+cara", "-cara"] as const) await copy.choose("ann", each);
    copy.forge(author, {
      address: BOARD,
      content: { oneofKind: "key", key: { ...key, wraps: change(key.wraps) } },
    });
    expect(copy.on("ann").get(BOARD).view.basis).toEqual(key.basis);
    for (const name of ["ann", "ben"]) expect(keyIdOf(await copy.seal(name, BOARD))).not.toBe(toHex(key.id));
  });

  it("is on disk before a value uses it", async () => {
    const team = new ScriptedTeam();
    await team.seal("ben", chat);
    team.unsaved.add(team.steps.at(-1)!.id);
    const circle = team.on("cara").get(chat);
    expect(() => circle.seal(new Uint8Array(1), PLACE)).toThrow("try again");
    await circle.whenReady();
    expect(circle.view.offers).toHaveLength(1);
    expect(circle.whenReady()).toBeUndefined();
  });

  it("of another circle is not passed on if somebody copies it", async () => {
    const team = new ScriptedTeam();
    await team.seal("ben", chat);
    const key = team.on("ben").get(chat).view.offers[0]!.read();
    team.forge("eve", { address: listOf("ben", "eve"), content: { oneofKind: "key", key } });
    expect(await team.on("ben").passKeysOn()).toBe(0);
  });
});

describe("a former person", () => {
  async function benHasWritten(): Promise<{ team: ScriptedTeam; old: Value }> {
    const team = new ScriptedTeam();
    await team.choose("ann", "+ben");
    return { team, old: await team.seal("ben", BOARD) };
  }

  it.each([
    ["a new phrase", "ben", "ben admit phrase writer person=ben kind=recovery"],
    [
      "the person whom their device has joined",
      "ann",
      "s: ben step-down none; ann admit ben writer person=ann after=s; ann admit phrase writer person=ann kind=recovery",
    ],
  ])("passes the only copy of a key on to %s", async (_, person, steps) => {
    const { team, old } = await benHasWritten();
    await team.choose("ann", "-ben");
    team.play(steps);
    expect(team.on("ben").sharingOps()).toBeUndefined();
    expect(await team.on("ben").passKeysOn()).toBe(1);
    expect(team.opens("ben", old)).toBe(false);

    team.play(`phrase admit pad writer person=${person}; ann revoke ben none`);
    await team.choose("ann", `+${person}`);
    team.on("pad").borrow(recipientOf(seedOf("phrase")))();
    expect(team.opens("pad", old)).toBe(true);
  });

  it("passes nothing on that the circle still has", async () => {
    const { team } = await benHasWritten();
    await team.choose("ann", "+cara");
    await team.on("ben").passKeysOn();
    await team.choose("ann", "-ben");
    team.play("ben admit pad writer person=ben");
    expect(await team.on("ben").passKeysOn()).toBe(0);
  });
});

describe("a new device", () => {
  it("writes at once, names who has the past, and opens it once one of them has been online", async () => {
    const team = new ScriptedTeam();
    const old = await team.seal("ben", chat);
    team.play("cara admit pad writer person=cara");
    const pad = team.on("pad").get(chat);
    expect(team.opens("ben", await team.seal("pad", chat))).toBe(true);
    expect([
      pad.lacksKeyOf(old.sealed),
      pad
        .holders()
        .map(({ key }) => nameOf(key))
        .sort(),
    ]).toEqual([true, ["ben", "cara"]]);
    expect(team.on("ben").sharingOps()).toBeUndefined();

    const before = pad.version();
    const counts = [];
    for (const name of ["ben", "cara", "pad"]) counts.push(await team.on(name).passKeysOn());
    expect(counts).toEqual([1, 0, 0]);
    expect([team.opens("pad", old), pad.lacksKeys(), pad.version() === before]).toEqual([true, false, false]);
    expect(team.on("ben").sharingOps()).toHaveLength(1);
  });

  it("keeps what a borrowed recovery key has opened", async () => {
    const team = new ScriptedTeam("cara admit phrase writer person=cara kind=recovery");
    const old = await team.seal("ben", chat);
    team.play("phrase admit pad writer person=cara");
    team.on("pad").borrow(recipientOf(seedOf("phrase")))();
    expect(await team.on("pad").passKeysOn()).toBe(1);
    team.restart("pad");
    expect(team.opens("pad", old)).toBe(true);
  });

  it.each([true, false])(
    "opens a late key with a recovery key only during the loan: %s",
    async (isInTime) => {
      const team = new ScriptedTeam("cara admit phrase writer person=cara kind=recovery");
      const apart = new ScriptedTeam("cara admit phrase writer person=cara kind=recovery");
      const late = await apart.seal("ben", chat);
      team.play("phrase admit pad writer person=cara");
      const giveBack = team.on("pad").borrow(recipientOf(seedOf("phrase")));
      if (!isInTime) giveBack();
      team.add("ben", apart.steps.at(-1)!.op);
      giveBack();
      expect(team.opens("pad", late)).toBe(isInTime);
    },
  );

  it("names a replaced phrase, which can still open the past", async () => {
    const team = new ScriptedTeam("cara admit phrase writer person=cara kind=recovery");
    await team.choose("ann", "+cara");
    const old = await team.seal("cara", BOARD);
    team.play("phrase admit pad writer person=cara");
    team.play("phrase admit next writer person=cara kind=recovery");
    team.play("cara step-down none");
    team.play("phrase step-down none");
    const holder = { key: keyOf("phrase"), person: keyOf("cara"), isPhrase: true, isInside: true };
    expect(team.on("pad").get(BOARD).holders()).toEqual([holder]);

    team.on("pad").borrow(recipientOf(seedOf("phrase")))();
    expect(team.opens("pad", old)).toBe(true);
    await team.choose("ann", "-cara");
    expect(team.on("ann").get(BOARD).isAbandoned()).toBe(false);
  });

  it("is told if the only holder has left the circle", async () => {
    const team = new ScriptedTeam();
    await team.choose("ann", "+ben");
    await team.seal("ben", BOARD);
    await team.choose("ann", "+cara");
    await team.choose("ann", "-ben");
    expect(await team.on("ben").passKeysOn()).toBe(0);
    const holder = { key: keyOf("ben"), person: keyOf("ben"), isPhrase: false, isInside: false };
    expect(team.on("cara").get(BOARD).holders()).toEqual([holder]);
  });
});
