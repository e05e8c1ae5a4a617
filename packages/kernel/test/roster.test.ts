import { Role } from "@lattice/systemstore";
import { describe, expect, it } from "vitest";
import { keyOf, SystemScript } from "../../../test/harness/system-script.ts";
import { RootRoles } from "../src/core/root-roles.ts";
import { Roster } from "../src/core/roster.ts";

const TEAM = `b: ann admit bob admin; c: ann admit cy admin; d: ann admit dan writer; ann admit eve reader
  ann admit fay admin; ann revoke fay writer; ann revoke fay none;`;
const NAMES = ["ann", "bob", "cy", "dan", "eve", "fay", "stranger"];

function rosterOf(steps: string, self = "ann"): Roster {
  return new Roster(keyOf(self), new SystemScript().play(steps).system, undefined);
}

describe.each([
  ["a root", (root: SystemScript) => new Roster(keyOf("dan"), root.system, undefined)],
  [
    "a child",
    (root: SystemScript) =>
      new Roster(keyOf("dan"), new SystemScript({ root }).system, new RootRoles(() => root.system)),
  ],
])("the roster of %s", (_, open) => {
  type Question = (roster: Roster, key: ReturnType<typeof keyOf>, root: SystemScript) => boolean;

  it.each<[string, Question, string]>([
    ["can read", (roster, key) => roster.can(key, "read"), "ann bob cy dan eve"],
    ["can write", (roster, key) => roster.can(key, "write"), "ann bob cy dan"],
    ["can administer", (roster, key) => roster.can(key, "admin"), "ann bob cy"],
    ["owns", (roster, key) => roster.can(key, "own"), "ann"],
    ["was an admin before Cy", (roster, key, root) => roster.can(key, "admin", root.idOf("c")), "ann bob"],
    ["has the role of a writer", (roster, key) => roster.hasRole(key, Role.WRITER), "ann bob cy dan"],
    ["can admit a reader", (roster, key) => roster.canGrant(key, Role.READER), "ann bob cy"],
    ["can admit an owner", (roster, key) => roster.canGrant(key, Role.OWNER), "ann"],
    [
      "would rise as a writer",
      (roster, key) => roster.changeTo(key, Role.WRITER) === "raise",
      "eve fay stranger",
    ],
    ["would sink as a writer", (roster, key) => roster.changeTo(key, Role.WRITER) === "lower", "ann bob cy"],
    ["would stay as a writer", (roster, key) => roster.changeTo(key, Role.WRITER) === "none", "dan"],
    ["outranks Cy", (roster, key) => roster.outranks(key, keyOf("cy")), "ann bob"],
    ["may revoke Cy", (roster, key) => roster.mayRevoke(key, keyOf("cy")), "ann bob"],
    ["may revoke Eve", (roster, key) => roster.mayRevoke(key, keyOf("eve")), "ann bob cy"],
    ["may revoke a stranger", (roster, key) => roster.mayRevoke(key, keyOf("stranger")), "ann bob cy"],
    ["may change members", (roster, key) => roster.mayChangeMembers(key), "ann bob cy"],
    ["is the last owner", (roster, key) => roster.isLastOwner(key), "ann"],
    ["was admitted", (roster, key) => roster.wasAdmitted(key), "ann bob cy dan eve fay"],
    ["was last a writer", (roster, key) => roster.lastRoleOf(key) === Role.WRITER, "dan fay"],
    ["has a grant", (roster, key) => roster.grantsOf(key).length > 0, "ann bob cy dan eve fay"],
  ])("knows who %s", (_question, ask, names) => {
    const root = new SystemScript().play(TEAM);
    expect(NAMES.filter((name) => ask(open(root), keyOf(name), root)).join(" ")).toBe(names);
  });

  it("caps a role at that of this node, and leaves out the grants below a member's role", () => {
    const root = new SystemScript().play(`${TEAM} up: ann admit eve admin`);
    const roster = open(root);
    expect([Role.READER, Role.OWNER].map((role) => roster.capped(role))).toEqual([Role.READER, Role.WRITER]);
    expect(roster.grantsOf(keyOf("eve")).map(({ id }) => id)).toEqual([root.idOf("up")]);
  });
});

it("gives nobody a right while the root is closed", () => {
  const child = new SystemScript({ root: new SystemScript() });
  const roster = new Roster(keyOf("ann"), child.system, new RootRoles(() => undefined));
  expect([roster.can(keyOf("ann"), "read"), roster.members(), roster.isSoleAdmin]).toEqual([
    false,
    [],
    false,
  ]);
});

it("takes roles that have no history", () => {
  const roles = { roleNow: () => Role.ADMIN, roleAt: () => Role.ADMIN };
  const ann = keyOf("ann");
  const bob = keyOf("bob");
  const roster = new Roster(ann, new SystemScript({ root: new SystemScript() }).system, roles);
  expect([
    roster.can(bob, "admin"),
    roster.outranks(ann, bob),
    roster.mayRevoke(ann, bob),
    roster.isSoleAdmin,
  ]).toEqual([true, false, false, false]);
});

describe("with people", () => {
  const BEN = "ann raise 3; ann admit ben writer; ben admit phone writer person=ben;";

  // prettier-ignore
  it.each([
    ["an older key revokes a younger one", "", "ben", "phone", true],
    ["a younger key does not", "", "phone", "ben", false],
    ["no key revokes itself", "ann admit ben admin", "ben", "ben", false],
    ["a writer revokes no other person", "ann admit cy reader", "ben", "cy", false],
    ["a writer revokes a key whose admission it may not have seen", "", "ben", "stranger", true],
    ["an older key needs the role of the younger", "ann revoke ben reader", "ben", "phone", false],
    ["an older key needs to end every grant", "ann admit phone admin person=ben", "ben", "phone", false],
    ["an older key ends what is left of a grant", "ann revoke ben reader; ann revoke phone none", "ben", "phone", true],
    ["a removed key revokes nothing", "ann revoke ben none", "ben", "stranger", false],
    ["a grant that was ended gives no seniority", "r: ann revoke ben none; ann admit ben writer after=r; ann revoke phone none", "ben", "phone", false],
    ["one senior grant is enough", "ann admit ben admin; ann admit phone admin person=ben; ann revoke ben writer; ann revoke phone writer", "ben", "phone", true],
    ["a grant in another person does not protect a key", "ann admit phone admin", "ben", "phone", true],
    ["seniority in another person does not count", "ann admit cy writer; cy admit pad writer person=cy; cy admit ben writer person=cy", "ben", "pad", false],
    ["a key in two people revokes in each", "ann admit cy writer; cy admit ben writer person=cy", "ben", "phone", true],
    ["a step down lowers the rank of another person", "ann admit cy admin; ann admit dan admin; cy step-down writer", "dan", "cy", true],
    ["but not that of an invite", "ann admit token admin person=token kind=invite; ann admit dan admin; token step-down none", "dan", "token", false],
    ["or of a key of the same person", "ann admit cy admin; cy admit pad admin person=cy; cy step-down none", "pad", "cy", false],
    ["a removed device keeps its rank in its person, because the removal may be undone", "ann admit cy admin; cy admit pad admin person=cy; cy admit pc admin person=cy; cy revoke pad none", "pc", "pad", false],
    ["an older device removes it again", "ann admit cy admin; cy admit pad admin person=cy; cy admit pc admin person=cy; cy revoke pc none", "pad", "pc", true],
    ["a revocation lowers the rank of any key", "ann admit cy admin; cy admit pad admin person=cy; ann revoke cy writer", "pad", "cy", true],
  ])("%s", (_, steps, member, other, may) => {
    expect(rosterOf(BEN + steps).mayRevoke(keyOf(member), keyOf(other))).toBe(may);
  });

  it("a reader may change members", () => {
    expect(rosterOf(`${BEN} ann admit cy reader`).mayChangeMembers(keyOf("cy"))).toBe(true);
  });

  it.each([
    ["ann admit pad owner person=ann", false, true],
    ["ann admit cy owner", false, false],
  ])(
    "after «%s», Ann is the last owner as a device: %s, and as a person: %s",
    (steps, asDevice, asPerson) => {
      const roster = rosterOf(BEN + steps);
      const ann = keyOf("ann");
      expect([roster.isLastOwner(ann), roster.isLastOwner(ann, { isPerson: true })]).toEqual([
        asDevice,
        asPerson,
      ]);
    },
  );
});

it("is the sole admin only if nobody else was ever admitted", () => {
  const rosters = [rosterOf(""), rosterOf("", "bob"), rosterOf("ann admit bob reader; ann revoke bob none")];
  expect(rosters.map(({ isSoleAdmin }) => isSoleAdmin)).toEqual([true, false, false]);
});

it("names the last role of a member whose admission is cut", () => {
  const roster = rosterOf("ann admit bob admin; bob admit cy writer; ann revoke bob none keeps=nothing");
  expect(roster.lastRoleOf(keyOf("cy"))).toBe(Role.WRITER);
});

it("gives as evidence its own grants, and the latest change of the members by each other author", () => {
  const root = new SystemScript()
    .play(`${TEAM} r: bob revoke eve none; bob name-store x; s: cy step-down writer
    a: ann admit gus admin; g: gus admit dan admin; dan admit hal reader`);
  const evidenceOf = (name: string) => new Roster(keyOf(name), root.system, undefined).evidence();
  expect(evidenceOf("dan")).toEqual(["a", "r", "s", "g", "d"].map((label) => root.idOf(label)));
  expect(evidenceOf("stranger")).toHaveLength(5);
});
