/** What a revocation does to other keys (people.md §5). In each script, `|` is the time as of which Ann removes Ben. */
import { equalBytes } from "@lattice/model";
import { remainingRole, Role, roleName } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { keyOf, nameOf } from "../../../../test/harness/system-script.ts";
import { dependentsOf } from "../../src/features/membership/members/rules/dependents.ts";
import { regrantsOf, type Regrant } from "../../src/features/membership/members/rules/regrants.ts";
import { planAfter, type Revoke, type ScriptedRoot } from "./scripted-root.ts";

type Case = [rule: string, steps: string, expected: string, revoke?: Partial<Revoke>];

const planOf = (steps: string, revoke: Partial<Revoke> = {}) =>
  planAfter(`ann admit ben admin; ${steps}`, { targets: "ben", ...revoke });

describe("the grants that Cy has left", () => {
  // prettier-ignore
  it.each<Case>([
    ["a grant before the cut stays", "ben admit cy writer |", "writer"],
    ["without a time, all known grants stay", "ben admit cy writer", "writer"],
    ["a grant beyond the cut goes", "| ben admit cy writer", ""],
    ["a grant by somebody else stays", "| ann admit cy writer", "writer"],
    ["a promotion goes alone", "ann admit cy reader | ben admit cy admin", "reader"],
    ["a key that loses its grant has given none", "| ben admit dan admin; dan admit eve admin; eve admit cy writer", ""],
    ["a key gives at most the role that it has left", "ann admit dan writer | ben admit dan admin; dan admit cy admin", "writer"],
    ["a key gives the highest role that it has left", "ann admit dan reader; ann admit dan admin | dan admit cy admin", "admin"],
    ["a removal beyond the cut is undone", "ann admit cy writer | ben revoke cy none", "writer"],
    ["a removal before the cut stays", "ann admit cy writer; ben revoke cy none |", "ended"],
    ["a stranger has none", "|", ""],
  ])("%s", (_, steps, expected) => {
    const grants = planOf(steps).grantsLeft(keyOf("cy"));
    expect(grants.map((grant) => roleName(remainingRole(grant)) || "ended").join(" ")).toBe(expected);
  });
});

describe("the admin's op x", () => {
  // prettier-ignore
  it.each<Case>([
    ["stays before the cut", "x: ben name-store a |", "stays"],
    ["is lost beyond the cut", "| x: ben name-store a", "lost"],
    ["is lost if its author becomes a writer", "| x: ben name-store a", "lost", { role: Role.WRITER }],
    ["stays if its author remains an admin", "| x: ben name-store a", "stays", { role: Role.ADMIN }],
    ["stays if another admin has written it", "ben admit cy admin | x: cy name-store a", "stays"],
    ["is lost with the admission of its author", "| ben admit cy admin; x: cy name-store a", "lost"],
    ["is lost with the promotion of its author", "ann admit cy writer | ben admit cy admin; x: cy name-store a", "lost"],
    ["is lost although an earlier removal has kept it", "| x: ben name-store a; ann revoke ben none", "lost"],
    ["cannot be lost if it has never counted", "ann revoke ben none | x: ben name-store a → cut", "stays"],
    ["cannot be lost if a stranger has written it", "| x: spy name-store a → cut", "stays"],
  ])("%s", (_, steps, expected, revoke) => {
    const plan = planOf(steps, revoke);
    const op = (plan.root as ScriptedRoot).script.steps.find(({ text }) => text.startsWith("x:"))!;
    expect(plan.cutsAdminOp(op) ? "lost" : "stays").toBe(expected);
  });
});

describe("the dependents of Ben", () => {
  const TICKET = "admit token writer person=token kind=invite uses=1";
  const CY_RETURNS = "ann admit cy writer; r: ann revoke cy none";
  // prettier-ignore
  it.each<Case>([
    ["one whom he has admitted before the cut keeps the role", "ben admit cy writer |", "cy:stays"],
    ["one whom he has admitted beyond the cut loses it", "| ben admit cy writer", "cy:out"],
    ["one whom somebody else has admitted is independent", "| ann admit cy writer", ""],
    ["so is one whom a dependent that stays has admitted", "ben admit cy admin | cy admit dan writer", "cy:stays"],
    ["a former member has nothing to lose", "| ben admit cy writer; ann revoke cy none", ""],
    ["a target is not listed", "| ben admit cy writer", "", { targets: "ben cy" }],
    ["the loss spreads",
      "| ben admit cy admin; cy admit dan admin; dan admit eve admin; eve admit fay writer", "cy:out dan:out-in-turn eve:out-in-turn fay:out-in-turn"],
    ["a second grant by somebody else makes a key independent", "| ben admit cy writer; ann admit cy admin", ""],
    ["a role from him and from a key that goes is lost in turn",
      "| ben admit dan admin; ben admit cy writer; r: cy step-down reader; dan admit cy reader after=r", "cy:out-in-turn dan:out"],
    ["a role from him and from somebody else stays", "| ben admit cy writer; r: cy step-down reader; ann admit cy reader after=r", ""],
    ["a promotion by him is a loss", "ann admit cy reader | ben admit cy writer", "cy:out"],
    ["a revocation that does not reach a key's role makes no dependent",
      "ann admit cy writer; cy admit phone writer person=cy; ann admit phone admin person=cy; cy revoke phone none |", ""],
    ["a lower role changes nothing", "| ben admit cy admin; ann revoke cy writer", "cy:out"],
    ["a readmission by him is a loss", `${CY_RETURNS} | ben admit cy writer after=r`, "cy:out"],
    ["it is none if the removal is cut too", "ann admit cy writer | r: ben revoke cy none; ben admit cy writer after=r", ""],
    ["the user of his invite depends on him", `| ben ${TICKET}; token use cy writer person=cy`, "cy:out"],
    ["that user stays if the invite is older than the cut", `ben ${TICKET} | token use cy writer person=cy`, "cy:stays"],
    ["the devices of a dependent depend on him too",
      "ben admit cy writer | cy admit phone writer person=cy; phone admit pad writer person=cy", "cy:stays pad:stays phone:stays"],
    ["a device of his own depends on him, and not on his admitter", "| ben admit phone writer person=ben", "phone:out"],
    ["a device from before a removal goes by the first admission",
      "ann admit cy writer; cy admit phone writer person=cy; r: ann revoke cy none | ben admit cy writer after=r", "cy:out"],
    ["a device from after a readmission goes by that", `${CY_RETURNS} | ben admit cy writer after=r; cy admit phone writer person=cy`, "cy:out phone:out"],
    ["a device does not go by a readmission whose removal is cut too",
      "ann admit cy writer | r: ben revoke cy none; ben admit cy writer after=r; cy admit phone writer person=cy", ""],
    ["a device does not go by a promotion",
      "ann admit cy writer; r: ann revoke cy reader | ben admit cy writer after=r; cy admit phone reader person=cy", "cy:out"],
  ])("%s", (_, steps, expected, revoke) => {
    const fates = dependentsOf(planOf(steps, revoke)).map(
      ({ key, isCut, isDirect }) => `${nameOf(key)}:${isCut ? "out" : "stays"}${isDirect ? "" : "-in-turn"}`,
    );
    expect(fates.sort().join(" ")).toBe(expected);
  });
});

/** Such as "cy:writer", with "@" and the person of a consent, and "+r" if it lifts the revocation r. */
function regrantsAfter(steps: string, revoke: Partial<Revoke> | undefined): string {
  const plan = planOf(steps, revoke);
  const { script } = plan.root as ScriptedRoot;
  const describe = ({ key, role, consent, lifts }: Regrant): string => {
    const lifted = lifts && (equalBytes(lifts, script.revocationOf("r")) ? "+r" : "+others");
    return `${nameOf(key)}:${roleName(role)}${consent ? `@${nameOf(consent.person)}` : ""}${lifted ?? ""}`;
  };
  return regrantsOf(plan).map(describe).join(" ");
}

describe("regrants", () => {
  const KEEP = { keepsAdmitted: true };
  const CY = "| ben admit cy writer; cy admit phone writer person=cy;";
  const MERGE =
    "cy admit phone writer person=cy; r: cy revoke phone none; ann admit phone writer person=ann after=r;";

  // prettier-ignore
  it.each<Case>([
    ["other people get none unasked", "| ben admit cy writer", ""],
    ["on request, they get their role again", "| ben admit cy admin; cy admit dan reader; ann revoke cy writer", "dan:reader cy:writer", KEEP],
    ["one who stays anyway needs none", "ben admit cy writer |", "", KEEP],
    ["the oldest key of a person comes first", `${CY} phone admit pad writer person=cy`, "cy:writer phone:writer pad:writer", KEEP],
    ["a key that the target has added to its own person needs no request", "| ben admit phone admin person=ben", "phone:admin"],
    ["it needs one if its role comes from another key that goes",
      "ben admit phone reader person=ben | ben admit cy admin; cy admit phone admin person=ben", ""],
    ["the actor grants at most its own role",
      "ann admit ben owner; ann admit dan admin | ben admit cy owner", "cy:admin", { ...KEEP, self: "dan" }],
  ])("%s", (_, steps, expected, revoke) => expect(regrantsAfter(steps, revoke)).toBe(expected));

  it("cite the grant that they replace", () => {
    const plan = planOf("| ben admit cy reader; ben admit cy writer; g: ben admit cy admin", KEEP);
    const { script } = plan.root as ScriptedRoot;
    expect(regrantsOf(plan).map(({ replaces }) => replaces)).toEqual([script.idOf("g")]);
  });

  // prettier-ignore
  it.each<Case>([
    ["so a lower role stays", "| ben admit cy admin; ann revoke cy reader", "cy:reader", KEEP],
    ["except that a cut readmission is repeated on request",
      "ann admit cy writer; r: ann revoke cy none | ben admit cy writer after=r", "cy:writer cy:writer+r", KEEP],
    ["which lifts only what it had lifted",
      "ann admit cy admin; r: ann revoke cy none | ben admit cy admin after=r; ann revoke cy writer", "cy:writer cy:writer+r", KEEP],
    ["and goes by the newest of the cut grants",
      "| ben admit cy admin; r: ann revoke cy writer; ben admit cy writer after=r", "cy:writer cy:writer+r", KEEP],
    ["and is needed if only one of the removals is cut",
      "ann admit cy writer; r: ann revoke cy none | q: ben revoke cy none; ben admit cy writer after=q,r", "cy:writer cy:writer+others", KEEP],
    ["but not if all are", "| ben admit cy writer; r: ben revoke cy none; ben admit cy writer after=r", "cy:writer", KEEP],
    ["a thief's readmission of a device is never repeated unasked",
      "ben admit phone admin person=ben; r: ann revoke phone none | ben admit phone admin person=ben after=r", "phone:admin"],
  ])("lift no revocation, %s", (_, steps, expected, revoke) => expect(regrantsAfter(steps, revoke)).toBe(expected));

  // prettier-ignore
  it.each<Case>([
    ["that has signed out", `${CY} phone step-down none`, "cy:writer phone:writer", KEEP],
    ["that its first key has removed", `${CY} cy revoke phone none`, "cy:writer phone:writer", KEEP],
    ["that was lowered before", `${CY} cy revoke phone reader; cy revoke phone none`, "cy:writer phone:writer", KEEP],
    ["that was a reader at first",
      "| ben admit cy writer; cy admit phone reader person=cy; cy admit phone writer person=cy; phone step-down none", "cy:writer phone:writer", KEEP],
    ["only as those of a writer", "| ben admit cy admin; cy admit phone admin person=cy; phone step-down none", "cy:admin phone:writer", KEEP],
    ["once, however many devices stay", `${CY} cy admit pad writer person=cy; phone step-down none`, "cy:writer pad:writer phone:writer", KEEP],
    ["but not unasked", `${CY} phone step-down none`, ""],
    ["nor if the actor is not an admin", `ann admit dan writer; ${CY} phone step-down none`, "cy:writer", { ...KEEP, self: "dan" }],
    ["nor if its person stays anyway", "ben admit cy writer | cy admit phone writer person=cy; phone step-down none", "", KEEP],
    ["nor if its person is a reader now", `${CY} phone step-down none; ann revoke cy reader`, "cy:reader", KEEP],
    ["nor if it has never been a writer", "| ben admit cy writer; cy admit phone reader person=cy; phone step-down none", "cy:writer", KEEP],
    ["nor if another key has removed it, because it could return", `${CY} ann revoke phone none`, "cy:writer", KEEP],
    ["nor if another key has removed it after a lower role", `${CY} cy revoke phone reader; ann revoke phone none`, "cy:writer", KEEP],
    ["nor if another key has removed it after a return",
      `${CY} r: phone step-down none; ann admit phone writer person=cy after=r; ann revoke phone none`, "cy:writer", KEEP],
    ["nor if it is a target", `${CY} phone step-down none`, "cy:writer", { ...KEEP, targets: "ben phone" }],
    ["nor if it is unconfirmed",
      "| ben admit cy writer; cy admit token writer person=cy kind=invite uses=1; token use phone writer person=cy; phone step-down none", "cy:writer", KEEP],
    ["nor if it is a recovery key", "| ben admit cy writer; cy admit key writer person=cy kind=recovery; key step-down none", "cy:writer", KEEP],
  ])("keep the writes of a former device %s", (_, steps, expected, revoke) => expect(regrantsAfter(steps, revoke)).toBe(expected));

  // prettier-ignore
  it.each<Case>([
    ["after the first key of its former person", `| ben admit cy writer; ${MERGE} cy step-down none`, "cy:writer phone:writer@cy", KEEP],
    ["which gets only one grant if it still has a role", `| ben admit cy admin; ${MERGE}`, "cy:admin phone:writer@cy", KEEP],
    ["also if it was lowered there first", `| ben admit cy admin; ${MERGE.replace("r: cy", "ann revoke phone reader; r: cy")}`, "cy:admin phone:writer@cy", KEEP],
    ["but not unasked", `| ben admit cy writer; ${MERGE}`, ""],
    ["nor if its first grant stays", `ben admit cy writer | ${MERGE}`, "", KEEP],
    ["nor if it is a target", `| ben admit cy writer; ${MERGE}`, "cy:writer", { ...KEEP, targets: "ben phone" }],
    ["nor if it was a reader there", `| ben admit cy writer; ${MERGE.replace("writer", "reader")}`, "cy:writer", KEEP],
    ["nor if another key has removed it there", `| ben admit cy writer; ${MERGE.replace("r: cy", "cy revoke phone reader; r: ann")}`, "cy:writer", KEEP],
  ])("keep the rows of a merged device %s", (_, steps, expected, revoke) => expect(regrantsAfter(steps, revoke)).toBe(expected));
});
