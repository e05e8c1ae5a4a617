/** Runs `lattice cluster` in this process, against a `LocalCluster` or against members that it starts itself. */
import { onTestFinished } from "vitest";
import { LocalCluster } from "../../../../test/harness/clusters/local-cluster.ts";
import { run, start, type Result, type Run } from "../harness.ts";

export class ClusterCommands {
  readonly local: LocalCluster;
  readonly env: { readonly LATTICE_ENDPOINTS: string };
  readonly #launched: Run[] = [];

  static async ofRunning(...names: readonly string[]): Promise<ClusterCommands> {
    return this.#of(await LocalCluster.start(names), names);
  }

  /** No member runs before `begin` or `launch`. */
  static ofEmpty(...names: readonly string[]): Promise<ClusterCommands> {
    return this.#of(new LocalCluster(), names);
  }

  static async #of(local: LocalCluster, names: readonly string[]): Promise<ClusterCommands> {
    for (const name of names) await local.seatOf(name);
    const endpoints = names.map((name) => `127.0.0.1:${local.options(name).client.port}`);
    return new ClusterCommands(local, endpoints);
  }

  private constructor(local: LocalCluster, endpoints: readonly string[]) {
    this.local = local;
    this.env = { LATTICE_ENDPOINTS: endpoints.join(",") };
    onTestFinished(async () => {
      await using _ = local;
      await Promise.all(this.#launched.map(stop));
    });
  }

  peerOf(name: string): string {
    return `127.0.0.1:${this.local.options(name).peer.port}`;
  }

  initial(...names: readonly string[]): string[] {
    return ["--initial", names.map((name) => `${name}=${this.peerOf(name)}`).join(",")];
  }

  /** Runs `cluster start`, and resolves when the member is ready. */
  async begin(name: string, flags: readonly string[] = []): Promise<Run> {
    const member = this.launch(name, flags);
    const ready = member.output.until((text) => text.endsWith("\n"));
    const code = await this.local.clock.hurry(Promise.race([ready, member.exit]));
    if (code !== undefined) throw new Error(`${name} has ended with ${code}: ${member.errors.text}`);
    return member;
  }

  launch(name: string, flags: readonly string[] = []): Run {
    const { dataDirectory, client } = this.local.options(name);
    const where = [
      "--data",
      dataDirectory,
      "--client",
      `127.0.0.1:${client.port}`,
      "--peer",
      this.peerOf(name),
    ];
    const member = start(["cluster", "start", "--name", name, ...where, ...flags]);
    this.#launched.push(member);
    return member;
  }

  /** The timeout of a client counts real time, so it is long unless the test names one. */
  run(...words: readonly string[]): Promise<Result> {
    const hasNoNeed = words.includes("--timeout") || words.includes("restore");
    const end = words.includes("--") ? words.indexOf("--") : words.length;
    return run(["cluster", ...(hasNoNeed ? words : words.toSpliced(end, 0, "--timeout", "2m"))], {
      env: this.env,
    });
  }

  /** Runs a command that must succeed. */
  async answer(...words: readonly string[]): Promise<string> {
    const { code, out, err } = await this.run(...words);
    if (code !== 0) throw new Error(`cluster ${words.join(" ")}: ${code} ${err}`);
    return out.trimEnd();
  }
}

/** Resolves with the exit code. */
export function stop(member: Run): Promise<number> {
  member.signal("SIGTERM");
  return member.exit;
}
