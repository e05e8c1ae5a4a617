/** Which invites end when Ann revokes Ben (people.md §3, §5). In a script, `|` is the time of the revocation. */
import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { inviteEndingsOf } from "../../src/features/membership/members/rules/invite-endings.ts";
import { namesOf, planAfter, type Revoke } from "./scripted-root.ts";

type Case = [rule: string, steps: string, expected: string, revoke?: Partial<Revoke>];

const SINGLE = "admit token writer person=token kind=invite uses=1;";
const GROUP = "admit token writer person=token kind=invite uses=2;";
const BEN = "ann admit ben admin;";
const FOR_DEVICE = `${BEN} ben admit phone writer person=ben; ben admit token writer person=ben kind=invite uses=1`;
const LOWER = { role: Role.READER };
const OFFLINE = { isSynced: false };

function endingAfter(steps: string, revoke: Partial<Revoke> = {}): string {
  const { toClose, toWithdraw } = inviteEndingsOf(planAfter(steps, { targets: "ben", ...revoke }));
  return `${toClose.length > 0 ? `close ${namesOf(toClose)}` : ""}${toWithdraw.length > 0 ? `withdraw ${namesOf(toWithdraw)}` : ""}`;
}

describe("an invite", () => {
  // prettier-ignore
  it.each<Case>([
    ["of somebody else stays open", `${BEN} ann ${SINGLE}`, ""],
    ["that he has made is closed", `${BEN} ben ${SINGLE}`, "close token"],
    ["that he has used is closed", `ann ${SINGLE} token use ben writer person=ben`, "close token"],
    ["that he has used to return is closed",
      `${BEN} r: ben step-down none; ann ${SINGLE} token use ben writer person=ben after=r`, "close token"],
    ["that he has used in vain is closed if it is open again",
      `ann ${SINGLE} c: ann close token; token use ben writer person=ben → cut; ${BEN} ann ${SINGLE.replace(";", " after=c")}`, "close token"],
    ["that he has granted a role again is closed", `${BEN} ann ${SINGLE} ben admit token admin person=token kind=invite uses=1`, "close token"],
    ["for a group ends with any removal", `${BEN} ann ${GROUP}`, "close token"],
    ["for a group outlasts a lower role", `${BEN} ann ${GROUP}`, "", LOWER],
    ["for a group ends with the lower role of a user", `ann ${GROUP} token use ben writer person=ben`, "close token", LOWER],
    ["for a device ends with any key of a whole person", FOR_DEVICE, "close token", { targets: "phone" }],
    ["for a device outlasts the removal of another device", FOR_DEVICE, "", { targets: "phone", isOfDevice: true }],
    ["that is closed needs nothing", `${BEN} ben ${SINGLE} ann close token`, ""],
    ["whose closing is cut is closed again", `${BEN} ann admit cy admin; cy ${SINGLE} | ben close token`, "close token"],
    ["whose closing stays needs nothing", `${BEN} ann admit cy admin; cy ${SINGLE} ben close token |`, ""],
    ["that outranks the actor is left", `ann admit token admin person=token kind=invite uses=2; ann admit cy admin; ${BEN}`, "", { self: "cy" }],
  ])("%s", (_, steps, expected, revoke) => expect(endingAfter(steps, revoke)).toBe(expected));
});

describe("without a sync, an invite", () => {
  // prettier-ignore
  it.each<Case>([
    ["for a group is only withdrawn", `${BEN} ann ${GROUP}`, "withdraw token"],
    ["is not withdrawn twice", `${BEN} ann ${GROUP} ann uninvite token`, ""],
    ["is closed if the removal is forced", `${BEN} ann ${GROUP}`, "close token", { force: true }],
    ["is closed if the removal has a time", `${BEN} ann ${GROUP} |`, "close token"],
    ["is closed if he has made it", `${BEN} ben ${GROUP}`, "close token"],
    ["is closed if it is used up", `${BEN} ann ${GROUP} token use cy writer person=cy; token use dan writer person=dan`, "close token"],
    ["is closed if this node is a target", `${BEN} ann admit cy admin; cy ${GROUP}`, "close token", { targets: "ann" }],
  ])("%s", (_, steps, expected, revoke) => expect(endingAfter(steps, { ...OFFLINE, ...revoke })).toBe(expected));
});
