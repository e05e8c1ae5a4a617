/** The rules of people.md that level 4 adds. */
import { describe, expect, it } from "vitest";
import { inviteIdOf, keyOf, nameOf, SystemScript } from "../../../test/harness/system-script.ts";
import { DEVICES_MAX, isUncut, peopleOfWrite, roleName } from "../src/index.ts";
import { outcomeOf } from "./outcome.ts";

const BEN = "l: ann raise 4; ann admit ben writer;";
const TICKET = "ann admit token writer person=token kind=invite uses=1;";
const GROUP = "ann admit token writer person=token kind=invite uses=2;";
const CODE = "ben admit token writer person=ben kind=invite uses=1;";
const CY = "u: token use cy writer person=cy;";

const play = (steps: string) => new SystemScript().play(BEN + steps);
const namesOf = (keys: readonly Uint8Array[]): string => keys.map(nameOf).join(" ");

describe("a ticket", () => {
  // prettier-ignore
  it.each([
    ["admits a key that founds a person", `${TICKET} ${CY} cy write; cy admit phone writer person=cy`, "ben:writer cy:writer phone:writer@cy"],
    ["admits a recovery key, which outranks its device",
      `${TICKET} token use key writer person=key kind=recovery; key admit cy writer person=key; cy revoke key none → outranked`, "ben:writer cy:writer@key"],
    ["gives no higher role than its own", `${TICKET} token use cy admin person=cy → admitByNonAdmin`, "ben:writer"],
    ["ends with the role of its maker",
      `ann admit dan admin; dan admit token admin person=token kind=invite uses=1 → cut; ann revoke dan writer keeps=nothing; token use cy admin person=cy → cut`, "ben:writer dan:writer"],
    ["lets its user outrank nobody who was there before",
      `ann admit dan admin; ann admit token admin person=token kind=invite uses=1; token use cy admin person=cy; cy revoke dan none → outranked`, "ben:writer cy:admin dan:admin"],
    ["plants no key in its user", `${TICKET} ${CY} token use spy writer person=cy kind=recovery → admitByNonAdmin; token admit spy writer person=cy → admitByNonAdmin`, "ben:writer cy:writer"],
    ["admits no further invite", `${TICKET} token use token2 writer person=token2 kind=invite uses=1 → admitByNonAdmin`, "ben:writer"],
    ["needs the signature of its user", `${TICKET} token admit cy writer person=cy → admitByNonAdmin; token use dan writer person=dan signer=spy → admitByNonAdmin`, "ben:writer"],
    ["cannot date a use back", `${TICKET} token use cy writer person=cy dated=5000 → admitByNonAdmin`, "ben:writer"],
    ["has no use from before its admission", `t: ${TICKET} token use cy writer person=cy before=t → admitByNonAdmin`, "ben:writer"],
    ["writes, names and revokes nothing",
      `ann admit token admin person=token kind=invite uses=1; ${CY} token write → cut; token name-store x → cut; token revoke cy none → cut`, "ben:writer cy:writer"],
    ["evicts nobody with a step down that is dated back", `${GROUP} ${CY} token step-down none before=u`, "ben:writer cy:writer"],
    ["keeps its users if a member makes it a ticket of its own, dated back",
      `t: ${GROUP} ${CY} ann close token keeps=u; ben admit token reader person=ben kind=invite uses=1 before=t; cy write`, "ben:writer cy:writer"],
    ["is no owner that could stay behind",
      "ann admit token owner person=token kind=invite uses=1; ann step-down none → lastOwner", "ben:writer"],
  ])("%s", (_, steps, others) => {
    expect(outcomeOf(play(steps))).toBe(`ann:owner ${others}`);
  });

  it("from before the raise keeps the rules of an older invite", () => {
    const steps = `ann raise 3; ${TICKET} ${BEN} token admit cy writer person=token`;
    expect(outcomeOf(new SystemScript().play(steps))).toBe("ann:owner ben:writer cy:writer@token");
  });

  it("does not keep a removed device in", () => {
    const script = play("ben admit ben reader person=ben kind=invite uses=1; ann revoke ben none");
    expect(outcomeOf(script)).toBe("ann:owner");
  });

  it("lists its users, and is used up at its limit", () => {
    const script = play(
      `${GROUP} token use key writer person=key kind=recovery; key admit cy writer person=key`,
    );
    const stateOf = () => {
      const { users, usedBy, revoked } = script.system.invite(inviteIdOf("token"))!;
      return [namesOf(users), usedBy.length > 0, revoked];
    };
    expect(stateOf()).toEqual(["cy", false, false]);
    script.play("token use dan writer person=dan");
    expect(stateOf()).toEqual(["cy dan", true, false]);
  });

  it("is listed as its admin has made it, although a member admits it earlier", () => {
    const { system } = play(`t: ${GROUP} ben admit token reader person=ben kind=invite uses=1 before=t`);
    expect(system.invite(inviteIdOf("token"))).toMatchObject({ inviter: keyOf("ann"), uses: 2 });
  });

  it.each([
    ["for a group ends with any removal", GROUP, "ann revoke ben none", true],
    [
      "for a group ends with the removal of a device",
      GROUP,
      "ben admit pad writer person=ben; ben revoke pad none",
      true,
    ],
    ["for a group outlasts a lowered role", GROUP, "ann revoke ben reader", false],
    ["for a group outlasts an earlier removal", `ann revoke ben none; ${GROUP}`, "", false],
    ["for one person outlasts a removal", TICKET, "ann revoke ben none", false],
  ])("%s", (_, ticket, steps, isOver) => {
    expect(play(ticket + steps).system.invite(inviteIdOf("token"))!.revoked).toBe(isOver);
  });
});

describe("a closing", () => {
  // prettier-ignore
  it.each([
    ["keeps exactly the uses that it names",
      `${GROUP} token use spy writer person=spy → cut; ${CY} ann close token keeps=u; token use eve writer person=eve before=u → cut`, "ben:writer cy:writer"],
    ["adds up with another",
      `ann admit bob admin; ${GROUP} ${CY} v: token use dan writer person=dan; ann close token keeps=u; bob close token keeps=v`,
      "ben:writer bob:admin cy:writer dan:writer"],
    ["ends no other grant of the key, so a member that makes itself a ticket keeps its past",
      "ann admit mal admin; mal admit cy writer; mal admit mal reader person=mal kind=invite uses=1; ann close mal keeps=nothing; mal write",
      "ben:writer cy:writer mal:admin"],
    ["alone keeps a use, and the removal of the key as a device does not",
      `${TICKET} ann close token keeps=nothing; token use spy writer person=spy → cut; ben admit token reader person=ben; ann revoke token none`, "ben:writer"],
    ["needs a key that outranks the ticket", `${GROUP} ${CY} ben close token keeps=nothing → revokeByNonAdmin`, "ben:writer cy:writer"],
    ["by the ticket's own person overrides that of an admin",
      `${CODE} u: token use phone writer person=ben; v: token use spy writer person=ben → cut; ben close token keeps=u; ann close token keeps=v`,
      "ben:writer phone:writer@ben"],
  ])("%s", (_, steps, others) => {
    expect(outcomeOf(play(steps))).toBe(`ann:owner ${others}`);
  });
});

describe("a ticket for a device", () => {
  // prettier-ignore
  it.each([
    ["adds to its maker's person", `${CODE} token use phone writer person=ben; phone revoke ben none → outranked`, "ben:writer phone:writer@ben"],
    ["founds no person, and adds no phrase", `${CODE} token use cy writer person=cy → admitByNonAdmin; token use key writer person=ben kind=recovery → cut`, "ben:writer"],
    ["lets no admin keep a device in a person that has not confirmed it",
      `${CODE} token use phone writer person=ben → cut; ann admit phone admin person=ben; ben close token keeps=nothing`, "ben:writer phone:admin"],
    ["is confirmed by a closing of its person",
      `${CODE} u: token use phone writer person=ben; ben close token keeps=u; ann admit phone admin person=ben`, "ben:writer phone:admin@ben"],
    ["is not confirmed by its own user",
      `${CODE} token use spy writer person=ben → cut; spy admit spy2 writer person=ben → cut; ann admit spy2 admin person=ben
       ben close token keeps=nothing`, "ben:writer spy2:admin"],
    ["that is closed lets no admin pose as its person",
      `ann admit mal admin; ann admit token owner person=ann kind=invite uses=1; ann close token keeps=nothing
       token use spy owner person=ann → cut; mal admit spy admin person=ann; spy admit spy2 admin person=ann → cut
       token use mal owner person=ann → cut; mal admit spy3 admin person=ann → cut`, "ben:writer mal:admin spy:admin"],
    ["is listed if it uses itself", `${CODE} u: token use token writer person=ben; ben close token keeps=u`, "ben:writer token:writer@ben"],
    ["cannot hide a device", `${CODE} ben admit token writer person=ben`, "ben:writer token:writer@ben"],
  ])("%s", (_, steps, others) => {
    expect(outcomeOf(play(steps))).toBe(`ann:owner ${others}`);
  });
});

describe("a device that has used a ticket", () => {
  const USE = `${CODE} u: token use phone writer person=ben;`;
  const grantsOf = (steps: string, key: string): string[] =>
    play(steps)
      .system.standingOf(keyOf(key))!
      .terms.map(
        ({ role, person = keyOf(key), isUnconfirmed }) =>
          `${roleName(role)}@${nameOf(person)}${isUnconfirmed ? "?" : ""}`,
      );

  // prettier-ignore
  it.each([
    ["is unconfirmed, so a promotion makes it a person of its own", "", ["writer@ben?", "admin@phone"]],
    ["is confirmed by a closing of its person", "ben close token keeps=u;", ["writer@ben", "admin@ben"]],
    ["is confirmed by a device that its person has confirmed",
      "ben admit pad writer person=ben; pad admit phone writer person=ben;", ["writer@ben", "writer@ben", "admin@ben"]],
    ["is not confirmed by the closing of an admin", "ann close token keeps=u;", ["writer@ben?", "admin@phone"]],
  ])("%s", (_, steps, grants) => {
    expect(grantsOf(`${USE} ${steps} ann admit phone admin person=ben`, "phone")).toEqual(grants);
  });

  it("is no ticket itself, and the ticket needs no confirmation", () => {
    const { system } = play(USE);
    expect(["token", "phone", "stranger"].map((key) => system.isTicket(keyOf(key)))).toEqual([
      true,
      false,
      false,
    ]);
    expect([system.hasTickets(), new SystemScript().play("ann raise 3").system.hasTickets()]).toEqual([
      true,
      false,
    ]);
    expect(grantsOf(USE, "token")).toEqual(["writer@ben"]);
  });
});

it("a device whose enrolment is cut was last changed by the ticket, not by its recovery key", () => {
  const admitterOf = (steps: string): string => nameOf(play(steps).system.lastChangeOf(keyOf("cy"))!.by);
  const enrolled = (kind: string): string =>
    `${TICKET} ann close token keeps=nothing; token use key writer person=key ${kind}; key admit cy writer person=key`;
  expect([enrolled("kind=recovery"), enrolled("")].map(admitterOf)).toEqual(["token", "key"]);
  const ofRemovedAdmin = `ann admit dan admin; dan admit token writer person=token kind=invite uses=1
    ann revoke dan none keeps=nothing; token use key writer person=key kind=recovery; key admit cy writer person=key`;
  expect(admitterOf(ofRemovedAdmin)).toBe("token");
});

it("a write counts for the people in which its author may write", () => {
  const script = play(`ann admit cy reader; ben admit phone writer person=ben
    cy admit phone reader person=cy; ann admit phone writer; w: phone write`);
  const phone = keyOf("phone");
  const position = script.context.ancestry.positionOf(script.idOf("w"));
  expect(namesOf(peopleOfWrite(script.system.standingOf(phone)!, phone, position))).toBe("ben phone");
});

it.each([
  ["of a member", "ben", "", true],
  ["after a step down", "ben", "ben step-down none;", true],
  ["beyond a cut", "ben", "ann revoke ben none;", false],
  ["of a stranger", "spy", "", false],
])("isUncut judges an op %s", (_, author, steps, expected) => {
  const script = play(`${steps} op: ${author} name-store x`);
  const position = script.context.ancestry.positionOf(script.idOf("op"));
  expect(isUncut(script.system.standingOf(keyOf(author)), position)).toBe(expected);
});

describe("a standing consent", () => {
  // prettier-ignore
  it.each([
    ["holds for a person that has the named device", "ben admit phone writer person=ben device=ben", "ben:writer phone:writer@ben"],
    ["may be an ordinary one, so that a raise that is dated back takes no key away",
      "ben admit phone writer person=ben device=ann standing=no", "ben:writer phone:writer@ben"],
    ["holds for no other", "ben admit phone writer person=ben device=ann → admitByNonAdmin", "ben:writer"],
    ["needs the signature of the key", "ben admit phone writer person=ben device=ben signer=ben → admitByNonAdmin", "ben:writer"],
    ["adds only devices", "ben admit key writer person=ben kind=recovery device=ben → admitByNonAdmin", "ben:writer"],
  ])("%s", (_, steps, others) => {
    expect(outcomeOf(play(steps))).toBe(`ann:owner ${others}`);
  });

  it("means nothing at level 3", () => {
    const steps =
      "ann raise 3; ann admit ben writer; ben admit phone writer person=ben device=ben → admitByNonAdmin";
    expect(outcomeOf(new SystemScript().play(steps))).toBe("ann:owner ben:writer");
  });
});

describe("a recovery key", () => {
  it("can come from any device, and ranks like a new one", () => {
    const script = play(`ben admit phone writer person=ben; phone admit key writer person=ben kind=recovery
      key revoke phone none → outranked; key admit pad writer person=ben`);
    expect(outcomeOf(script)).toBe("ann:owner ben:writer pad:writer@ben phone:writer@ben");
    expect(namesOf(script.system.recoveryKeysOf(keyOf("pad")))).toBe("key");
  });

  it("is listed and served beside the others, within the limit of devices", () => {
    const keys = Array.from({ length: DEVICES_MAX }, (_, at) => `key${at}`);
    const { system } = play(keys.map((key) => `ben admit ${key} writer person=ben kind=recovery`).join(";"));
    expect(namesOf(system.recoveryKeys())).toBe(keys.join(" "));
    expect(namesOf(system.servedRecoveryKeys())).toBe(keys.slice(0, -1).join(" "));
  });
});
