/** Which keys a revocation takes (people.md §5, §6). */
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { keyOf } from "../../../../test/harness/system-script.ts";
import {
  deviceAndDescendants,
  devicesThatStay,
  keysAbove,
  keysToRemove,
  plantedKeys,
} from "../../src/features/membership/members/rules/revocation-targets.ts";
import { keysOf, namesOf, rootAfter } from "./scripted-root.ts";

const PHONE = "ann admit ben writer; ben admit phone writer person=ben;";
const PAD = "phone admit pad writer person=ben;";
const KEY = "phone admit key writer person=ben kind=recovery;";
const TOKEN = "phone admit token writer person=ben kind=invite uses=1;";
const systemAfter = (steps: string) => rootAfter(PHONE + steps).system;

describe("the removal of Ben, who has a phone, takes", () => {
  // prettier-ignore
  it.each([
    ["his devices and recovery keys", KEY, "ben phone key"],
    ["no invite, and nobody else", `${TOKEN} ann admit cy writer`, "ben phone"],
    ["a device that has stepped down, because it can backdate writes", "phone step-down none", "ben phone"],
    ["a device that has returned as a person of its own, with what it has added",
      "s: phone step-down none; ann admit phone writer after=s; phone admit spy writer person=phone", "ben phone spy"],
    ["but not the other keys of a person whose first key has joined him",
      "ann admit cy writer; cy admit tv writer person=cy; ben admit cy reader person=ben", "ben phone cy"],
  ])("%s", (_, steps, expected) => {
    expect(namesOf(keysToRemove(systemAfter(steps), keyOf("ben")))).toBe(expected);
  });
});

describe("lowering Ben, who has a phone, to reader takes", () => {
  // prettier-ignore
  it.each([
    ["each key with a higher role", KEY, "ben key phone"],
    ["no invite, and nobody else", `${TOKEN} ann admit cy writer`, "ben phone"],
    ["no key that is lowered already", "ben revoke phone reader", "ben"],
    ["a key that hides in another person", "ann admit cy admin; cy admit phone admin person=cy", "ben phone"],
  ])("%s", (_, steps, expected) => {
    const names = namesOf(keysAbove(systemAfter(steps), keyOf("ben"), Role.READER));
    expect(names.split(" ").sort().join(" ")).toBe(expected);
  });
});

describe("the removal of Ben's phone as of a time takes", () => {
  // prettier-ignore
  it.each([
    ["nothing that another key has added", "ben admit pad writer person=ben", "", "phone"],
    ["all generations that it has added", `${PAD} pad admit tv writer person=ben; tv admit watch writer person=ben`, "", "phone pad tv watch"],
    ["a phrase that it has added, with its devices", `${KEY} key admit tv writer person=ben`, "", "phone key tv"],
    ["the user of its invite, but not that invite", `${TOKEN} token use tv writer person=ben`, "", "phone tv"],
    ["no key that is kept, nor what that has added", `${PAD} pad admit tv writer person=ben; ${KEY}`, "pad", "phone key"],
    ["no key that it has only promoted", "ben admit pad reader person=ben; phone admit pad writer person=ben", "", "phone"],
    ["a key that it has added, whoever has promoted that", "phone admit pad reader person=ben; ben admit pad writer person=ben", "", "phone pad"],
    ["no other person that it has admitted", "ann admit phone admin person=ben; phone admit cy writer", "", "phone"],
    ["what it has added to a second person, each once",
      `ann admit cy writer; cy admit phone writer person=cy; ${PAD} phone admit pad writer person=cy; phone admit spy writer person=cy`, "", "phone pad spy"],
  ])("%s", (_, steps, kept, expected) => {
    expect(namesOf(deviceAndDescendants(systemAfter(steps), keyOf("phone"), keysOf(kept)))).toBe(expected);
  });
});

describe("of the keys that a removed one has added", () => {
  const ADDED = `${PAD} ${KEY} key admit tv writer person=ben; phone admit old writer person=ben; old step-down none`;
  // prettier-ignore
  it.each([
    ["the present devices stay", "phone", undefined, "", "pad tv"],
    ["none stays after a theft", "phone", 5, "", ""],
    ["those of a newer phrase go with that", "phone", undefined, "key", "pad"],
    ["none stays if a phrase is removed", "key", undefined, "", ""],
  ])("%s", (_, member, sinceMs, newerPhrases, expected) => {
    const staying = devicesThatStay(systemAfter(ADDED), { member: keyOf(member), sinceMs }, keysOf(newerPhrases));
    expect(namesOf(staying)).toBe(expected);
  });
});

describe("in a store of an early release, Ben has planted", () => {
  const plant = (name: string, options = "") =>
    `ben admit ${name} writer person=ben ${options} → admitByNonAdmin;`;
  // prettier-ignore
  it.each([
    ["each key that he has admitted to himself, once", `${plant("spy")} ${plant("spy")} ben name-device x; ${plant("bug")}`, "spy bug"],
    ["also if the store has people by now", `${plant("spy")} ann raise 3`, "spy"],
    ["no key from after that raise", "ann raise 3; ben admit phone writer person=ben; ben revoke phone none", ""],
    ["no key without its consent", `ben admit spy writer → admitByNonAdmin; ${plant("bug", "signer=ben")}`, ""],
    ["no key that is a member in its own right", `${plant("cy")} ann admit cy reader`, ""],
    ["no key of somebody else", "ann admit cy writer; cy admit spy writer person=cy → admitByNonAdmin", ""],
  ])("%s", (_, steps, expected) => {
    const { script } = rootAfter(`ann admit ben writer; ${steps}`, { level: 2 });
    expect(namesOf(plantedKeys(script, keysOf("ben")))).toBe(expected);
  });
});
