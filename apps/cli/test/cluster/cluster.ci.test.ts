/** Tests `lattice cluster` with members in this process. */
import { lstatSync, readdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { damageLog } from "../../../../test/harness/clusters/damage-log.ts";
import { until } from "../../../../test/harness/until.ts";
import { start } from "../harness.ts";
import { ClusterCommands, stop } from "./cluster-commands.ts";

const ID = /^[0-9a-f]+$/;

describe("keys", () => {
  test("and values are literal after --", async () => {
    const cluster = await ClusterCommands.ofRunning("n1");
    for (const text of ["-", "@x", "hex:00", "--help"]) {
      await cluster.answer("put", "--", text, text);
      expect(await cluster.answer("get", `text:${text}`)).toBe(text);
      expect(await cluster.answer("del", "--", text)).toBe("1");
    }
    await cluster.answer("put", "hex:6b", "--", "hex:00");
    expect(await cluster.answer("txn", "--then", "put -- @k -", "--then", "get -- k")).toBe(
      "then\n  k  hex:00",
    );
  });

  test("are written, read, compared and deleted", async () => {
    const cluster = await ClusterCommands.ofRunning("n1");
    expect(await cluster.run("put", "color", "red")).toEqual({ code: 0, out: "", err: "" });
    expect(await cluster.run("put", "count", "hex:00ff")).toMatchObject({ code: 0 });
    expect(await cluster.answer("get", "color")).toBe("red");
    expect(await cluster.answer("get", "count", "--hex")).toBe("00ff");
    await cluster.run("put", "line", "secret\r");
    expect((await cluster.run("get", "line")).out).toBe("secret\r\n");
    await cluster.run("del", "line");
    expect(await cluster.answer("get", "co", "--prefix")).toBe("color  red\ncount  0x00ff");
    expect(
      await cluster.answer("get", "co", "--prefix", "--keys-only", "--sort-by", "mod", "--order", "descend"),
    ).toBe("count\ncolor");
    expect(await cluster.answer("get", "", "--from-key", "--count-only")).toBe("2");
    expect(await cluster.answer("put", "color", "blue", "--prev-kv")).toBe("red");
    const before = JSON.parse(await cluster.answer("get", "color", "--json")) as {
      kvs: { mod_revision: number }[];
    };
    const revision = before.kvs[0]!.mod_revision - 1;
    expect(await cluster.answer("get", "color", "--rev", String(revision))).toBe("red");
    expect(
      await cluster.answer(
        "txn",
        "--if",
        "value(color) = blue",
        "--then",
        "put color 'light green'",
        "--then",
        "get color",
      ),
    ).toBe("then\n  color  light green");
    expect(
      await cluster.answer(
        "txn",
        "--if",
        "version(color) > 100",
        "--then",
        "del color",
        "--else",
        "get color",
      ),
    ).toBe("else\n  color  light green");
    expect(await cluster.answer("del", "co", "--prefix")).toBe("2");
    expect(await cluster.run("get", "color")).toEqual({ code: 1, out: "", err: "error: not found\n" });
    expect(await cluster.run("compact", "99")).toMatchObject({
      code: 1,
      err: "error: etcdserver: mvcc: required revision is a future revision\n",
    });
  });

  test("are watched from a revision until a signal", async () => {
    const cluster = await ClusterCommands.ofRunning("n1");
    await cluster.answer("put", "a/1", "one");
    const watching = start(["cluster", "watch", "a/", "--prefix", "--rev", "1"], { env: cluster.env });
    await watching.output.until((text) => text.includes("one"));
    await cluster.answer("put", "a/2", "two");
    await cluster.answer("put", "b", "other");
    await cluster.answer("del", "a/1");
    await watching.output.until((text) => text.includes("delete"));
    watching.signal("SIGTERM");
    expect(await watching.exit).toBe(0);
    expect(watching.output.text).toBe("put  a/1  one\nput  a/2  two\ndelete  a/1\n");
  });

  test("are deleted with their lease", async () => {
    const cluster = await ClusterCommands.ofRunning("n1");
    const lease = await cluster.answer("lease", "grant", "1000");
    expect(lease).toMatch(ID);
    await cluster.answer("put", "mine", "x", "--lease", lease);
    expect(await cluster.answer("lease", "ttl", lease)).toMatch(
      /^granted {2}1000 s\nleft {5}\d+ s\nkey {6}mine$/,
    );
    expect(await cluster.answer("lease", "keep-alive", lease, "--once")).toBe(`${lease}  1000 s`);
    expect(await cluster.answer("lease", "list")).toBe(lease);
    await cluster.answer("lease", "revoke", lease);
    expect(await cluster.run("get", "mine")).toMatchObject({ code: 1, err: "error: not found\n" });
    expect(await cluster.run("lease", "ttl", lease)).toMatchObject({ code: 1 });
    expect(await cluster.run("put", "mine", "x", "--lease", lease)).toMatchObject({
      err: "error: etcdserver: requested lease not found\n",
    });
  });
});

test("a member does not start with another type for an existing store", async () => {
  const cluster = await ClusterCommands.ofEmpty("n1");
  const first = await cluster.begin("n1", [...cluster.initial("n1"), "--store", "notes=core:kvstore"]);
  await until(() => cluster.answer("store", "notes", "put", "color", "blue"));
  await stop(first);
  await expect(cluster.begin("n1", ["--store", "notes=core:logstore"])).rejects.toThrow(
    'error: the store "notes" has the type core:kvstore, not core:logstore',
  );
});

describe("the command line", () => {
  test.each([
    [["cluster"], '"cluster" needs one of: start, put, get,'],
    [["cluster", "member"], '"cluster member" needs one of: list, add, promote, remove, update'],
    [["cluster", "membr", "list"], 'unknown command "cluster membr"; did you mean "member"?'],
    [["cluster", "member", "lst"], 'unknown command "cluster member lst"; did you mean "list"?'],
    [["cluster", "get", "a", "b", "--prefix"], "use only one of END, --prefix and --from-key"],
    [
      ["cluster", "get", "a", "--sort-by", "size"],
      '--sort-by: "size" is not one of: key, version, create, mod, value',
    ],
    [["cluster", "txn", "--if", "color = red", "--then", "get a"], '"color = red" is not a condition'],
    [["cluster", "txn", "--then", "set a b"], '"set a b" is not an operation'],
    [["cluster", "txn"], "there is nothing to do"],
    [["cluster", "lease", "revoke", "xyz"], 'id: "xyz" is not an id'],
    [["cluster", "get", "a", "--endpoints", "nowhere:port"], '"nowhere:port" is not an endpoint'],
    [["cluster", "start", "--data", "x"], "--name is missing"],
    [["cluster", "start", "--name", "n1"], "--data is missing"],
    [
      ["cluster", "start", "--name", "n1", "--data", "x", "--initial", "n1"],
      "not of the form NAME=HOST:PORT",
    ],
    [["cluster", "start", "--name", "n1", "--data", "x", "--client-cert-auth"], "need TLS"],
    [
      ["cluster", "start", "--name", "n1", "--data", "x", "--advertise-client", "bad url"],
      '"bad url" has no port',
    ],
    [["cluster", "start", "--name", "n1", "--data", "x", "--election-timeout", "100"], "must be longer than"],
    [["cluster", "start", "--name", "n1", "--data", "x", "--cert-file", "nope.pem"], "does not exist"],
    [["cluster", "get", "a", "--cacert", "/dev/null"], 'the file "/dev/null" is not a PEM file'],
    [["cluster", "get", "a", "--store", "s"], "unknown flag --store"],
  ])("rejects %j", async (argv, text) => {
    const failed = start(argv);
    expect(await failed.exit).not.toBe(0);
    expect(failed.errors.text).toContain(text);
    expect(failed.errors.text.trimEnd()).not.toContain("\n");
  });

  test("explains a command with --help, and lists the subcommands of a group", async () => {
    const family = start(["cluster", "member", "--help"]);
    expect(await family.exit).toBe(0);
    expect(family.output.text).toContain("cluster member promote MEMBER");
    const one = start(["cluster", "start", "--help"]);
    expect(await one.exit).toBe(0);
    expect(one.output.text).toContain("--peer-trusted-ca-file FILE");
  });
});

describe("members", () => {
  test("report the leader, hand over leadership and shut down cleanly", async () => {
    const names = ["n1", "n2", "n3"];
    const cluster = await ClusterCommands.ofEmpty(...names);
    const members = await Promise.all(names.map((name) => cluster.begin(name, cluster.initial(...names))));
    await cluster.answer("put", "k", "v");
    const leader = leaderIn(await cluster.answer("status", "--hash", "--json"));
    const moved = JSON.parse(await cluster.answer("transfer-leader", "--json")) as { leader: string };
    expect(moved.leader).not.toBe(leader.id);
    const found = leaderIn(await cluster.answer("status", "--json"));
    expect(found.id).toBe(moved.leader);
    const stopped = members[names.indexOf(found.name)]!;
    expect(await stop(stopped)).toBe(0);
    const { text } = stopped.errors;
    expect(text).toMatch(/^\d{4}-[\d-]+T[\d:.]+Z note: is the leader in term \d+$/m);
    expect(text).not.toContain("error:");
    await cluster.answer("put", "k", "after");
    expect(await cluster.answer("status")).toContain("does not answer");
    expect(await cluster.answer("check", "--for", "1s", "--json")).toContain('"verdict":"linearizable"');
  });

  test("can be added and removed", async () => {
    const cluster = await ClusterCommands.ofEmpty("n1", "n2");
    await cluster.begin("n1", cluster.initial("n1"));
    await cluster.answer("put", "k", "v");
    const { code, err } = await cluster.run("member", "add", cluster.peerOf("n2"), "--learner");
    expect({ code, err }).toMatchObject({
      code: 0,
      err: expect.stringContaining(`--join ${cluster.peerOf("n1")}`),
    });
    const second = await cluster.begin("n2", ["--join", cluster.peerOf("n1")]);
    await until(() => cluster.answer("member", "promote", "n2"));
    expect(await cluster.answer("member", "list")).toMatch(/n1 .*\n.*n2|n2 .*\n.*n1/);
    await cluster.answer("member", "remove", "n2");
    expect(await cluster.local.clock.hurry(second.exit)).toBe(1);
    const text = second.errors.text;
    expect(text.trimEnd().split("\n").at(-1)).toMatch(/^error: the cluster no longer accepts this member/);
    const again = cluster.launch("n2");
    expect(await cluster.local.clock.hurry(again.exit)).toBe(1);
    // Usually, another member reports this before the start; otherwise, soon after it.
    expect(again.errors.text).toMatch(
      /^error: (member [0-9a-f]+ was removed from|the cluster no longer accepts) [^\n]*\n$/m,
    );
  });

  test("explain in one line why they cannot start or continue", async () => {
    const cluster = await ClusterCommands.ofRunning("n1", "n2", "n3");
    const second = cluster.launch("n1");
    expect(await second.exit).toBe(1);
    expect(second.errors.text).toMatch(/^error: [^\n]*n1[^\n]*\n$/);
    await cluster.answer("put", "k", "v");
    await Promise.all(["n1", "n2"].map((name) => cluster.local.stop(name)));
    await cluster.local.clock.pass(3_000);
    const lost = await cluster.run("put", "k", "w", "--timeout", "2s");
    expect(lost).toMatchObject({ code: 1, out: "" });
    expect(lost.err).toMatch(/^error: (etcdserver: |127)[^\n]*majority of the members[^\n]*\n$/);
    expect((await cluster.run("status")).err).toMatch(
      /^error: there is no leader: 1 of 3 members answer[^\n]*\n$/,
    );
    const other = cluster.launch("n1", cluster.initial("n1"));
    expect(await other.exit).toBe(1);
    expect(other.errors.text).toMatch(/^error: [^\n]*belongs to cluster[^\n]*\n$/);
  });

  test("with a damaged log and no other members report the damaged position", async () => {
    const cluster = await ClusterCommands.ofRunning("n1");
    await cluster.answer("put", "k", "v");
    await cluster.local.stop("n1");
    damageLog(cluster.local.directoryOf("n1"));
    const damaged = cluster.launch("n1");
    expect(await damaged.exit).toBe(1);
    expect(damaged.errors.text.trimEnd().split("\n").at(-1)).toMatch(
      /^error: .*damaged \(segment 1, byte \d+/,
    );
  });
});

test.each([
  ["snapshot restore f --data-dir d --bump-revision 5", "use --bump-revision and --mark-compacted together"],
  ["snapshot restore f --data-dir d --data d", "use only one of --data and --data-dir"],
  [
    "snapshot restore f --data-dir d --initial-cluster default=[::1]:1 --initial-advertise-peer-urls [::2]:1",
    "must be this member's entry",
  ],
  ["import", "--from is required"],
  ["import --from 127.0.0.1:1 --switch --abort", "use only one of --switch and --abort"],
  ["import --from 127.0.0.1:1 --from-cacert missing", '--from-cacert: the file "missing" does not exist'],
])("cluster %s is a usage error", async (line, text) => {
  const cluster = await ClusterCommands.ofEmpty("n1");
  expect(await cluster.run(...line.split(" "))).toMatchObject({
    code: 2,
    err: expect.stringContaining(text),
  });
});

test.each([
  ["http://[0::1]:1", "http://[::1]:1"],
  ["http://127.0.0.1:1", "http://localhost:1"],
])("a restore accepts %s as %s, and goes on to read the file", async (listed, advertised) => {
  const cluster = await ClusterCommands.ofEmpty("n1");
  const { err } = await cluster.run(
    ...["snapshot", "restore", "missing.db", "--data-dir", cluster.local.directoryOf("n1")],
    ...["--initial-cluster", `default=${listed}`, "--initial-advertise-peer-urls", advertised],
  );
  expect(err).toContain("missing.db");
});

test("a member without a leader is saved only with --serializable", async () => {
  const cluster = await ClusterCommands.ofRunning("n1", "n2");
  await cluster.local.stop("n2");
  await cluster.local.clock.pass(3_000);
  const file = join(cluster.local.directory, "saved.db");
  writeFileSync(file, "the last backup");
  expect(await cluster.run("snapshot", "save", file, "--timeout", "1s")).toMatchObject({
    code: 1,
    err: expect.stringMatching(/^error: nothing was saved: .* add --serializable\n$/),
  });
  expect(readFileSync(file, "utf8")).toBe("the last backup");
  expect(await cluster.answer("snapshot", "save", file, "--serializable")).toMatch(/\d+ bytes$/);
});

test("a snapshot goes where a link leads, or to standard output", async () => {
  const cluster = await ClusterCommands.ofRunning("n1");
  const link = join(cluster.local.directory, "link.db");
  const file = join(cluster.local.directory, "saved.db");
  symlinkSync(file, link);
  expect(await cluster.run("snapshot", "save", link)).toMatchObject({
    code: 1,
    err: expect.stringContaining("is a link to a file that does not exist"),
  });
  writeFileSync(file, "the last backup");
  await cluster.answer("snapshot", "save", link);
  expect(lstatSync(link).isSymbolicLink()).toBe(true);
  expect(readFileSync(file).length % 512).toBe(32);
  const { code, out } = await cluster.run("snapshot", "save", "-");
  expect(code).toBe(0);
  expect(out.slice(0, 8)).toBe(readFileSync(file, "utf8").slice(0, 8));
});

test("a snapshot can be restored as a new cluster", async () => {
  const cluster = await ClusterCommands.ofRunning("n1");
  for (let at = 0; at < 50; at++) await cluster.answer("put", `k${at}`, `v${at}`);
  const file = join(cluster.local.directory, "saved.db");
  expect(await cluster.answer("snapshot", "save", file)).toMatch(/saved\.db {2}\d+ bytes$/);
  const bytes = readFileSync(file);
  expect(bytes.length % 512).toBe(32);
  expect(readdirSync(cluster.local.directory).filter((name) => name.startsWith("saved"))).toEqual([
    "saved.db",
  ]);
  const other = await ClusterCommands.ofEmpty("m1", "m2");
  const restore = (name: string, from = file) =>
    other.run(
      "snapshot",
      "restore",
      from,
      "--name",
      name,
      "--data",
      other.local.directoryOf(name),
      ...other.initial("m1", "m2"),
    );
  for (const name of ["m1", "m2"]) expect(await restore(name)).toMatchObject({ code: 0, err: "" });
  expect(await restore("m1")).toMatchObject({ code: 1, err: expect.stringContaining("is not empty") });
  const damaged = join(cluster.local.directory, "damaged.db");
  writeFileSync(
    damaged,
    bytes.map((byte, at) => (at === 600 ? byte ^ 1 : byte)),
  );
  expect(await restore("m1", damaged)).toMatchObject({
    code: 1,
    err: expect.stringContaining("damaged or incomplete"),
  });
  truncateSync(damaged, 700);
  expect(await restore("m1", damaged)).toMatchObject({
    code: 1,
    err: expect.stringContaining("damaged or incomplete"),
  });
  await Promise.all([other.begin("m1"), other.begin("m2")]);
  expect(await other.answer("get", "k", "--prefix", "--count-only")).toBe("50");
  expect(await other.answer("get", "k49")).toBe("v49");
  await other.answer("put", "new", "x");
  const clusters = [cluster, other].map(
    async (each) => JSON.parse(await each.answer("get", "k1", "--json")) as HasHeader,
  );
  const [old, young] = await Promise.all(clusters);
  expect(young!.header.cluster_id).not.toBe(old!.header.cluster_id);
  expect(young!.header.revision).toBe(old!.header.revision + 1);
});

interface HasHeader {
  readonly header: { readonly cluster_id: number; readonly revision: number };
}

interface MemberStatus {
  readonly id: string;
  readonly name: string;
  readonly role: string;
}

function leaderIn(json: string): MemberStatus {
  return (JSON.parse(json) as MemberStatus[]).find(({ role }) => role === "leader")!;
}
