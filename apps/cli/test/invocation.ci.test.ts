import { delimiter } from "node:path";
import { describe, expect, test } from "vitest";
import fc from "fast-check";
import { takeFlags, type Flag } from "../src/line/flags.ts";
import { readInvocation } from "../src/line/invocation.ts";
import { parseListenAddress } from "../src/line/network-flags.ts";

const FLAGS: readonly Flag[] = [
  { name: "store", value: "STORE", help: "" },
  { name: "json", help: "" },
  { name: "listen", value: "HOST", help: "", repeated: true },
];

describe("takeFlags", () => {
  test("takes known flags at any position, and leaves the rest in order", () => {
    const taken = takeFlags(["a", "--json", "-5", "--store", "x", "--other=1", "b=c"], FLAGS);
    expect(taken.words).toEqual(["a", "-5", "--other=1", "b=c"]);
    expect([...taken.switches]).toEqual(["json"]);
    expect(taken.values.get("store")).toEqual(["x"]);
    expect(taken.literal).toBeUndefined();
  });

  test("leaves everything after -- unchanged", () => {
    const taken = takeFlags(["a", "--", "--json", "--"], FLAGS);
    expect(taken).toMatchObject({ words: ["a"], literal: ["--json", "--"] });
  });

  test("does not take a truth value as the value of a switch", () => {
    expect(takeFlags(["--json", "false"], FLAGS).words).toEqual(["false"]);
  });

  test("keeps quotes in values", () => {
    expect(takeFlags(["--store='x'", '"y"'], FLAGS)).toMatchObject({ words: ['"y"'] });
    expect(takeFlags(["--store='x'"], FLAGS).values.get("store")).toEqual(["'x'"]);
  });

  test.each([
    [["--store"], "--store needs a value"],
    [["--store", "--json"], "--store needs a value"],
    [["--store", ""], "--store needs a value"],
    [["--store="], "--store needs a value"],
    [["--json=yes"], "--json takes no value"],
    [["--store", "a", "--store", "b"], "--store is given twice"],
  ])("rejects %j", (words, message) => {
    expect(() => takeFlags(words, FLAGS)).toThrow(message);
  });

  test("property: leaves words that are not known flags unchanged", () => {
    const word = fc.string().filter((text) => !/^--(store|json|listen)(=|$)/.test(text) && text !== "--");
    fc.assert(
      fc.property(fc.array(word), (words) => {
        expect(takeFlags(words, FLAGS).words).toEqual(words);
      }),
    );
  });
});

describe("readInvocation", () => {
  const read = (argv: string[], env = {}, isTerminal = true) => readInvocation(argv, { env, isTerminal });

  test("takes --team before the command, also after other flags", () => {
    const count = (flag: string) => read(["--data", "d", flag, "flat", "count"]);
    expect(count("--team")).toEqual(count("--store"));
  });

  test.each([
    [[], true, "repl"],
    [[], false, "script"],
    [["-"], true, "script"],
    [["--embedded"], true, "repl"],
    [["--embedded"], false, "script"],
    [["--daemon"], true, "daemon"],
    [["--help"], true, "help"],
    [["--version"], false, "version"],
    [["--data", "d", "--version"], false, "version"],
    [["get", "k", "--version", "ab"], false, "one-shot"],
    [["node", "status"], true, "one-shot"],
    [["node", "status", "--help"], true, "one-shot"],
  ])("reads %j with a terminal %j as %s", (argv, isTerminal, mode) => {
    expect(read(argv, {}, isTerminal).mode).toBe(mode);
  });

  test("prefers flags to the environment, and the environment to the defaults", () => {
    const env = {
      LATTICE_DATA: "/env",
      LATTICE_STORE: "s",
      XDG_DATA_HOME: "/xdg",
      LATTICE_LISTEN: "::1, 10.0.0.1:7",
    };
    expect(read(["--data", "/flag", "--store", "t"], env)).toMatchObject({
      dataDirectory: "/flag",
      store: "t",
    });
    expect(read([], env)).toMatchObject({ dataDirectory: "/env", store: "s", network: {} });
    expect(read(["--daemon"], env).network.listen).toEqual([{ host: "::1" }, { host: "10.0.0.1", port: 7 }]);
    expect(read(["--daemon", "--listen", "a:1"], env).network.listen).toEqual([{ host: "a", port: 1 }]);
  });

  test("takes modules of store types from flags and the environment, but only for a node", () => {
    const env = { LATTICE_TYPES: ["/a.js", "", "b"].join(delimiter) };
    expect(read(["--daemon", "--types", "./c.js", "--types=d"], env).types).toEqual([
      "./c.js",
      "d",
      "/a.js",
      "b",
    ]);
    expect(read(["--embedded", "count"], env).types).toEqual(["/a.js", "b"]);
    expect(read(["--daemon"]).types).toEqual([]);
    expect(read(["count"], env).mode).toBe("one-shot");
  });

  test("gives a daemon a page on port 8123, on a chosen port, or none", () => {
    expect(read(["--daemon"]).web).toEqual({ port: 8123, isOptional: true });
    expect(read(["--daemon", "--web", "0"]).web).toEqual({ port: 0, isOptional: false });
    expect(read(["--daemon", "--no-web"], { LATTICE_WEB: "1" }).web).toBeUndefined();
    expect(read(["--daemon"], { LATTICE_WEB: "off" }).web).toBeUndefined();
    expect(read(["--daemon"], { LATTICE_WEB: "81" }).web).toEqual({ port: 81, isOptional: false });
    expect(read(["--daemon", "--web=82"], { LATTICE_WEB: "off" }).web).toMatchObject({ port: 82 });
    expect(read(["--embedded"], { LATTICE_WEB: "81" }).web).toBeUndefined();
    expect(read(["--embedded", "--web", "81"]).web).toMatchObject({ port: 81 });
    expect(read(["--daemon", "--web-remote", "8443"]).web?.remote).toEqual({ port: 8443 });
    expect(read(["--daemon", "--web-remote=[::]:1", "--web-cert=/c", "--web-key=/k"]).web?.remote).toEqual({
      host: "::",
      port: 1,
      certificate: { certFile: "/c", keyFile: "/k" },
    });
  });

  test("gives a node the clusters from the flag or the environment", () => {
    const env = { LATTICE_ENDPOINTS: "a:1, b:2,", LATTICE_USER: "ada:secret" };
    expect(read(["--daemon"], env).clusters).toEqual({
      endpoints: ["a:1", "b:2"],
      user: { name: "ada", password: "secret" },
    });
    expect(read(["--embedded", "--endpoints", "c:3"], { LATTICE_ENDPOINTS: "a:1" }).clusters).toEqual({
      endpoints: ["c:3"],
      user: undefined,
    });
    expect(read(["--daemon"]).clusters).toBeUndefined();
    expect(read(["count"], env).clusters).toBeUndefined();
  });

  test("gives a daemon a log, and an embedded node only on request", () => {
    expect(read(["--daemon"]).log).toEqual({ level: "info", format: undefined });
    expect(read(["--daemon"], { LATTICE_LOG_LEVEL: "error", LATTICE_LOG_FORMAT: "json" }).log).toEqual({
      level: "error",
      format: "json",
    });
    expect(read(["--daemon", "--log-level=debug"], { LATTICE_LOG_LEVEL: "error" }).log?.level).toBe("debug");
    expect(read(["--embedded"], { LATTICE_LOG_LEVEL: "error" }).log).toBeUndefined();
    expect(read(["--embedded", "--log-level", "warn"]).log?.level).toBe("warn");
  });

  test("keeps a command's own flags and everything after --", () => {
    expect(read(["store", "create", "--root", "--json", "--", "--x"])).toMatchObject({
      words: ["store", "create", "--root", "--", "--x"],
      json: true,
    });
  });

  test.each([
    [["--daemon", "--embedded"], "not both"],
    [["--daemon", "node", "status"], "--daemon takes no command"],
    [["--listen", "x"], "--listen needs --daemon or --embedded"],
    [["--types", "x"], "--types needs --daemon or --embedded"],
    [["--data", ""], "--data needs a value: --data DIR"],
    [["--daemon", "--types", ""], "--types needs a value"],
    [["--web", "1"], "--web and --no-web need --daemon or --embedded"],
    [["--no-web", "get", "a"], "--web and --no-web need --daemon or --embedded"],
    [["--endpoints", "a:1"], "--endpoints needs --daemon, --embedded"],
    [["--web-remote", "1"], "--web-remote needs the web page"],
    [["--daemon", "--no-web", "--web-remote", "1"], "--web-remote needs the web page"],
    [["--daemon", "--web-remote", "laptop"], "is not [HOST:]PORT"],
    [["--daemon", "--web-remote", "1", "--web-key", "k"], "together"],
    [["--daemon", "--web-cert", "c", "--web-key", "k"], "need --web-remote"],
    [["--daemon", "--web", "x"], '--web: "x" is not a port'],
    [["--daemon", "--web", "65536"], "is not a port"],
    [["--daemon", "--web", "1", "--no-web"], "not both"],
    [["--daemon", "--log-level", "loud"], "use one of error, warn, info, debug"],
    [["--daemon", "--log-format", "xml"], "use one of text, json"],
    [["--log-level", "info"], "--log-level and --log-format need"],
    [["--frobnicate"], "unknown flag --frobnicate"],
    [["-x"], "unknown flag -x"],
    [["--daemon", "--frobnicate"], "unknown flag --frobnicate"],
  ])("rejects %j", (argv, message) => {
    expect(() => read(argv)).toThrow(message);
  });
});

describe("parseListenAddress", () => {
  test.each([
    ["0.0.0.0", "0.0.0.0", undefined],
    ["0.0.0.0:4001", "0.0.0.0", 4001],
    ["example.org:1", "example.org", 1],
    ["[::1]:4001", "::1", 4001],
    ["[::]", "::", undefined],
    ["::1", "::1", undefined],
  ])("reads %s", (text, host, port) => {
    expect(parseListenAddress(text)).toEqual(port === undefined ? { host } : { host, port });
  });

  test.each(["", ":1", "a:b", "a:99999", "[x]:1", "a:1:2z"])("rejects %j", (text) => {
    expect(() => parseListenAddress(text)).toThrow("is not an address");
  });
});

describe("network flags", () => {
  const read = (words: string[], env = {}) => readInvocation(words, { env, isTerminal: false });

  test("reach the node", () => {
    const flags = ["--daemon", "--no-discovery", "--no-port-mapping", "--relay-quota", "2"];
    expect(read(flags, { LATTICE_ANNOUNCE: "a:1, b" }).network).toEqual({
      announce: ["a:1", "b"],
      discovery: false,
      portMapping: false,
      relayQuotaBytes: 2 << 20,
    });
    expect(read(["--embedded", "--no-relay"]).network).toEqual({ relayQuotaBytes: 0 });
    expect(read(["--daemon", "--browser-port", "7"]).network).toEqual({ browsers: { port: 7 } });
  });

  test.each([
    ["--announce a peer list", "--announce needs --daemon or --embedded"],
    ["--daemon --browser-port 65535", "not a port from 1 to 65534"],
    ["--daemon --relay-quota 1G", "not a whole number of MiB"],
    ["--daemon --relay-quota 1 --no-relay", "not both"],
  ])("%s is refused", (line, text) => expect(() => read(line.split(" "))).toThrow(text));
});
