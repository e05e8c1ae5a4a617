/** What the readers of the system table answer about children, schemas, names and ops, also after a change. */
import { encodeIntention, hlcFromMs, signIntention, utf8, ZERO_ID, ZERO_STORE_ID } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { CircleOp } from "@lattice/proto/circle";
import { describe, expect, it } from "vitest";
import { keyOf, signerOf, SystemScript } from "../../../test/harness/system-script.ts";
import { LEVEL_BASE, SystemState } from "../src/index.ts";

function add(script: SystemScript, op: weaver.SystemOp["op"], author = "ann") {
  return script.add(author, { schema: 1, op });
}

function addChild(script: SystemScript, alias: string, signer = "ann") {
  const { body, hash } = encodeIntention({
    storeId: ZERO_STORE_ID,
    author: keyOf("ann"),
    seq: 0,
    timestamp: hlcFromMs(script.steps.length + 1),
    storePrev: ZERO_ID,
    condition: [],
    ops: utf8("genesis"),
  });
  const childAdd = { genesisBody: body, genesisSignature: signIntention(signerOf(signer), hash), alias };
  add(script, { oneofKind: "childAdd", childAdd });
  return hash;
}

describe("the children with one name", () => {
  const named = (system: SystemState, name: string) =>
    system.childrenNamed(name).map(({ genesisHash }) => genesisHash);

  it("include one that is added later, but none with a forged genesis", () => {
    const script = new SystemScript();
    const photos = addChild(script, "photos");
    addChild(script, "notes");
    addChild(script, "photos", "eve");
    expect(named(script.system, "photos")).toEqual([photos]);
    expect(named(script.system, "videos")).toEqual([]);
    const videos = addChild(script, "videos");
    expect(named(script.system, "videos")).toEqual([videos]);
  });

  it("are searched once while nothing changes, even beside a child without a name", () => {
    const script = new SystemScript();
    for (const alias of ["photos", ""]) addChild(script, alias);
    const first = script.system.childrenNamed("photos");
    expect(script.system.childrenNamed("photos")).toBe(first);
  });

  it("include one whose encrypted name opens later", () => {
    const script = new SystemScript();
    addChild(script, "notes");
    const photos = addChild(script, "sealed");
    let opened = "";
    const openName = (name: string) => (name === "sealed" ? opened : name);
    const system = new SystemState(script.tables, () => script.version, openName);
    expect(named(system, "photos")).toEqual([]);
    opened = "photos";
    expect(named(system, "photos")).toEqual([photos]);
  });
});

it.each([
  ["a raise that accepts changes", [["ann", 2, true]], 2],
  ["a plain raise", [["ann", 2, false]], 0],
  [
    "an acceptance after its raise",
    [
      ["ann", 2, false],
      ["ann", 2, true],
    ],
    2,
  ],
  [
    "two acceptances",
    [
      ["ann", 3, true],
      ["ann", 2, true],
    ],
    3,
  ],
  ["a writer's acceptance", [["ben", 2, true]], 0],
  ["the acceptance of a level", [["ann", LEVEL_BASE + 1, true]], 0],
] as const)("the accepted schema follows from %s", (_, raises, expected) => {
  const script = new SystemScript().play("ann admit ben writer");
  for (const [author, schema, acceptsChanges] of raises)
    add(script, { oneofKind: "setSchema", setSchema: { schema, acceptsChanges } }, author);
  expect(script.system.acceptedSchema()).toBe(expected);
});

it("lists the status of each marked store", () => {
  const script = new SystemScript();
  expect(script.system.statuses()).toEqual([]);
  script.play("ann raise 4; ann mark archived");
  expect(script.system.statuses()).toMatchObject([
    { genesisHash: script.genesisHash, status: weaver.Status.ARCHIVED },
  ]);
});

it("a store without people has members, but no recovery keys", () => {
  const { system } = new SystemScript().play("ann admit ben writer");
  expect(["ben", "eve"].map((name) => system.isMember(keyOf(name)))).toEqual([true, false]);
  expect(system.servedRecoveryKeys()).toEqual([]);
});

describe("the index of ops", () => {
  it("knows each op's kind, and notices the note of a circle", () => {
    const script = new SystemScript().play("ann raise 4; ann admit ben writer");
    const admit = weaver.Admit.create({ member: keyOf("cy"), box: weaver.Box.create() });
    add(script, { oneofKind: "admit", admit });
    add(script, { oneofKind: undefined });
    expect(script.system.hasCircleNotes()).toBe(false);
    const note = CircleOp.toBinary({ sealedNote: utf8("note") });
    script.add("ann", { ...weaver.SystemOp.fromBinary(note), schema: 1 });
    expect(script.system.hasCircleNotes()).toBe(true);
    expect(
      script.system.opIndex.all().map(({ kind, hasBox, awaitsOwner }) => [kind, hasBox, awaitsOwner]),
    ).toEqual([
      ["setSchema", false, false],
      ["admit", false, false],
      ["admit", true, false],
      ["unknown", false, false],
      ["circleNote", false, false],
    ]);
    expect([...script.system.opIds()]).toEqual(script.steps.map(({ id }) => id));
  });

  it.each(["ann admit eve writer", "ann revoke eve none", "ann notice eve", "ann redeem eve invite=old"])(
    "finds the key that %j names",
    (step) => {
      const script = new SystemScript().play("ann raise 4");
      expect(script.system.opIndex.mentions(keyOf("eve"))).toBe(false);
      expect(script.play(step).system.opIndex.mentions(keyOf("eve"))).toBe(true);
    },
  );
});

describe("a member whose first admission is cut, and who is admitted again, shows", () => {
  it.each([
    ["its last name", "ben name-device old; ben name-device phone; cy name-device other", "phone"],
    [
      "the name of its person rather than that of a device",
      "ben name-person Ben; ben name-device phone",
      "Ben",
    ],
    ["no name if it has given none", "cy name-person Cy", ""],
  ])("%s", (_, naming, expected) => {
    const { system } = new SystemScript().play(`
      ann raise 4; ann admit cy writer; ann admit dan admin
      dan admit ben writer name=; ${naming}
      ann revoke dan none keeps=nothing
      ann admit ben writer name=`);
    expect(system.personName(keyOf("ben"))).toBe(expected);
  });
});
