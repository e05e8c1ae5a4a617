/** Sends the same plain requests to Lattice and to the etcd on PATH, which may be any version from 3.4 on. */
import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import { expect, test } from "vitest";
import { ProcessCluster } from "../../harness/clusters/process-cluster.ts";
import { etcd, versionOf } from "../../../packages/proof/testkit/src/clusters/index.ts";
import { STEPS, type Step } from "./gateway-steps.ts";

const VERSION = versionOf("etcd", "--version");
const IS_3_5 = VERSION?.includes(" 3.4.") === false;

/** Their values differ by nature. Their JSON types must not. */
const MASKED = new Set([
  ...["cluster_id", "member_id", "raft_term", "memberID", "peerURLs", "clientURLs", "token", "hash"],
  ...["dbSize", "dbSizeInUse", "raftIndex", "raftTerm", "raftAppliedIndex"],
]);
/** Fields that only some versions of etcd send. The fast tests check ours. */
const OPTIONAL = new Set(["storageVersion", "dbSizeQuota", "downgradeInfo", "hash_revision"]);

test.skipIf(VERSION === undefined)(`plain requests get the same answers as from ${VERSION}`, async () => {
  await using theirs = await ProcessCluster.start(1, { program: etcd });
  await using ours = await ProcessCluster.start(1);
  const reference = new Server(theirs.addresses[0]!);
  const lattice = new Server(ours.addresses[0]!);
  const has = {
    "3.5": IS_3_5,
    "new gateway": (await reference.ask({ path: "/v3/kv/range" })).status === 501,
  };
  for (const step of STEPS.filter(({ needs }) => needs === undefined || has[needs])) {
    const expected = await reference.ask(step);
    // The gateway of 3.4 has another status for FAILED_PRECONDITION.
    const status = expected.status === 412 ? 400 : expected.status;
    expect.soft(await lattice.ask(step), JSON.stringify(step).slice(0, 200)).toEqual({ ...expected, status });
  }
});

test.skipIf(!IS_3_5)("the metrics have the names and types of etcd 3.5 and later", async () => {
  // Only with this flag does etcd measure the duration of requests.
  await using theirs = await ProcessCluster.start(1, { program: etcd, flags: ["--metrics=extensive"] });
  await using ours = await ProcessCluster.start(1);
  const reference = new Server(theirs.addresses[0]!);
  const lattice = new Server(ours.addresses[0]!);
  for (const server of [reference, lattice]) for (const step of STEPS) await server.ask(step);
  const since37 = "etcd_server_request_duration_seconds histogram";
  const known = [...(await reference.metricTypes()), since37];
  const foreign = (await lattice.metricTypes()).filter((type) => !known.includes(type));
  expect(foreign.filter((type) => !/^(lattice|nodejs)_/.test(type))).toEqual([]);
});

class Server {
  readonly #address: string;
  readonly #values = new Map<string, string>();

  constructor(address: string) {
    this.#address = address;
  }

  async ask(
    step: Step,
  ): Promise<{ readonly status: number; readonly type: unknown; readonly lines: unknown[] }> {
    const { response, text } = await this.#send(step);
    const type = response.headers["content-type"];
    // Debian's etcd 3.5 does not have this check yet.
    const lines = text.replace("[+]non_learner ok\n", "").split("\n").slice(0, step.lines);
    this.#remember(text);
    return {
      status: response.statusCode!,
      type,
      // etcd lists its checks in random order.
      lines:
        type === "application/json"
          ? lines.map((line) => line && this.#masked(line, step))
          : lines.toSorted(),
    };
  }

  /** "NAME TYPE" of each metric. */
  async metricTypes(): Promise<string[]> {
    const { text } = await this.#send({ path: "/metrics" });
    return Array.from(text.matchAll(/^# TYPE (.*)$/gm), ([, type]) => type!);
  }

  async #send({ path, body, headers = {}, lines = Infinity }: Step) {
    const filled = (text: string): string => text.replace(/\$[A-Z]+/, (name) => this.#values.get(name)!);
    const sent = request(`http://${this.#address}${path}`, {
      method: body === undefined ? "GET" : "POST",
      headers: JSON.parse(filled(JSON.stringify(headers))) as Record<string, string>,
    });
    sent.end(body === undefined ? undefined : filled(typeof body === "string" ? body : JSON.stringify(body)));
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    let text = "";
    for await (const chunk of response.setEncoding("utf8")) {
      text += chunk as string;
      if (text.split("\n").length > lines) break;
    }
    return { response, text };
  }

  #remember(text: string): void {
    const patterns = {
      $TOKEN: /"token":"(.*?)"/,
      $MEMBER: /"member_id":"(\d+)"/,
      $LEADER: /"leader":({.*?})/,
    };
    for (const [name, pattern] of Object.entries(patterns)) {
      const value = pattern.exec(text)?.[1];
      if (value !== undefined) this.#values.set(name, value);
    }
  }

  #masked(line: string, { isMalformed = false, mayLackHeader = false }: Step): unknown {
    const member = this.#values.get("$MEMBER");
    return JSON.parse(line, function (this: Record<string, unknown>, name, value: unknown) {
      if (name === "error" && typeof value === "string") return value === this["message"] ? undefined : value;
      if (OPTIONAL.has(name) || (name === "header" && mayLackHeader)) return undefined;
      const isRemainingTime = name === "TTL" && "grantedTTL" in this;
      const isOwn = value === member || (name === "version" && "dbSize" in this);
      return MASKED.has(name) || isRemainingTime || isOwn || (name === "message" && isMalformed)
        ? typeof value
        : value;
    }) as unknown;
  }
}
