/** Cluster members in this process, started with `lattice cluster start`. */
import { join } from "node:path";
import { freePorts } from "@lattice/testkit/clusters";
import { onTestFinished } from "vitest";
import { run, start, temporaryDirectory, type Result, type Run } from "../harness.ts";

interface Seat {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
  readonly data: string;
}

export class ClusterUnderTest {
  readonly directory = temporaryDirectory();
  readonly seats: readonly Seat[];
  /** Members that have been ready at least once. */
  readonly #members = new Map<string, Run>();
  readonly #runs: Run[] = [];

  private constructor(names: readonly string[], ports: readonly number[]) {
    this.seats = names.map((name, at) => ({
      name,
      client: `127.0.0.1:${ports[2 * at]}`,
      peer: `127.0.0.1:${ports[2 * at + 1]}`,
      data: join(this.directory, name),
    }));
    onTestFinished(() => this.end());
  }

  static async make(...names: readonly string[]): Promise<ClusterUnderTest> {
    return new ClusterUnderTest(names, await freePorts(2 * names.length));
  }

  /** Starts a cluster of all `names`. Resolves when it has a leader. */
  static async start(...names: readonly string[]): Promise<ClusterUnderTest> {
    const cluster = await ClusterUnderTest.make(...names);
    await Promise.all(names.map((name) => cluster.begin(name, ["--initial", cluster.initial(...names)])));
    await cluster.answer("get", "--count-only", "is-there-anybody");
    return cluster;
  }

  initial(...names: readonly string[]): string {
    return names.map((name) => `${name}=${this.seat(name).peer}`).join(",");
  }

  seat(name: string): Seat {
    return this.seats.find((seat) => seat.name === name)!;
  }

  member(name: string): Run {
    return this.#members.get(name)!;
  }

  /** Resolves with the member's output when it is ready. */
  async begin(name: string, flags: readonly string[] = []): Promise<string> {
    const started = this.launch(name, flags);
    this.#members.set(name, started);
    const ended = started.exit.then((code) => {
      throw new Error(`${name} has ended with ${code}: ${started.errors.text}`);
    });
    await Promise.race([started.output.until((text) => text.endsWith("\n")), ended]);
    ended.catch(() => undefined);
    return started.output.text.trimEnd();
  }

  /** Starts a member and does not wait for it. */
  launch(name: string, flags: readonly string[] = []): Run {
    const { client, peer, data } = this.seat(name);
    const where = ["--data", data, "--client", client, "--peer", peer, "--election-timeout", "300"];
    const times = ["--heartbeat-interval", "30"];
    const started = start(["cluster", "start", "--name", name, ...where, ...times, ...flags]);
    this.#runs.push(started);
    return started;
  }

  async stop(name: string): Promise<number> {
    const running = this.member(name);
    running.signal("SIGTERM");
    return running.exit;
  }

  /** Runs a `cluster` command that can use all members. */
  run(...words: readonly string[]): Promise<Result> {
    return run(["cluster", ...words], { env: this.env });
  }

  /** Runs a command that must succeed. */
  async answer(...words: readonly string[]): Promise<string> {
    const { code, out, err } = await this.run(...words);
    if (code !== 0) throw new Error(`cluster ${words.join(" ")}: ${code} ${err}`);
    return out.trimEnd();
  }

  get env() {
    return { LATTICE_ENDPOINTS: this.seats.map(({ client }) => client).join(",") };
  }

  async end(): Promise<void> {
    for (const running of this.#runs) running.signal("SIGTERM");
    await Promise.all(this.#runs.map(({ exit }) => exit));
  }
}
