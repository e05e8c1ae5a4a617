/** The rules of people.md. */
import { concatBytes, sha256, signerFromSeed, toHex, utf8 } from "@lattice/model";
import { describe, expect, it } from "vitest";
import { inviteIdOf, keyOf, nameOf, signerOf, SystemScript } from "../../../test/harness/system-script.ts";
import {
  DEVICES_MAX,
  inviteId,
  inviteKey,
  KeyKind,
  mayBeWitnessed,
  Newcomers,
  proveInvite,
  Role,
  signConsent,
  verifyConsent,
  verifyInviteProof,
} from "../src/index.ts";
import { outcomeOf } from "./outcome.ts";

const BEN = "l: ann raise 3; ann admit ben writer;";
const PHONE = "ben admit phone writer person=ben;";
const TOKEN = "ann admit token writer person=token kind=invite;";
const CY = `${TOKEN} token admit key writer person=token kind=recovery; token admit cy writer person=token; token step-down none;`;

const play = (steps: string) => new SystemScript().play(BEN + steps);
const namesOf = (keys: readonly Uint8Array[]): string => keys.map(nameOf).join(" ");

describe("in a root with people and the writer Ben", () => {
  // prettier-ignore
  it.each([
    ["any key admits to its own person, up to its own role",
      `${PHONE} phone admit pad reader person=ben; pad admit watch reader person=ben; pad admit tv writer person=ben → admitByNonAdmin`,
      "ben:writer pad:reader@ben phone:writer@ben watch:reader@ben"],
    ["a key must consent", "ben admit cy writer → admitByNonAdmin; ben admit cy writer person=ben signer=ben → admitByNonAdmin", "ben:writer"],
    ["a writer admits to no other person",
      "ben admit cy writer person=cy → admitByNonAdmin; ben admit cy writer person=ann → admitByNonAdmin", "ben:writer"],
    ["a consent means nothing before the first raise",
      "ann admit cy writer person=ann before=l; ann raise 3 → schemaNotHigher; ann admit dan writer person=ann", "ben:writer cy:writer dan:writer@ann"],
    ["a revocation by a writer means nothing before it either", `${PHONE} ben revoke phone none before=l → revokeByNonAdmin`, "ben:writer phone:writer@ben"],
    ["a lower grant does not lower what a key may give", `ann admit ben reader; ${PHONE}`, "ben:writer phone:writer@ben"],
    ["a lowered admin founds no person", "ann admit ben admin; ann revoke ben writer; ben admit cy writer person=cy → cut", "ben:writer"],
    ["an admin cannot slip a key into another person", "ann admit spy writer person=ben", "ben:writer spy:writer"],
    ["an admin founds a person, and promotes its keys", `${CY} ann admit cy admin person=token`, "ben:writer cy:admin@token"],
    ["a grant has the role that its author has left",
      "ann revoke ben reader; ben admit phone writer person=ben", "ben:reader phone:reader@ben"],
    ["a removed key admits and names nothing",
      "ann revoke ben none; ben admit phone writer person=ben → cut; ben name-person x → cut; ben revoke phone none → cut; spy name-person x → cut", ""],
    ["an older key revokes a younger one",
      `${PHONE} phone write; ben revoke phone none; phone write → cut; phone admit pad writer person=ben → cut`, "ben:writer"],
    ["a younger key cannot strike back", `${PHONE} phone revoke ben none → outranked`, "ben:writer phone:writer@ben"],
    ["a writer revokes no other person", `${CY} ben revoke cy none → revokeByNonAdmin`, "ben:writer cy:writer@token"],
    ["an older key ends only the roles up to its own",
      `${PHONE} ann admit phone admin person=ben; ben revoke phone none; phone name-store x`, "ben:writer phone:admin@ben"],
    ["a promotion does not bring back a removed device",
      `${PHONE} ben revoke phone none; ann admit ben admin; ann admit phone admin person=ben`, "ben:admin"],
    ["an older key that is promoted later does not end the higher role",
      `${PHONE} ann admit phone admin person=ben; ann admit ben admin; ben revoke phone none`, "ben:admin phone:admin@ben"],
    ["a reader removes its own device",
      "ann admit cy reader; cy admit phone reader person=cy; cy revoke phone none", "ben:writer cy:reader"],
    ["only admins lift a revocation",
      `${PHONE} r: ben revoke phone none; ben admit phone writer person=ben after=r; ann admit phone reader person=ben after=r`, "ben:writer phone:reader@ben"],
    ["a second revocation with the same name has no effect",
      `${PHONE} ben admit pad writer person=ben; ben revoke phone none nonce=n; ben revoke pad none nonce=n → revokeByNonAdmin`, "ben:writer pad:writer@ben"],
    ["a removal within one person leaves a grant in another",
      `${PHONE} ann admit cy reader; cy admit phone reader person=cy; ben revoke phone none`, "ben:writer cy:reader phone:reader@cy"],
    ["an invite enrols a recovery key and a device", CY, "ben:writer cy:writer@token"],
    ["an invite admits no invite and no stranger, and revokes nobody",
      `ann admit token admin person=token kind=invite; token admit cy writer person=token; token admit token2 writer person=token kind=invite → cut
       token admit dan writer person=dan → cut; token revoke cy none → misplaced`, "ben:writer cy:writer@token"],
    ["a closing keeps one use",
      `${TOKEN} u: token admit cy writer person=token; token step-down none; ann revoke token none; token admit spy writer person=token before=u → cut`, "ben:writer cy:writer@token"],
    ["a recovery key shows as a device unless the first key has admitted it",
      `${PHONE} ben admit key writer person=ben kind=recovery; phone admit spy writer person=ben kind=recovery`, "ben:writer phone:writer@ben spy:writer@ben"],
    ["a recovery key shows as a device if its person has none", `${TOKEN} token admit spy writer person=token kind=recovery`, "ben:writer spy:writer@token"],
    ["a device cannot step down and stay as another kind of key",
      `${PHONE} s: phone step-down none; ann admit phone writer person=phone kind=invite after=s`, "ben:writer phone:writer"],
    ["a removed device can return as another kind of key",
      `${PHONE} r: ben revoke phone none; ann admit phone writer person=phone kind=invite after=r`, "ben:writer"],
    ["a key cannot hide behind a better grant as an invite",
      `${PHONE} ann admit phone admin person=phone kind=invite`, "ben:writer phone:admin@ben"],
  ])("%s", (_, steps, others) => {
    expect(outcomeOf(play(steps))).toBe(`ann:owner ${others}`.trim());
  });

  it("the rules hold only after a raise by somebody who was ever an admin", () => {
    const steps =
      "ann admit ben writer; ann raise 2; ben raise 3 → schemaByNonAdmin; ben admit phone writer person=ben → admitByNonAdmin";
    const script = new SystemScript().play(
      `${steps}; ann admit cy admin; ann revoke cy none; ben name-person Ben`,
    );
    expect([outcomeOf(script), script.system.deviceName(keyOf("ben"))]).toEqual([
      "ann:owner ben:writer",
      "Ben",
    ]);
    expect(outcomeOf(script.play("cy raise 3 → cut; ben admit pad writer person=ben"))).toBe(
      "ann:owner ben:writer pad:writer@ben",
    );
  });

  it("a raise counts once an earlier promotion of its author arrives", () => {
    const steps = "ann admit ben writer; r: ben raise 3; ann admit ben admin before=r";
    const script = new SystemScript().play(steps);
    expect([script.system.hasPeople(), outcomeOf(script)]).toEqual([true, "ann:owner ben:admin"]);
  });

  it("a recovery key that has signed the genesis is no member, and outranks all devices", () => {
    const script = new SystemScript({ kind: "recovery" }).play("ann raise 3");
    expect(outcomeOf(script)).toBe("");
    script.play(
      "ann admit laptop owner person=ann; ann admit phone owner person=ann; ann revoke laptop none",
    );
    expect([outcomeOf(script), namesOf(script.system.recoveryKeys())]).toEqual(["phone:owner@ann", "ann"]);
  });

  it("a person has all keys that it ever had, but only present devices", () => {
    const { system } =
      play(`${PHONE} ${CY} ben admit box writer person=ben kind=recovery; ben admit token2 writer person=ben kind=invite
      ben admit pad writer person=ben; ben revoke pad none; ben admit tv writer person=ben; r: ben revoke tv none; ann admit tv reader after=r
      ann admit old writer person=ann kind=recovery; ann revoke old none; pad admit cutKey writer person=ben kind=invite`);
    const describe = (name: string) => {
      const key = keyOf(name);
      const recovery = system.recoveryKeyOf(key);
      return [
        namesOf(system.keysOf(key)),
        namesOf(system.devicesOf(key)),
        recovery && nameOf(recovery),
        system.kindOf(key),
      ];
    };
    expect(["phone", "token2", "key", "ann", "cutKey", "stranger"].map(describe)).toEqual([
      ["ben phone box token2 pad", "ben phone", "box", KeyKind.UNSPECIFIED],
      ["ben phone box token2 pad", "ben phone", "box", KeyKind.INVITE],
      ["token key cy", "cy", "key", KeyKind.RECOVERY],
      ["ann old", "ann", undefined, KeyKind.UNSPECIFIED],
      ["cutKey", "", undefined, KeyKind.INVITE],
      ["", "", undefined, KeyKind.UNSPECIFIED],
    ]);
    expect([namesOf(system.recoveryKeys()), system.memberCount()]).toEqual(["key box", 6]);
    expect(system.formerMembers().map(({ key }) => nameOf(key))).toEqual(["pad"]);
  });

  it("without people, each member is a person with one device", () => {
    const { system } = new SystemScript().play("ann admit ben writer");
    const ben = keyOf("ben");
    const cy = keyOf("cy");
    expect([system.keysOf(ben), system.devicesOf(ben), system.devicesOf(cy), system.recoveryKeys()]).toEqual([
      [ben],
      [ben],
      [],
      [],
    ]);
    expect([
      system.recoveryKeyOf(ben),
      system.kindOf(ben),
      system.personName(ben),
      system.memberName(cy),
    ]).toEqual([undefined, KeyKind.UNSPECIFIED, "ben", ""]);
  });

  it("a flood of devices does not keep out one that an older key admits", () => {
    const flood = Array.from({ length: DEVICES_MAX - 1 }, (_, at) => `spy${at}`);
    const script = play(`${PHONE} ${flood.map((name) => `phone admit ${name} writer person=ben;`).join("")}`);
    const devices = () => namesOf(script.system.devicesOf(keyOf("ben")));
    expect(devices()).toBe(["ben", "phone", ...flood.slice(0, -1)].join(" "));
    script.play("phone admit pad writer person=ben; ben admit pad writer person=ben");
    expect(devices()).toBe(["ben", "phone", ...flood.slice(0, -2), "pad"].join(" "));
  });

  // prettier-ignore
  it.each([
    ["", "ben", "ben"],
    ["ben name-person Ben", "ben", "Ben"],
    [PHONE, "ben", "ben"],
    [PHONE, "phone", "ben (phone)"],
    [`${PHONE} phone name-person Ben`, "ben", "Ben (ben)"],
    [`${PHONE} phone name-device Mobile`, "phone", "ben (Mobile)"],
    [`${PHONE} ben name-device`, "phone", "phone"],
    [`${PHONE} phone name-device`, "phone", `ben (${toHex(keyOf("phone")).slice(0, 8)})`],
    [`${PHONE} ben name-person ${"x".repeat(257)}`, "phone", "ben (phone)"],
    [`ben name-person ${"x".repeat(256)}`, "ben", "x".repeat(256)],
    [`${CY} cy name-person Cy`, "cy", "Cy"],
    [CY, "key", "cy (recovery phrase)"],
    ["ben admit token writer person=ben kind=invite", "token", "ben (invite)"],
    [TOKEN, "token", ""],
    ["", "stranger", ""],
  ])("after «%s», %s has the name «%s»", (steps, key, name) => {
    const { system } = play(steps);
    expect(system.memberName(keyOf(key))).toBe(name);
    expect(system.isPersonNamed(keyOf(key))).toBe(/name-person \w{1,256}$/.test(steps));
  });

  // prettier-ignore
  it.each([
    ["is open at first", "", false, ""],
    ["ends with its role", "ann revoke token reader", true, ""],
    ["ends with the role of its inviter", "ann revoke bob reader", true, ""],
    ["is used by its own enrolment", "token admit cy writer person=token invite=token; ann revoke token none", false, "cy"],
    ["is used by an admin", "ann admit cy writer invite=token", false, "cy"],
    ["is not used by another member", "ben admit phone writer person=ben invite=token", false, ""],
    ["is not used by a void redemption", "ben redeem cy invite=token", false, ""],
    ["keeps its first inviter", "ann admit token admin person=token kind=invite", false, ""],
  ])("an invite %s", (_, steps, revoked, user) => {
    const { system } = play(`ann admit bob admin; bob admit token writer person=token kind=invite; ${steps}`);
    const key = keyOf("token");
const inviter = keyOf("bob");
const usedBy = user ? keyOf(user) : new Uint8Array();
    const row = { role: Role.WRITER, expiresMs: 7n, key, inviter, users: [], usedBy, revoked };
    expect([system.invite(inviteIdOf("token")), system.invites()]).toEqual([row, [{ ...row, secretHash: inviteIdOf("token") }]]);
  });
});

describe("a root witnesses", () => {
  const STEPS = `ann admit ben writer; ann admit cy reader; ann revoke ben none; ben admit phone reader person=ben; cy admit pad reader person=cy
    ann invite i reader; ben redeem dan invite=i; cy redeem eve invite=i; dan admit tv reader person=dan; eve admit spy reader person=eve`;
  const KEYS = ["ann", "ben", "cy", "phone", "pad", "dan", "tv", "eve", "spy"];

  it.each([
    ["all who were ever writers", "", "ann ben", "ann ben"],
    [
      "with people, all whom a witnessed key has admitted",
      "ann raise 3;",
      "ann ben cy phone pad dan tv",
      "ann ben cy phone pad",
    ],
  ])("%s", (_, raise, witnessed, foreseen) => {
    const { system, steps, genesis } = new SystemScript().play(raise + STEPS);
    const those = (isIn: (key: ReturnType<typeof keyOf>) => boolean) => namesOf(KEYS.map(keyOf).filter(isIn));
    expect(those((key) => mayBeWitnessed(system, key, { isInRoot: true }))).toBe(witnessed);
    expect(those((key) => mayBeWitnessed(system, key))).toBe("ann ben");
    for (const count of [0, 2]) {
      const newcomers = new Newcomers(genesis, steps.slice(0, count));
      for (const step of steps.slice(count)) newcomers.add(step);
      expect(those((key) => newcomers.has(key))).toBe(foreseen);
    }
  });

  it("no newcomer whose admission is older than that of its author", () => {
    const { steps, genesis } = new SystemScript().play("bob admit cy writer; ann admit bob admin");
    const newcomers = new Newcomers(genesis, [steps[1]!]);
    newcomers.add(steps[0]!);
    expect(newcomers.has(keyOf("cy"))).toBe(false);
  });

  it("present writers, if its roles have no history", () => {
    const roles = (role: Role) => ({ roleNow: () => role, roleAt: () => role });
    expect(
      [Role.READER, Role.WRITER].map((role) => mayBeWitnessed(roles(role), keyOf("ben"), { isInRoot: true })),
    ).toEqual([false, true]);
  });
});

describe("a signature", () => {
  let runCount = 0;

  it("of a consent holds for one key, store, person and kind", () => {
    // A process remembers its verdicts.
    const store = sha256(utf8(`store ${runCount++}`));
    const signer = signerOf("phone");
    const person = keyOf("ben");
    const kind = KeyKind.RECOVERY;
    const consent = signConsent(signer, store, { person, kind });
    const signed = concatBytes(
      utf8("lattice/consent/1"),
      sha256(concatBytes(store, person, Uint8Array.of(1))),
    );
    expect([verifyConsent(signer.publicKey, store, consent), consent.signature]).toEqual([
      true,
      signer.sign(signed),
    ]);
    const wrong = [
      { person: keyOf("cy") },
      { kind: KeyKind.INVITE },
      { signature: utf8("x") },
      signConsent(signer, store, { person: utf8("x"), kind }),
      signConsent(signer, store, { person, kind: 9 as KeyKind }),
      signConsent(signer, sha256(store), { person, kind }),
    ];
    expect(
      wrong.filter((change) => verifyConsent(signer.publicKey, store, { ...consent, ...change })),
    ).toEqual([]);
    expect([person, utf8("x")].filter((key) => verifyConsent(key, store, consent))).toEqual([]);
  });

  it("of an invite comes from a key that the invite's id does not reveal", () => {
    const secret = utf8("secret");
    const genesisHash = sha256(utf8("store"));
    const member = keyOf("cy");
    const context = utf8("lattice/redeem/1");
    const signer = signerFromSeed(sha256(concatBytes(context, secret)));
    const proof = proveInvite(secret, { genesisHash, member });
    expect(proof).toEqual(signer.sign(concatBytes(context, sha256(concatBytes(genesisHash, member)))));
    expect([inviteId({ secret }), inviteId({ secret, isKey: true })]).toEqual([
      sha256(secret),
      sha256(signer.publicKey),
    ]);
    const pairs = [
      [inviteKey(secret), proof],
      [inviteKey(secret), utf8("x")],
      [utf8("x"), proof],
    ] as const;
    expect(pairs.map(([key, each]) => verifyInviteProof(key, each, { genesisHash, member }))).toEqual([
      true,
      false,
      false,
    ]);
  });
});
