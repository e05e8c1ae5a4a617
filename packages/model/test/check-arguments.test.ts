import { describe, expect, it } from "vitest";
import { checkArguments, checkCalls, type CallRules } from "../src/check-arguments.ts";

interface Options {
  readonly dryRun?: boolean | undefined;
  readonly role?: "reader" | "writer" | undefined;
  readonly expiresMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly web?: { readonly port: number } | undefined;
}

interface Calls {
  remove(member: string, options?: Options): Promise<string>;
  destroy(): Promise<string>;
  url(path: string): string;
}

const RULES: CallRules<Calls> = {
  rejecting: {
    remove: [
      "the member: string",
      {
        dryRun: "boolean?",
        role: '"reader"|"writer"?',
        expiresMs: "number?",
        signal: "signal?",
        web: { port: "number" },
      },
    ],
    destroy: [],
  },
  throwing: { url: ["the path: string"] },
};

const calls: Record<keyof Calls, (...given: never[]) => unknown> = checkCalls<Calls>(
  "team.",
  { remove: async (member) => member, destroy: async () => "destroyed", url: (path) => path },
  RULES,
);
const call = (name: keyof Calls, ...given: unknown[]): unknown => calls[name](...(given as never[]));

describe("a checked call", () => {
  it.each<[unknown[], string]>([
    [["ben", { dryrun: true }], 'team.remove has no option "dryrun"; did you mean "dryRun"?'],
    [
      ["ben", { "a\nb": 1 }],
      'team.remove has no option "a\\nb"; it has dryRun, role, expiresMs, signal, web',
    ],
    [
      ["ben", { toString: 1 }],
      'team.remove has no option "toString"; it has dryRun, role, expiresMs, signal, web',
    ],
    [["ben", { dryRun: "false" }], "team.remove: dryRun must be a boolean, not a string"],
    [["ben", { dryRun: null }], "team.remove: dryRun must be a boolean, not null"],
    [["ben", { role: "Reader" }], 'team.remove: role must be "reader" or "writer", not "Reader"'],
    [["ben", { expiresMs: NaN }], "team.remove: expiresMs must be a number, not NaN"],
    [
      ["ben", { signal: new AbortController() }],
      "team.remove: signal must be an AbortSignal, not an AbortController",
    ],
    [["ben", { web: { port: 1, prot: 2 } }], 'team.remove: web has no option "prot"; did you mean "port"?'],
    [["ben", "reader"], "team.remove needs an object with options such as { dryRun }, not a string"],
    [
      ["ben", AbortSignal.abort()],
      "team.remove needs an object with options such as { dryRun }, not an AbortSignal",
    ],
    [["ben", {}, { dryRun: true }], 'team.remove has no option "dryRun"; it has none'],
    [[], "team.remove: the member must be a string, not undefined"],
  ])("rejects %j", async (given, message) => {
    await expect(call("remove", ...given)).rejects.toMatchObject({ code: "invalid-argument", message });
  });

  it("throws if it returns no promise", () => {
    expect(() => call("url", 7)).toThrow("team.url: the path must be a string, not a number");
  });

  it("takes an undefined option as absent, and a controller as { signal }", async () => {
    expect(await call("remove", "ben", { dryRun: undefined, other: undefined })).toBe("ben");
    expect(await call("remove", "ben", new AbortController())).toBe("ben");
  });

  it("works as a callback", async () => {
    expect(await call("destroy", new Event("click"))).toBe("destroyed");
    expect(await call("remove", "ben", 1, ["ann", "ben"])).toBe("ben");
  });
});

it("does not compile unless the rules equal the type", () => {
  const options: { readonly force?: boolean } = {};
  // @ts-expect-error -- The rules lack an option.
  checkArguments("erase", [options], [{}]);
  // @ts-expect-error -- The rules have an option that the type lacks.
  checkArguments("erase", [options], [{ force: "boolean?", dryRun: "boolean?" }]);
  // @ts-expect-error -- The rule has another kind.
  expect(() => checkArguments("erase", [options], [{ force: "string" }])).toThrow("force must be a string");
});
