/** What an admin's node writes in a child store about a revocation, and when (weaver.md §7). */
import { describe, expect, it } from "vitest";
import { keyOf } from "../../../../test/harness/system-script.ts";
import {
  completenessOf,
  cutDutyOf,
  type ChildCopy,
} from "../../src/features/membership/members/rules/child-cut.ts";
import { keysOf, rootAfter } from "./scripted-root.ts";

/** This node is Ben's laptop, an admin whose phrase is `key`. Cy is a writer, and Dan is a former admin. */
const TEAM = `ann admit key admin person=key kind=recovery;
  key admit laptop admin person=key; ann admit cy writer; ann admit dan admin; r: ann revoke dan none`;
const CHILD = Uint8Array.of(1);

interface Facts {
  readonly by?: string;
  /** Whether the revoker says that it has written the cut in this child. */
  readonly isListed?: boolean;
  readonly cutBy?: string;
  readonly mayGoBack?: boolean;
  readonly self?: string;
}

describe("the duty of an admin's node", () => {
  // prettier-ignore
  it.each<[string, Facts, string]>([
    ["is to write a cut that the revoker has not written", {}, "write"],
    ["is to wait for a cut that the revoker has written", { isListed: true }, "none"],
    ["is to write that if the revoker is no longer an admin", { isListed: true, by: "dan" }, "write"],
    ["is to write its own cut again, which a crash has lost", { isListed: true, by: "laptop" }, "write"],
    ["is the same for a cut of its phrase", { isListed: true, by: "key" }, "write"],
    ["is to extend the cut of a present admin", { cutBy: "dan ann" }, "extend"],
    ["is to extend it even in a copy that may go back", { cutBy: "ann", mayGoBack: true }, "extend"],
    ["is to repeat the cut of a former admin", { cutBy: "dan" }, "repeat"],
    ["is to repeat that of an admin who is a writer now", { cutBy: "cy" }, "repeat"],
    ["is not to repeat it in a copy that may go back", { cutBy: "dan", mayGoBack: true }, "none"],
    ["is nothing if the revocation has the name of one against itself", { self: "dan" }, "none"],
  ])("%s", (_, { by = "ann", isListed = false, cutBy, mayGoBack = false, self = "laptop" }, expected) => {
    const root = rootAfter(TEAM, { self });
    const revocation = { name: root.script.revocationOf("r"), by: keyOf(by), children: [isListed ? CHILD : Uint8Array.of(2)] };
    const child = { id: CHILD, cutBy: cutBy === undefined ? undefined : keysOf(cutBy), mayGoBack };
    expect(cutDutyOf(root, revocation, child)).toBe(expected);
  });
});

describe("the completeness of a copy", () => {
  const SOUND = { isWhole: true, mayGoBack: false, hasLateWrite: false, sessions: [], mayLackWrites: false };
  const LIVE = { isLive: true };
  const BEHIND = { isLive: false };
  // prettier-ignore
  it.each<[string, Partial<ChildCopy>, string]>([
    ["is likely if nothing speaks against it", {}, "likely"],
    ["is doubtful while all sessions catch up", { sessions: [BEHIND, BEHIND] }, "doubtful"],
    ["is likely once one has caught up", { sessions: [BEHIND, LIVE] }, "likely"],
    ["is doubtful if others have more", { sessions: [LIVE], mayLackWrites: true }, "doubtful"],
    ["is certain with a late write, whatever others have", { hasLateWrite: true, sessions: [BEHIND], mayLackWrites: true }, "certain"],
    ["is doubtful if it lacks writes of this node", { hasLateWrite: true, isWhole: false }, "doubtful"],
    ["is doubtful if it may go back", { hasLateWrite: true, mayGoBack: true }, "doubtful"],
  ])("%s", (_, copy, expected) => expect(completenessOf({ ...SOUND, ...copy })).toBe(expected));
});
