/** The rules of weaver.md §7. */
import { concatBytes, sha256, utf8 } from "@lattice/model";
import { weaver } from "@lattice/proto";
import { describe, expect, it } from "vitest";
import { inviteIdOf, keyOf, nameOf, signerOf, SystemScript } from "../../../test/harness/system-script.ts";
import {
  foldSystemOp,
  hasSkippedOps,
  needsRefold,
  refold,
  Role,
  signNotice,
  SystemState,
  verifyNotice,
  VoidReason,
} from "../src/index.ts";
import { outcomeOf } from "./outcome.ts";

const ADMINS = "b: ann admit bob admin; c: ann admit cy admin;";

describe("in a root with the admins Bob and, later, Cy", () => {
  // prettier-ignore
  it.each([
    ["a removed admin keeps only the ops within the cut",
      "bob admit dan writer; bob write; ann revoke bob none; bob admit eve writer → cut; bob name-store x → cut; bob write → cut; bob name-device x → cut",
      "cy:admin dan:writer"],
    ["a date does not bring an op into the cut",
      "r: ann revoke bob none; bob admit eve writer before=r → cut; bob write before=r → cut", "cy:admin"],
    ["a cut admission takes all that follows from it",
      "bob admit dan admin → cut; dan admit eve writer → cut; eve write → cut; dan revoke cy none → cut; ann revoke bob none keeps=nothing", "cy:admin"],
    ["a lowered admin still writes",
      "ann revoke bob writer; bob write; bob name-device x; bob name-store x → cut; bob invite i reader → cut", "bob:writer cy:admin"],
    ["each role ends on its own",
      "ann revoke bob writer; bob write; ann revoke bob reader; bob write → cut; bob name-device x", "bob:reader cy:admin"],
    ["an op must lie within every cut",
      "ann admit dan writer; w: dan write; dan write → cut; ann revoke dan none; bob revoke dan none keeps=w", "bob:admin cy:admin"],
    ["the earlier admin wins a duel",
      "cy revoke bob none → cut; bob revoke cy none keeps=nothing", "bob:admin"],
    ["nobody revokes a higher rank",
      "cy revoke bob none → outranked; bob revoke ann admin → outranked", "bob:admin cy:admin"],
    ["a higher role outranks an earlier grant",
      "ann admit dan owner; dan revoke bob none; dan revoke ann none → outranked", "cy:admin dan:owner"],
    ["a revocation ends the grants below its author, even if another outranks it",
      "ann admit cy owner; bob revoke cy none → outranked; cy step-down admin", "bob:admin cy:admin"],
    ["only admins revoke, and only after their admission",
      "ann admit dan writer; ann admit eve reader; dan revoke eve none → revokeByNonAdmin; bob revoke eve none before=b → revokeByNonAdmin",
      "bob:admin cy:admin dan:writer eve:reader"],
    ["an admission is void before that of its author, or above its role",
      "ann revoke cy none; bob admit dan writer before=b → admitByNonAdmin; bob admit eve owner → admitAboveOwnRole", "bob:admin"],
    ["a promotion covers no earlier op",
      "ann revoke cy none; ann admit dan writer; dan admit eve writer → admitByNonAdmin; ann admit dan admin", "bob:admin dan:admin"],
    ["a lower grant takes nothing away", "ann revoke cy none; ann admit bob reader; bob name-store x", "bob:admin"],
    ["a lowered admin admits nobody", "ann revoke bob writer; bob admit eve reader → cut", "bob:writer cy:admin"],
    ["a malformed revocation has no effect",
      `bob revoke bob none → misplaced; bob revoke cy owner → misplaced; bob revoke cy none nonce=short → misplaced
       bob revoke cy none keeps=unknown → misplaced; bob step-down owner → misplaced; r: bob step-down none nonce=short → misplaced; bob cut cy r → misplaced`,
      "bob:admin cy:admin"],
    ["a cut keeps up to 32 branches",
      `w: cy write; bob revoke cy none keeps=${"w,".repeat(32)}w → misplaced; bob revoke cy writer keeps=${"w,".repeat(31)}w`, "bob:admin cy:writer"],
    ["an admission that has not seen a revocation does not lift it",
      "ann revoke cy none; bob admit cy writer; cy write → cut", "bob:admin"],
    ["a return restores no write from the time between",
      "r: ann revoke cy none; cy write → cut; bob admit cy writer after=r; cy write", "bob:admin cy:writer"],
    ["a return must name every revocation",
      "r: ann revoke cy none; s: bob revoke cy none; ann admit cy admin after=r; ann admit cy reader after=r,s", "bob:admin cy:reader"],
    ["a return has the rank of its new grant",
      "r: ann revoke bob none; ann admit bob admin after=r; bob revoke cy none → outranked; cy revoke bob none → outranked", "cy:admin"],
    ["a write counts even if it is dated before the admission",
      "ann mark active; g: ann admit dan writer; dan write before=g; h: ann admit eve reader; eve write before=h → cut", "bob:admin cy:admin dan:writer eve:reader"],
    ["a step down ends the role from then on",
      "bob name-store x; bob step-down writer; bob name-store y → cut; bob write; bob step-down none; bob write → cut", "cy:admin"],
    ["a removed member cannot erase its past with a step down",
      "w: bob write; ann revoke bob none; bob step-down none before=w", "cy:admin"],
    ["a revocation does not wait for the day that an owner steps down",
      "ann admit dan owner; cy revoke dan none → outranked; dan step-down writer", "bob:admin cy:admin dan:writer"],
    ["a revocation meets the rank that those it has seen have left",
      "ann admit dan owner; s: dan step-down writer; cy revoke dan none after=s; t: bob step-down admin; cy revoke bob none after=t → outranked", "bob:admin cy:admin"],
    ["the last owner cannot step down", "ann step-down admin → lastOwner; ann name-store x", "bob:admin cy:admin"],
    ["the owner that steps down last stays",
      "ann admit dan owner; ann admit eve owner; dan step-down none; eve step-down none; ann step-down writer → lastOwner; ann step-down none → lastOwner", "bob:admin cy:admin"],
    ["a removed owner does not stay in place of the last one",
      "ann admit dan owner; ann revoke dan none; ann step-down none → lastOwner; dan step-down admin", "bob:admin cy:admin"],
    ["a reader leaves with a notice that it has signed",
      "ann admit dan reader; ann admit eve reader; bob notice dan; bob notice eve signer=bob → misplaced", "bob:admin cy:admin eve:reader"],
    ["a notice cuts no write", "ann admit dan writer; bob notice dan; dan write", "bob:admin cy:admin"],
    ["admins archive, only owners destroy, and that is final",
      `ann admit dan writer; dan mark archived → statusByNonAdmin; bob mark archived; bob mark active; bob mark destroyed → destroyByNonOwner
       ann mark destroyed; ann mark active → destroyed`, "bob:admin cy:admin dan:writer"],
    ["a writer redeems an invite, which makes a reader",
      "ann admit dan writer; bob invite i writer; dan redeem eve invite=i; bob uninvite i → uninviteUsed; eve name-device x", "bob:admin cy:admin dan:writer eve:reader"],
    ["a redemption needs the proof of its own member, and an earlier invite up to writer that has a key",
      `i: bob invite i writer; bob invite j admin; bob invite k writer key=no; bob redeem eve invite=i signer=fay → unproven; bob redeem eve invite=i before=i → unproven
       bob redeem eve invite=j → unproven; bob redeem eve invite=k → unproven; bob redeem eve invite=none → unproven; bob uninvite i`, "bob:admin cy:admin"],
    ["of two invites with one secret, that of the senior admin decides on a redemption",
      "bob invite i reader; bob redeem eve invite=i → unproven; ann invite i reader → inviteExists", "bob:admin cy:admin"],
    ["readers and removed writers redeem nothing",
      "ann admit dan reader; bob invite i reader; dan redeem eve invite=i → unproven; ann revoke cy none; cy redeem eve invite=i → cut", "bob:admin dan:reader"],
    ["a cut invite cannot be redeemed",
      "ann revoke cy none; cy invite i reader → cut; bob redeem eve invite=i → unproven", "bob:admin"],
    ["the first invite with a secret decides",
      "i: bob invite i reader; bob redeem eve invite=i; bob invite i reader → inviteExists", "bob:admin cy:admin eve:reader"],
  ])("%s", (_, steps, others) => {
    expect(outcomeOf(new SystemScript().play(ADMINS + steps))).toBe(`ann:owner ${others}`);
  });

  it("an owner steps down if another stays, and the later of two stays", () => {
    const script = new SystemScript().play("ann admit bob owner; ann step-down writer");
    expect(outcomeOf(script)).toBe("ann:writer bob:owner");
    expect(outcomeOf(script.play("bob step-down none → lastOwner"))).toBe("ann:writer bob:owner");
  });
});

describe("in a child of that root", () => {
  // prettier-ignore
  it.each([
    ["writes count until an admin has written the cut", "r: ann revoke cy none", "cy write; cy name-store x"],
    ["a cut draws the line", "r: ann revoke cy none", "cy write; cy name-store x; bob cut cy r; cy write → cut; cy name-store y → cut"],
    ["cuts of one revocation add up", "r: ann revoke cy none", "w: cy write; cy write; bob cut cy r; ann cut cy r keeps=w; cy write → cut"],
    ["only admins cut, and nobody cuts for itself", "ann admit dan writer; ann revoke dan reader; r: ann revoke cy writer",
      "dan cut cy r → revokeByNonAdmin; eve cut cy r → revokeByNonAdmin; cy cut cy r → misplaced; bob cut cy r keeps=unknown → misplaced; cy name-store x"],
    ["present admins cut before former ones", "ann admit dan writer; d: ann revoke dan none; r: ann revoke bob none",
      "bob cut dan d → cut; cy cut bob r keeps=nothing; dan write"],
    ["former admins cut by rank", "r: ann revoke bob none; s: ann revoke cy none", "cy cut bob r → cut; bob cut cy s keeps=nothing; bob write"],
    ["former admins cut by their best grant", "ann admit cy owner; r: ann revoke bob none; s: ann revoke cy none",
      "bob cut cy s → cut; cy cut bob r keeps=nothing; cy write"],
    ["an admin whose admission is cut has no say", "bob admit dan admin; r: ann revoke bob none keeps=nothing", "ann cut bob r; dan cut bob r → cut"],
    ["a step down needs no cut", "cy step-down reader", "cy write → cut; cy name-store x → cut"],
    ["nobody changes members or a status", "", "bob revoke cy none → misplaced; bob mark archived → misplaced; bob raise 3; cy write"],
    ["only devices have a role", "ann raise 3; ann admit token admin person=token kind=invite", "token write → cut; token name-store x → cut"],
  ])("%s", (_, inRoot, steps) => {
    const child = new SystemScript({ root: new SystemScript().play(ADMINS + inRoot) }).play(steps);
    expect([outcomeOf(child), child.system.hasPeople()]).toEqual(["", false]);
  });

  function childWithCuts() {
    const root = new SystemScript().play(
      `${ADMINS} ann admit dan writer; r: ann revoke dan none; s: ann revoke bob none`,
    );
    return new SystemScript({ root }).play(
      "v: dan write; w: dan write; first: bob cut dan r keeps=v; n: bob name-store x",
    );
  }

  it("a revocation has the tips and authors of all its cuts, and the id of the first that is judged", () => {
    const child = childWithCuts().play("second: ann cut dan r keeps=v,w");
    const revocation = child.revocationOf("r");
    const tips = [child.idOf("v"), child.idOf("w")];
    const id = child.idOf("second");
    const by = keyOf("ann");
    expect(child.system.cutOf(revocation)).toMatchObject({ tips, id });
    expect(child.system.cutOf(revocation)!.by.map(nameOf).sort()).toEqual(["ann", "bob"]);
    expect(child.system.firstCuts()).toEqual([{ revocation, tips, id, by }]);
    const short = child.add("ann", {
      schema: 1,
      op: { oneofKind: "cut", cut: { revocation: utf8("x"), tips: [] } },
    });
    expect(child.system.voidReason(short.id)).toBe(VoidReason.misplaced);
  });

  it("the verdicts on covered ops are final, and covered tips are dropped", () => {
    const child = childWithCuts().play("void: dan cut bob s → revokeByNonAdmin; void2: dan name-store y");
    const covered = child.steps.map(({ id }) => id.join());
    const isCovered = (id: Uint8Array) => covered.includes(id.join());
    const uncovered = (_: unknown, parents: readonly Uint8Array[]) => parents.filter((id) => !isCovered(id));
    Object.assign(child.context.ancestry, { isCovered, uncovered });
    child.play("ann cut bob s keeps=nothing; x: dan write; cy cut dan r keeps=w,x");
    const { system } = child;
    expect([system.name(), system.voidReason(child.idOf("first")), system.firstCuts().length]).toEqual([
      "x",
      "",
      2,
    ]);
    expect(system.cutOf(child.revocationOf("r"))).toMatchObject({
      tips: [child.idOf("x")],
      id: child.idOf("first"),
    });
    expect(system.cutOf(child.revocationOf("s"))!.by.map(nameOf)).toEqual(["ann"]);
  });

  it("a refold takes back a cut whose author has lost its role in the root", () => {
    const root = new SystemScript().play("ann admit bob admin; bob admit cy admin; r: ann revoke dan none");
    const child = new SystemScript({ root }).play("cy cut dan r");
    root.play("ann revoke bob none keeps=nothing");
    refold(child.tables, child.context);
    expect(new SystemState(child.tables).cutOf(root.revocationOf("r"))).toBeUndefined();
  });
});

describe("the system table", () => {
  const script = () =>
    new SystemScript()
      .play(`${ADMINS} e: cy admit eve writer; g: ann admit dan reader; up: ann admit dan writer
      low: ann revoke bob writer; r: ann revoke cy none keeps=nothing; s: cy step-down writer
      ann admit dan reader; m: ann mark archived`);

  it("says who has last changed each role", () => {
    const root = script();
    const changes = ["dan", "bob", "cy", "eve", "fay"].map((name) => root.system.lastChangeOf(keyOf(name)));
    const change = (label: string, by: string, kind: string) => ({
      id: root.idOf(label),
      by: keyOf(by),
      kind,
    });
    expect(changes).toEqual([
      change("up", "ann", "grant"),
      change("low", "ann", "revocation"),
      change("r", "ann", "revocation"),
      change("e", "cy", "cut"),
      undefined,
    ]);
  });

  it("remembers former members, their revocations, and the status", () => {
    const root = script();
    const { system } = root;
    const cy = keyOf("cy");
    const dan = keyOf("dan");
    const fay = keyOf("fay");
    expect(
      system
        .formerMembers()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["cy", "eve"]);
    expect(
      [cy, dan, fay].map((key) => [
        system.isFormerMember(key),
        system.highestRole(key),
        system.admissionOf(key),
      ]),
    ).toEqual([
      [true, Role.ADMIN, root.idOf("c")],
      [false, Role.WRITER, root.idOf("g")],
      [false, Role.UNSPECIFIED, undefined],
    ]);
    const names = ["r", "s"].map((label) => root.revocationOf(label)).sort((a, b) => Buffer.compare(a, b));
    expect([cy, dan, fay].map((key) => system.revocationsOf(key))).toEqual([
      concatBytes(...names),
      undefined,
      undefined,
    ]);
    expect(system.statusOf(root.genesisHash)).toEqual({
      status: weaver.Status.ARCHIVED,
      id: root.idOf("m"),
      by: keyOf("ann"),
    });
    expect(system.standingOf(cy)!.terms[0]!.revocations.map(({ id }) => id)).toEqual([
      root.idOf("r"),
      root.idOf("s"),
    ]);
    expect([system.memberCount(), system.roleAt(fay, root.idOf("m"))]).toEqual([5, Role.UNSPECIFIED]);
  });

  it("has only the rows of release 0.1 until an op needs more", () => {
    const root = new SystemScript().play("b: ann admit bob admin; ann raise 1; bob raise 3 before=b");
    const kinds = () =>
      new Set(
        Array.from(root.tables.table("system").range(), ([key]) => Buffer.from(key).toString().split("/")[0]),
      );
    expect([...kinds(), root.system.hasLevelOps(), root.system.levelNow()]).toEqual([
      "member",
      "schema",
      false,
      1,
    ]);
    root.play("ann revoke bob none; ann invite i reader; ann name-store x");
    expect([...kinds()]).toEqual(["invite", "level-ops", "member", "name", "schema", "standing"]);
  });

  it("names the first user of an invite, and finds the op that counts", () => {
    const root = new SystemScript()
      .play(`ann admit bob writer; bob invite i writer; ann invite other reader; i: ann invite i writer
      bob redeem spy invite=i signer=cy;       bob redeem cy invite=i name=${"x".repeat(257)}; bob redeem dan invite=i; bob redeem bob invite=i; ann admit eve reader invite=unknown`);
    const { system } = root;
    const inviter = keyOf("ann");
    const usedBy = keyOf("cy");
    expect(system.invite(inviteIdOf("i"))).toEqual({
      role: Role.WRITER,
      expiresMs: 5n,
      inviter,
      usedBy,
      users: [],
      revoked: false,
    });
    expect(["cy", "dan"].map((name) => system.memberName(keyOf(name)))).toEqual(["", "dan"]);
    expect([system.inviteOp(inviteIdOf("i"))?.id, system.inviteOp(inviteIdOf("j"))]).toEqual([
      root.idOf("i"),
      undefined,
    ]);
    root.play("ann uninvite other");
    expect(system.invites().filter(({ revoked }) => revoked)).toMatchObject([
      { secretHash: inviteIdOf("other") },
    ]);
    expect(["bob", "spy"].map((name) => system.highestRole(keyOf(name)))).toEqual([
      Role.WRITER,
      Role.UNSPECIFIED,
    ]);
  });

  it("is folded again only for a late op, or one that can change what is cut", () => {
    const { steps } = new SystemScript().play(
      "ann admit bob admin; ann name-store x; ann revoke bob none; ann admit cy admin; ann name-store y",
    );
    const { tables, context } = new SystemScript();
    const ancestry = { ...context.ancestry, cites: () => true };
    expect(steps.map((step) => foldSystemOp(tables, step, { ancestry }).refolded)).toEqual([
      false,
      false,
      true,
      true,
      false,
    ]);
    expect(needsRefold(tables, steps[1]!)).toBe(true);
  });

  it("raises the schema and the level separately", () => {
    const root = new SystemScript().play("ann raise 0; ann raise 1; ann mark archived");
    expect([root.system.schemaNow(), root.system.levelNow(), root.system.hasLevelOps()]).toEqual([
      1,
      1,
      true,
    ]);
    root.add("ann", { schema: 1, op: { oneofKind: "setSchema", setSchema: { schema: 2 } } });
    expect([root.system.schemaNow(), root.system.levelNow()]).toEqual([2, 1]);
  });

  it("refuses a status that is malformed", () => {
    const root = new SystemScript();
    for (const setStatus of [
      { genesisHash: utf8("x"), status: 1 },
      { genesisHash: root.genesisHash, status: 9 },
    ]) {
      const { id } = root.add("ann", { schema: 1, op: { oneofKind: "setStatus", setStatus } });
      expect(root.system.voidReason(id)).toBe(VoidReason.misplaced);
    }
  });

  it("notices a revocation that release 0.1 has skipped", () => {
    const root = new SystemScript().play("r: ann revoke bob none");
    root.add("ann", { schema: 1, op: { oneofKind: undefined } });
    expect(hasSkippedOps(root.tables)).toBe(false);
    const skipped = { ...root.system.op(root.idOf("r"))!, void: VoidReason.unknownOp };
    root.tables.table("system-ops").put(root.idOf("r"), weaver.OpRow.toBinary(skipped));
    expect(hasSkippedOps(root.tables)).toBe(true);
  });
});

it("a notice is valid only for leaving, in its own store", () => {
  const store = sha256(utf8("store"));
  const signer = signerOf("dan");
  const nonce = new Uint8Array(16);
  const notice = signNotice(signer, store, nonce);
  const signed = concatBytes(utf8("lattice/leave/1"), sha256(concatBytes(store, nonce)));
  expect([verifyNotice(notice, store), notice.signature]).toEqual([true, signer.sign(signed)]);
  const wrong = [
    { role: Role.READER },
    { signature: utf8("x") },
    { member: utf8("x") },
    signNotice(signer, store, utf8("x")),
  ];
  expect(wrong.filter((change) => verifyNotice({ ...notice, ...change }, store))).toEqual([]);
  expect(verifyNotice(notice, sha256(store))).toBe(false);
});

describe("a cut in a root", () => {
  const REMOVAL = "ann admit dan writer; a: dan write; b: dan write; r: ann revoke dan none keeps=nothing;";
  const cutAll = (script: string): string => script.replaceAll("dan write;", "dan write → cut;");

  // prettier-ignore
  it.each([
    ["keeps more writes from level 4 on", `${REMOVAL} ann raise 4; cy cut dan r keeps=b; dan write → cut`],
    ["adds up with other cuts", `${REMOVAL} ann raise 4; bob cut dan r keeps=b; cy cut dan r keeps=a`],
    ["has no effect at level 3, or before the raise", `${cutAll(REMOVAL)} ann raise 3; ann cut dan r keeps=b → misplaced; ann raise 4`],
    ["needs an admin", `${cutAll(REMOVAL)} ann raise 4; ann revoke cy writer; cy cut dan r keeps=b → cut`],
    ["names only parents", `${cutAll(REMOVAL)} ann raise 4; ann cut dan r keeps=unknown → misplaced`],
    ["keeps a write only if all revocations do", `${cutAll(REMOVAL)} bob revoke dan none keeps=nothing; ann raise 4; ann cut dan r keeps=b`],
    ["brings back no system op", "cy admit eve admin → cut; cy name-store x → cut; w: cy write; r: ann revoke cy none keeps=nothing; ann raise 4; ann cut cy r keeps=w"],
    ["cannot be written by its own member", "w: cy write → cut; r: ann revoke cy none keeps=nothing; ann admit cy admin after=r; ann raise 4; cy cut cy r keeps=w → misplaced"],
  ])("%s", (_title, steps) => {
    expect(outcomeOf(new SystemScript().play(ADMINS + steps))).toContain("bob:admin");
  });
});
