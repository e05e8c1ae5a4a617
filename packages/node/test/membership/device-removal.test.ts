/** What the removal of a device does in its account and in each team (accounts.md). Ann is the account's phrase. */
import { describe, expect, it } from "vitest";
import { keyOf, nameOf } from "../../../../test/harness/system-script.ts";
import {
  devicesAddedBy,
  earliestCutMs,
} from "../../src/features/membership/account/removal/device-history.ts";
import type { RemovalRequest } from "../../src/features/membership/account/removal/removal-plan.ts";
import {
  isDueInTeam,
  mayEvictUnasked,
  mayTakePhraseUnasked,
  signerIn,
  stepsInAccount,
} from "../../src/features/membership/account/removal/removal-rules.ts";
import { keysOf, namesOf, rootAfter } from "./scripted-root.ts";

type Request = Partial<RemovalRequest>;

const DEVICES = "ann admit laptop owner person=ann; ann admit phone owner person=ann;";
const PAD = "phone admit pad owner person=ann;";
const device = keyOf("phone");
const accountAfter = (steps: string) => ({
  system: rootAfter(DEVICES + steps).system,
  founder: keyOf("ann"),
});

describe("before anything changes, a removal", () => {
  it.each<[Request, boolean]>([
    [{}, false],
    [{ sinceMs: 5 }, true],
    [{ sinceMs: 5, isDryRun: true }, false],
    [{ sinceMs: 5, force: true }, false],
    [{ sinceMs: 5, keepsAdmitted: true }, false],
    [{ sinceMs: 5, evictsAdmitted: true }, false],
  ])("with %o looks for people whom it would evict: %s", (request, expected) => {
    expect(mayEvictUnasked({ device, ...request })).toBe(expected);
  });

  it.each<[Request, boolean]>([
    [{}, true],
    [{ force: true }, true],
    [{ isDryRun: true }, false],
    [{ withoutPhrase: true }, false],
    [{ phrase: "words" }, false],
  ])("with %o looks for a newer phrase that it would take: %s", (request, expected) => {
    expect(mayTakePhraseUnasked({ device, ...request })).toBe(expected);
  });
});

describe("in the account, the removal of the phone", () => {
  const ALL = "ask-teams open-private-rows revoke";
  const BOTH_GONE = `${PAD} ann revoke phone none; ann revoke pad none`;
  // prettier-ignore
  it.each<[string, string, Request & { isInAccount?: boolean }, string]>([
    ["asks the teams first", "", {}, ALL],
    ["asks no team if it is forced", "", { force: true }, "open-private-rows revoke"],
    ["expects no rows from a thief", "", { sinceMs: 5 }, "ask-teams revoke"],
    ["only previews in a dry run", "", { isDryRun: true }, "revoke"],
    ["is still due after a sign-out", "phone step-down none", {}, ALL],
    ["is not repeated", "ann revoke phone none", {}, "ask-teams"],
    ["is repeated with a time", "ann revoke phone none", { sinceMs: 5 }, "ask-teams revoke"],
    ["is repeated with an earlier time", "ann revoke phone none since=6", { sinceMs: 5 }, "ask-teams revoke"],
    ["is not repeated with the same time", "ann revoke phone none since=5", { sinceMs: 5 }, "ask-teams"],
    ["is due again after a return", "r: ann revoke phone none; ann admit phone owner person=ann after=r", {}, ALL],
    ["revokes no device that the account has never had", "", { device: keyOf("old") }, "ask-teams"],
    ["revokes nothing for a device from before the account", "", { isInAccount: false }, "ask-teams"],
    ["cannot keep a device that the first removal has taken", BOTH_GONE, { keep: keysOf("laptop pad") }, "too late for pad"],
    ["can keep a device that is still there", `${PAD} ann revoke phone none`, { keep: keysOf("pad") }, "ask-teams"],
    ["does not mind a removed device that it has not added", `${BOTH_GONE}; ann revoke laptop none`, { keep: keysOf("laptop") }, "ask-teams"],
    ["does not mind a removed device while it is due itself", `${PAD} ann revoke pad none`, { keep: keysOf("pad") }, ALL],
  ])("%s", (_, steps, request, expected) => {
    const verdict = stepsInAccount(accountAfter(steps), { device, isInAccount: true, ...request });
    expect(verdict.kind === "steps" ? verdict.steps.join(" ") : `too late for ${nameOf(verdict.device)}`).toBe(expected);
  });

  // prettier-ignore
  it.each([
    ["none if there is no removal", "", undefined],
    ["none if the removal has named none", "ann revoke phone none", undefined],
    ["the earliest of its removals", "ann revoke phone none since=7; laptop revoke phone none since=5; ann revoke phone none", 5],
    ["not that of another device", "ann revoke laptop none since=5", undefined],
  ])("has as its earlier time %s", (_, steps, expected) => {
    expect(earliestCutMs(accountAfter(steps).system, device)).toBe(expected);
  });

  // prettier-ignore
  it.each([
    ["all generations that it has added", `${PAD} pad admit tv owner person=ann; laptop admit old owner person=ann`, "", "pad tv"],
    ["no device that is kept, nor what that has added", `${PAD} pad admit tv owner person=ann`, "pad", ""],
    ["the user of its invite", "phone admit token owner person=ann kind=invite uses=1; token use tv owner person=ann", "", "tv"],
    ["the devices of its phrase", "phone admit key owner person=ann kind=recovery; key admit tv owner person=ann", "", "tv"],
    ["a device whose admission is cut", "ann revoke phone none; phone admit pad owner person=ann → cut", "", "pad"],
    ["a stranger that it has admitted", "phone admit spy writer", "", "spy"],
    ["never what the account's phrase has added", "phone admit ann reader; ann admit tv owner person=ann", "", ""],
  ])("takes out of the teams %s", (_, steps, kept, expected) => {
    expect(namesOf(devicesAddedBy(accountAfter(steps), device, keysOf(kept)))).toBe(expected);
  });
});

/** Ben's phrase is `key`. */
const TEAM = "ann admit key writer person=key kind=recovery; key admit laptop writer person=key;";
const PHONE = "key admit phone writer person=key;";

describe("in a team, the laptop's removal of the phone", () => {
  // prettier-ignore
  it.each<[string, string, Request & { isVouchedFor?: boolean }, boolean]>([
    ["is due for a device of its person", PHONE, {}, true],
    ["is due after a sign-out", `${PHONE} phone step-down none`, {}, true],
    ["is due if the phone hides in another person", `${PHONE} ann admit phone admin person=ann`, {}, true],
    ["is not repeated", `${PHONE} key revoke phone none`, {}, false],
    ["is repeated with an earlier time", `${PHONE} key revoke phone none since=6`, { sinceMs: 5 }, true],
    ["is not repeated with a later time", `${PHONE} key revoke phone none since=4`, { sinceMs: 5 }, false],
    ["spares a teammate whom a thief has written into the account", "ann admit phone writer", {}, false],
    ["takes a device of another person if the user has named it as theirs", "ann admit phone writer", { isVouchedFor: true }, true],
    ["has nothing to revoke if the team has never had the phone", "", { isVouchedFor: true }, false],
  ])("%s", (_, steps, request, expected) => {
    const team = rootAfter(TEAM + steps, { self: "laptop" });
    expect(isDueInTeam(team, { device, isVouchedFor: false, ...request })).toBe(expected);
  });
});

describe("the signer", () => {
  // prettier-ignore
  it.each([
    ["is an older device itself", "laptop", "phone", undefined, "key", "this-device"],
    ["is a given phrase, even so", "laptop", "phone", "words", "key", "phrase"],
    ["must be the phrase for a younger device", "phone", "laptop", undefined, "key2 key", "missing-phrase"],
    ["is never a phrase that is too young", "phone", "laptop", "words", "key2", "this-device"],
    ["is not asked for if a device names itself", "phone", "phone", undefined, "key", "this-device"],
  ])("%s", (_, self, target, phrase, phraseKeys, expected) => {
    const team = rootAfter(`${TEAM} ${PHONE} phone admit key2 writer person=key kind=recovery`, { self });
    expect(signerIn(team, { device: keyOf(target), phrase }, keysOf(phraseKeys))).toBe(expected);
  });
});
