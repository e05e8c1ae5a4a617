import { describe, expect, it } from "vitest";
import { adviceIn, coded, codeIn, LatticeError, reasonOf } from "@lattice/model";
import {
  failureToReport,
  mayAskNext,
  planRecovery,
  type RecoveryFacts,
} from "../../src/features/membership/account/recovery/recovery-plan.ts";
import { explainForRecovery } from "../../src/features/membership/account/sources/explain-for-recovery.ts";
import { judgeCopy, type CopyFacts } from "../../src/features/membership/people/judge-copy.ts";

describe("a recovery", () => {
  const NEW_DEVICE: RecoveryFacts = {
    copy: "none",
    hasEnded: false,
    isLocked: false,
    hasAddress: false,
    isMoving: false,
  };

  it.each<[string, Partial<RecoveryFacts>, ReturnType<typeof planRecovery>]>([
    ["a new device needs an address", {}, "needs-address"],
    ["a new device asks at the address", { hasAddress: true }, "ask-address"],
    ["a device of the account joins nothing", { copy: "own" }, "inside"],
    ["an address does not make it join", { copy: "own", hasAddress: true }, "inside"],
    ["a removed device joins again", { copy: "own", hasEnded: true }, "ask-keepers-and-devices"],
    ["a device without keys joins again", { copy: "own", isLocked: true }, "ask-keepers-and-devices"],
    ["an imported copy names its keepers", { copy: "imported" }, "ask-keepers"],
    ["an address goes before a copy", { copy: "own", hasEnded: true, hasAddress: true }, "ask-address"],
    ["a moving device asks its teams", { isMoving: true }, "ask-teams"],
    ["an address goes before the teams", { isMoving: true, hasAddress: true }, "ask-address"],
    ["a copy goes before the teams", { isMoving: true, copy: "imported" }, "ask-keepers"],
  ])("%s", (_, facts, verdict) => {
    expect(planRecovery({ ...NEW_DEVICE, ...facts })).toBe(verdict);
  });
});

describe("peers that are asked one by one", () => {
  const failure = (code: LatticeError["code"]): LatticeError => new LatticeError(code, "it has failed");

  it.each([
    ["not-found", true],
    ["unavailable", true],
    ["permission-denied", false],
    ["cancelled", false],
  ] as const)("after %s, the next one is asked: %s", (code, isAsked) => {
    expect(mayAskNext(failure(code))).toBe(isAsked);
  });

  it.each([
    [[], undefined],
    [["not-found", "not-found"], "not-found"],
    [["not-found", "unavailable", "not-found"], "unavailable"],
  ] as const)("the failures %j are reported as %s", (codes, reported) => {
    expect(failureToReport(codes.map(failure))?.code).toBe(reported);
  });
});

describe("the failure of a recovery's join", () => {
  const UNREACHABLE = new LatticeError("unavailable", coded("nobody-reachable", {}, "nobody answers"));
  const RESTORED = new LatticeError(
    "invite-invalid",
    coded("keeper-restored", { keeper: "cloud", fromMs: 0 }, "it was restored"),
  );
  const UNKNOWN = new LatticeError("invite-invalid", "no such invite");

  function explained(cause: unknown, options?: { isPhraseRight: boolean }): LatticeError {
    try {
      return explainForRecovery(cause, options);
    } catch (error) {
      return error as LatticeError;
    }
  }

  it.each([
    ["nobody answers", UNREACHABLE, "unavailable", "keeper-unreachable", []],
    ["a restored keeper lacks the account", RESTORED, "not-found", "keeper-restored", []],
    ["the peer lacks the account", UNKNOWN, "not-found", "account-not-found", ["join-team", "save-account"]],
  ])("%s", (_, cause, code, problem, advice) => {
    const error = explained(cause);
    expect(error).toMatchObject({ code, cause });
    expect(codeIn(reasonOf(error))?.code).toBe(problem);
    expect(adviceIn(reasonOf(error)).map(({ kind }) => kind)).toEqual(advice);
  });

  it("doubts the phrase unless it is known to be right", () => {
    expect(explained(UNKNOWN).message).toContain("check the phrase");
    expect(explained(UNKNOWN, { isPhraseRight: true }).message).toMatch(/^the phrase is right/);
  });

  it("stays as it is for any other cause", () => {
    const cause = new LatticeError("permission-denied", "it is refused");
    expect(explained(cause)).toBe(cause);
  });
});

describe("a recovery from an imported copy, without any peer", () => {
  const NEW_NODE: CopyFacts = { knowsNode: false, isLocked: true, isOwnPhrase: false, opensKey: true };

  it.each<[string, Partial<CopyFacts>, ReturnType<typeof judgeCopy>]>([
    ["the phrase admits a new node", {}, "admit"],
    ["it does so in a plain store too", { isLocked: false }, "admit"],
    ["a wrong or removed phrase admits nobody", { opensKey: false }, "no-help"],
    [
      "after a crash, an admitted node only gets its keys",
      { knowsNode: true, isOwnPhrase: true },
      "fetch-keys",
    ],
    ["another person's phrase brings no keys", { knowsNode: true }, "no-help"],
    [
      "a removed node is not admitted again",
      { knowsNode: true, isOwnPhrase: true, isLocked: false },
      "no-help",
    ],
  ])("%s", (_, facts, verdict) => {
    expect(judgeCopy({ ...NEW_NODE, ...facts })).toBe(verdict);
  });
});
