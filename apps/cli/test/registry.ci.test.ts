import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isOfNode, lineFlagsOf, usageOf } from "../src/commands/command.ts";
import { COMMANDS, findCommand } from "../src/commands/registry.ts";
import { LINE_FLAGS, PROCESS_FLAGS } from "../src/line/invocation.ts";
import { fullHelp, prefixHelp } from "../src/line/help.ts";
import { parseDurationMs } from "../src/line/duration.ts";

describe("the table of commands", () => {
  test("finds each command by its own name", () => {
    for (const command of COMMANDS) expect(findCommand(command.path)).toBe(command);
  });

  test("is complete in the help and the pages that it names", () => {
    const main = fullHelp().join("\n");
    const pages = Array.from(main.matchAll(/^ {2}help ([a-z]+) /gm), ([, word]) => word!);
    expect(pages).toEqual(["keeper", "cluster", "debug"]);
    expect(main).not.toMatch(/^ {2}(keeper start|cluster|debug) /m);
    const help = [main, ...pages.flatMap((word) => prefixHelp([word]))].join("\n");
    for (const command of COMMANDS) {
      expect(help).toContain(usageOf({ ...command, flags: [] }));
      expect(help).toContain(command.summary);
    }
    for (const flag of [...LINE_FLAGS, ...PROCESS_FLAGS]) expect(help).toContain(`--${flag.name}`);
  });

  test("has no flag with the name of a common flag", () => {
    for (const command of COMMANDS) {
      // Some commands use no node, so these flags are free for them.
      const ofProcess = isOfNode(command) ? PROCESS_FLAGS : [];
      const common = [...lineFlagsOf(command), ...ofProcess].map((flag) => flag.name);
      for (const flag of command.flags ?? []) expect(common).not.toContain(flag.name);
    }
  });

  test("allows only the last positional to be optional or to take the rest", () => {
    for (const { positionals = [] } of COMMANDS) {
      const early = positionals.slice(0, -1);
      expect(early.some((positional) => positional.rest === true || positional.optional === true)).toBe(
        false,
      );
    }
  });
});

/**
 * Sources of the command line must not mention store types or their methods, because everything comes from
 * reflection. Only the text of the first steps shows some, and help.ci.test.ts checks that they exist.
 */
describe("names of store types and their methods", () => {
  const ROOT = join(import.meta.dirname, "../../..");
  const sourceOf = (path: string) => readFileSync(join(ROOT, path), "utf8");
  const sources = ["apps/cli/build.ts", "apps/cli/README.md"].concat(
    readdirSync(join(ROOT, "apps/cli/src"), { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".ts"))
      .map((path) => `apps/cli/src/${path}`),
  );
  const protos = ["kvstore", "logstore"].map((name) => sourceOf(`proto/lattice/${name}/v1/${name}.proto`));
  const ofNode = COMMANDS.filter((command) => command.group !== "cluster");
  const own = new Set(ofNode.flatMap((command) => command.path));
  /** Clusters have keys and values of their own, with the terms of etcd. */
  const ofCluster = /^apps\/cli\/src\/(cluster\/|commands\/cluster\.ts)/;
  /** Chooses the process that runs a command, before reflection is loaded. The command does the same in both. */
  const ofRelay = "apps/cli/src/relay/simple-command.ts";
  const methods = protos
    .flatMap((proto) => [...proto.matchAll(/rpc (\w+)/g)].map((match) => match[1]!.toLowerCase()))
    .filter((name) => !own.has(name));

  test("are found, so that the next tests can fail", () => {
    expect(methods.length).toBeGreaterThan(8);
  });

  test.each(sources)("are not mentioned in %s", (path) => {
    const source = sourceOf(path).replace(/^## Clusters$[^]*?^## /m, "## ");
    expect(source).not.toMatch(/core:\w|kvstore|logstore|systemstore/i);
    if (ofCluster.test(path) || path === ofRelay) return;
    // In code, a name would be in quotes; in text, in backquotes or after a prompt.
    // Advice starts with a verb, and the JSON of an import has a field with the name of a method.
    const withoutAdvice = source.replace(/"restore (?=[a-z])|the first "changes"/g, "");
    for (const name of methods)
      expect(withoutAdvice).not.toMatch(new RegExp(`["'\`]${name}["'\` ]|lattice\\S*> ${name}`));
  });
});

test("durations are read with their unit", () => {
  expect(["90s", "30m", "12h", "7d", "2w", "1y"].map(parseDurationMs)).toEqual([
    90_000, 1_800_000, 43_200_000, 604_800_000, 1_209_600_000, 31_536_000_000,
  ]);
  for (const text of ["", "7", "d", "-1d", "1.5h", "7 d", "1x"]) {
    expect(() => parseDurationMs(text)).toThrow("is not a duration");
  }
  expect(() => parseDurationMs("0d")).toThrow("the shortest duration is 1s");
  expect(() => parseDurationMs("10000000s")).toThrow("use a larger unit");
});
