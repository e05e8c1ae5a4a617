import { readFileSync } from "node:fs";
import { EtcdError } from "@lattice/etcd-proto";
import { GrpcCode, GrpcError } from "@lattice/grpc-front";
import { utf8 } from "@lattice/model";
import { describe, expect, onTestFinished, test } from "vitest";
import { until } from "../../../../../test/harness/until.ts";
import { openClusterClient, type ClusterClient, type ClusterClientOptions } from "../../src/client/index.ts";
import { ScriptedMember } from "./scripted-member.ts";

const KEY = { key: utf8("k") };
/** For tests that wait for the timeout, and need a request to arrive before it although the machine stalls. */
const AWAITED = { timeoutMs: 8_000 };

async function client(
  members: readonly ScriptedMember[],
  options: Partial<ClusterClientOptions> = {},
): Promise<ClusterClient> {
  const opened = await openClusterClient({
    endpoints: members.map(({ endpoint }) => endpoint),
    timeoutMs: 60_000,
    ...options,
  });
  onTestFinished(() => opened.close());
  return opened;
}

function members(count: number): Promise<ScriptedMember[]> {
  return Promise.all(Array.from({ length: count }, () => ScriptedMember.start()));
}

describe("a read", () => {
  test("goes to the next member if one is unreachable, and stays there", async () => {
    const [gone, there] = await members(2);
    await gone!.stop();
    const { kv } = await client([gone!, there!]);
    expect((await kv.range(KEY)).count).toBe(5n);
    await kv.range(KEY);
    expect(there!.asked).toHaveLength(2);
  });

  test.each(["noLeader", "timeout", "leaderChanged", "stopped", "break"] as const)(
    "goes to the next member after %s",
    async (act) => {
      const [first, second] = await members(2);
      first!.script.set("Range", [act]);
      const { kv } = await client([first!, second!]);
      expect((await kv.range(KEY)).count).toBe(5n);
      expect([first!.asked.length, second!.asked.length]).toEqual([1, 1]);
    },
  );

  test("does not wait forever for a member that does not respond", async () => {
    const [first, second] = await members(2);
    first!.script.set("Range", ["hang"]);
    const { kv } = await client([first!, second!], AWAITED);
    expect((await kv.range(KEY)).count).toBe(5n);
  });

  test("is not retried if it was refused", async () => {
    const [first, second] = await members(2);
    first!.script.set("Range", ["emptyKey"]);
    const { kv } = await client([first!, second!]);
    await expect(kv.range(KEY)).rejects.toEqual(EtcdError.of("emptyKey"));
    expect(second!.asked).toEqual([]);
  });

  test("names the unreachable members when it times out", async () => {
    const all = await members(2);
    for (const member of all) await member.stop();
    const { kv } = await client(all, { timeoutMs: 300 });
    await expect(kv.range(KEY)).rejects.toMatchObject({
      code: "unavailable",
      message: `no member answers at ${all[0]!.endpoint}, ${all[1]!.endpoint}`,
    });
  });

  test("succeeds when the cluster has a leader again", async () => {
    const [only] = await members(1);
    only!.script.set("Range", ["noLeader", "noLeader", "noLeader", "answer"]);
    const { kv } = await client([only!]);
    expect((await kv.range(KEY)).count).toBe(5n);
  });
});

describe("a write", () => {
  test("is retried with the same number, so that it is applied once", async () => {
    const [first, second] = await members(2);
    first!.script.set("Put", ["timeoutDueToLeaderFail"]);
    const { kv } = await client([first!, second!]);
    await kv.put(KEY);
    await kv.put(KEY);
    const asked = [...first!.asked, ...second!.asked];
    expect(new Set(asked.map(({ session }) => session)).size).toBe(1);
    expect(asked[0]!.session).toMatch(/^[0-9a-f]{32}$/);
    expect(asked.map(({ seq }) => seq)).toEqual(["1", "1", "2"]);
  });

  test("has its own session among concurrent writes", async () => {
    const [only] = await members(1);
    const { kv } = await client([only!]);
    await Promise.all(Array.from({ length: 200 }, () => kv.put(KEY)));
    const numbers = only!.asked.map(({ session, seq }) => `${session} ${seq}`);
    expect(new Set(numbers).size).toBe(200);
  });

  test.each(["timeout", "break"] as const)("without a session is not retried after %s", async (act) => {
    const [first, second] = await members(2);
    first!.script.set("Put", [act]);
    const { kv } = await client([first!, second!], { sessions: false });
    await expect(kv.put(KEY)).rejects.toThrow();
    expect(second!.asked).toEqual([]);
    expect(first!.asked).toMatchObject([{ session: undefined, seq: undefined }]);
  });

  test("that got no answer advises no retry, although a later attempt was not sent", async () => {
    const [first, second] = await members(2);
    await second!.stop();
    first!.script.set("Put", ["hang"]);
    const { kv } = await client([first!, second!], AWAITED);
    const failure = kv.put(KEY).catch((error: unknown) => error);
    await until(() => expect(first!.asked.length).toBe(1));
    await first!.stop();
    expect(await failure).toMatchObject({ retry: false, details: { outcome: "unknown" } });
  });

  test("without a session is retried if it cannot have been applied", async () => {
    const [first, second, third] = await members(3);
    await first!.stop();
    second!.script.set("MemberAdd", ["noLeader"]);
    const { cluster } = await client([first!, second!, third!]);
    await cluster.memberAdd({ peerURLs: ["http://127.0.0.1:1"] });
    expect(third!.asked).toMatchObject([{ method: "MemberAdd", session: undefined }]);
  });

  const forgotten = new GrpcError(
    GrpcCode.FAILED_PRECONDITION,
    "lattice: there is no such session, so request 2 may have succeeded; start a new session with number 1",
  );

  test("starts a new session if the cluster has forgotten the old one", async () => {
    const [only] = await members(1);
    only!.script.set("Put", ["answer", forgotten, "answer"]);
    const { kv } = await client([only!]);
    await kv.put(KEY);
    await kv.put(KEY);
    const [first, refused, again] = only!.asked;
    expect(refused).toMatchObject({ session: first!.session, seq: "2" });
    expect(again!.session).not.toBe(first!.session);
    expect(again!.seq).toBe("1");
  });

  test("fails in a forgotten session if it may have been applied before", async () => {
    const [first, second] = await members(2);
    first!.script.set("Put", ["answer", "timeout"]);
    second!.script.set("Put", [forgotten]);
    const { kv } = await client([first!, second!]);
    await kv.put(KEY);
    await expect(kv.put(KEY)).rejects.toThrow("may have succeeded");
    expect(second!.asked).toHaveLength(1);
  });
});

describe("a user", () => {
  const user = { name: "ann", password: "secret" };

  test("gets a token before the first call, and a new one when it becomes invalid", async () => {
    const [only] = await members(1);
    only!.script.set("Range", ["answer", "invalidAuthToken", "answer"]);
    const { kv } = await client([only!], { user });
    await kv.range(KEY);
    await kv.range(KEY);
    expect(only!.asked.map(({ method, token }) => `${method} ${token}`)).toEqual([
      "Authenticate undefined",
      "Range token-1",
      "Range token-1",
      "Authenticate undefined",
      "Range token-2",
    ]);
  });

  test("gets an error for a wrong password", async () => {
    const [only] = await members(1);
    only!.script.set("Authenticate", ["authFailed"]);
    const { kv } = await client([only!], { user });
    await expect(kv.range(KEY)).rejects.toEqual(EtcdError.of("authFailed"));
  });
});

test("a call fails at once when it is cancelled or its client is closed", async () => {
  const [only] = await members(1);
  only!.script.set("Range", ["hang"]);
  const opened = await client([only!]);
  const { kv } = opened;
  const abort = new AbortController();
  const cancelled = kv.range(KEY, { signal: abort.signal });
  abort.abort();
  await expect(cancelled).rejects.toMatchObject({ code: "cancelled" });
  const closing = kv.range(KEY);
  void opened.close();
  await expect(closing).rejects.toMatchObject({ code: "closed" });
  await expect(kv.range(KEY)).rejects.toMatchObject({ code: "closed" });
});

describe("over TLS", () => {
  const pem = (name: string): Buffer =>
    readFileSync(new URL(`../../../../wire/grpc-front/test/certificates/${name}`, import.meta.url));
  const server = { cert: pem("server.crt"), key: pem("server.key"), clientCa: pem("authority.crt") };
  const ca = pem("authority.crt");
  const SOON = { timeoutMs: 1_000 };

  test("client and server authenticate each other", async () => {
    const member = await ScriptedMember.start(server);
    const { kv } = await client([member], { tls: { ca, cert: pem("alice.crt"), key: pem("alice.key") } });
    expect((await kv.range(KEY)).count).toBe(5n);
  });

  test("nothing is sent without a certificate, or with one of another authority", async () => {
    const member = await ScriptedMember.start(server);
    const mallory = { ca, cert: pem("mallory.crt"), key: pem("mallory.key") };
    for (const tls of [{ ca }, mallory, { cert: pem("alice.crt"), key: pem("alice.key") }]) {
      const { kv } = await client([member], { tls, ...SOON });
      await expect(kv.range(KEY)).rejects.toMatchObject({
        code: expect.stringMatching(/unavailable|timeout/),
      });
    }
    expect(member.asked).toEqual([]);
  });
});

test.each(["", "http://", "a b", "host:99999", "ftp://host:1", "user@host:1"])(
  "%j is not an endpoint",
  async (text) => {
    await expect(openClusterClient({ endpoints: [text] })).rejects.toMatchObject({
      code: "invalid-argument",
    });
  },
);
