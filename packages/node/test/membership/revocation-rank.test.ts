/** Who may revoke whom, and what stands in the way otherwise (people.md §2). */
import { describe, expect, it } from "vitest";
import { keyOf, nameOf } from "../../../../test/harness/system-script.ts";
import { judgeRank, obstacleOf } from "../../src/features/membership/members/rules/rank.ts";
import { keysOf, namesOf, rootAfter } from "./scripted-root.ts";

/** Ann is the owner. Ben is an admin: `key` is his phrase, and the others are his devices, oldest first. Cy is a writer. */
const TEAM = `ann admit key admin person=key kind=recovery; key admit laptop admin person=key; key admit phone admin person=key
  ann admit cy writer;`;
const NEW_PHRASE = "phone admit key2 admin person=key kind=recovery";

describe("a revocation", () => {
  // prettier-ignore
  it.each([
    ["of a lower role is allowed", "phone", "cy", "", "revoke cy"],
    ["of younger keys of the own person is allowed", "key", "laptop phone", "", "revoke laptop phone"],
    ["of an older key is refused", "phone", "laptop", "", "refused by laptop"],
    ["of the actor itself is refused", "phone", "phone", "", "refused by phone"],
    ["is refused as a whole", "laptop", "phone key", "", "refused by key"],
    ["is refused by the highest target", "cy", "laptop key phone", "", "refused by key"],
    ["includes a former key that the actor outranks", "key", "laptop phone", "laptop step-down none", "revoke laptop phone"],
    ["skips a former key that it does not outrank", "phone", "laptop pad", "laptop step-down none; key admit pad admin person=key", "revoke pad"],
    ["skips it if a device is left beside a phrase",
      "phone", "laptop key2 pad", `laptop step-down none; ${NEW_PHRASE}; key admit pad admin person=key`, "revoke key2 pad"],
    ["does not skip it if no device is left", "phone", "laptop key2", `laptop step-down none; ${NEW_PHRASE}`, "refused by laptop"],
  ])("%s", (_, actor, targets, steps, expected) => {
    expect(verdictOn(steps, { actor, targets, isOfDevice: false })).toBe(expected);
  });

  // prettier-ignore
  it.each([
    ["skips a former key that it has added", "key2 laptop", "revoke key2"],
    ["never skips that one", "laptop pad", "refused by laptop"],
  ])("of one key %s", (_, targets, expected) => {
    const steps = `laptop step-down none; ${NEW_PHRASE}; key admit pad admin person=key`;
    expect(verdictOn(steps, { actor: "phone", targets, isOfDevice: true })).toBe(expected);
  });
});

function verdictOn(
  steps: string,
  { actor, targets, isOfDevice }: { actor: string; targets: string; isOfDevice: boolean },
): string {
  const verdict = judgeRank(rootAfter(TEAM + steps), {
    actor: keyOf(actor),
    targets: keysOf(targets),
    isOfDevice,
  });
  return verdict.kind === "allowed"
    ? `revoke ${namesOf(verdict.targets)}`
    : `refused by ${nameOf(verdict.target)}`;
}

describe("the obstacle for Ben's phone", () => {
  // prettier-ignore
  it.each([
    // target   phrase    lost   steps
    ["laptop", "none",  "",    "", "needs-phrase"],
    ["laptop", "none",  "key", NEW_PHRASE, "needs-earlier-phrase"],
    ["laptop", "given", "key", NEW_PHRASE, "needs-earlier-phrase"],
    ["laptop", "none",  "",    "key step-down none", "is-older-own-device"],
    ["laptop", "given", "",    `key step-down none; ${NEW_PHRASE}`, "outranks-given-phrase"],
    ["key",    "none",  "",    "", "is-own-phrase"],
    ["key",    "none",  "key", NEW_PHRASE, "is-earlier-phrase"],
    ["key",    "given", "",    NEW_PHRASE, "is-earlier-phrase"],
    ["ann",    "none",  "",    "", "outranks-this-node"],
    ["ann",    "given", "",    "", "outranks-given-phrase"],
    ["phone",  "none",  "key", "", "outranks-this-node"],
  ])("to revoke %s, with the phrase %s and the lost phrases [%s], after [%s], is %s", (target, phrase, lost, steps, expected) => {
    const root = rootAfter(TEAM + steps, { self: "phone" });
    expect(obstacleOf(root, keyOf(target), { hasGivenPhrase: phrase === "given", lostPhrases: keysOf(lost) })).toBe(expected);
  });
});
