/** The rules of encryption.md §2: who gets a key. */
import { compareBytes, concatBytes, sha256 } from "@lattice/model";
import { expect, it } from "vitest";
import { keyOf, nameOf, SystemScript } from "../../../test/harness/system-script.ts";
import { basisOf, isAboutMembers, recipientsOf } from "../src/index.ts";
import { INVITES_MAX } from "../src/limits.ts";

const TEAM = "ann raise 3; ann admit ben admin;";
const TOKEN = "ben admit token writer person=token kind=invite;";

it.each([
  ["ann admit cy reader", true],
  ["ann revoke ben none", true],
  ["ben step-down none", true],
  ["ann invite i reader", true],
  ["ann uninvite i", true],
  ["ben redeem cy invite=i", true],
  ["ann raise 4", true],
  ["ann name-store x", false],
  ["ben name-device x", false],
  ["ann mark archived", false],
])("the op «%s» changes the basis: %s", (step, isAbout) => {
  expect(isAboutMembers(new SystemScript().play(step).steps[0]!.op)).toBe(isAbout);
});

it("the basis is the hash of the ids in a row", () => {
  const ids = new SystemScript().play(TEAM).steps.map(({ id }) => id);
  expect(basisOf(ids)).toEqual(sha256(concatBytes(...ids)));
});

// prettier-ignore
it.each([
  ["devices, also of readers", "ann admit cy reader; ben admit phone reader person=ben", "ann ben cy phone"],
  ["no removed member", "ann revoke ben none", "ann"],
  ["no member that has left", "ben step-down none", "ann"],
  ["present recovery keys", "ben admit key admin person=ben kind=recovery; ann admit old owner person=ann kind=recovery; ann revoke old none", "ann ben key"],
  ["open invites", TOKEN, "ann ben token"],
  ["no closed invite", `${TOKEN} ben revoke token none`, "ann ben"],
  ["no invite whose inviter has left", `${TOKEN} ben step-down none`, "ann"],
  ["no invite that has stepped down after its use", `${TOKEN} token admit cy writer person=token invite=token; token step-down none`, "ann ben cy"],
])("the recipients are sorted, and have %s", (_, steps, names) => {
  const recipients = recipientsOf(new SystemScript().play(TEAM + steps).system);
  expect(recipients.map(nameOf).sort().join(" ")).toBe(names);
  expect(recipients).toEqual(recipients.toSorted(compareBytes));
});

it("the recipients have only the oldest invites of each person", () => {
  const tokens = Array.from({ length: INVITES_MAX + 1 }, (_, at) => `token${at}`);
  const steps = tokens.map((token) => `ben admit ${token} reader person=ben kind=invite;`);
  const { system } = new SystemScript().play(TEAM + steps.join("") + TOKEN);
  expect(recipientsOf(system)).toEqual(
    ["ann", "ben", "token", ...tokens.slice(0, -1)].map(keyOf).sort(compareBytes),
  );
});
