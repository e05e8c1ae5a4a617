/** One of the compared clusters. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { buffer, text } from "node:stream/consumers";
import {
  calls,
  EtcdClient,
  type etcdserverpb,
  type IMessageType,
  type Seat,
} from "../../../packages/proof/testkit/src/clusters/index.ts";
import { Mask } from "./mask.ts";
import type { Exchange, Transcript } from "./transcript.ts";
import { until } from "../../harness/until.ts";

export interface Answer {
  readonly out: string;
  readonly err: string;
  readonly code: number | string;
}

export interface CommandOptions {
  readonly input?: string;
  /** Default: the leader. */
  readonly at?: readonly string[];
  readonly command?: string;
  /** For output whose order depends on random ids. */
  readonly isSorted?: boolean;
  /** In addition to the common masks. */
  readonly mask?: readonly (readonly [RegExp, string])[];
  readonly env?: NodeJS.ProcessEnv;
  /** Only prevents the test from hanging. */
  readonly patienceMs?: number;
  /** Type of a binary output. */
  readonly message?: IMessageType<object>;
  /** Do not compare the answer: the command only prepares others. */
  readonly isSilent?: boolean;
}

/** What `LocalCluster` and `ProcessCluster` have in common. Its members are n1, n2 and n3. */
export interface ComparedCluster extends AsyncDisposable {
  readonly directory: string;
  seatOf(name: string): Promise<Seat>;
  lead(name: string): Promise<void>;
  join(name: string): Promise<unknown>;
  ended(name: string): Promise<void>;
}

interface Member extends Seat {
  readonly address: string;
  readonly peerUrl: string;
}

export const NAMES = ["n1", "n2", "n3"];
/** Only prevents the tests from hanging. */
export const PATIENCE_MS = 120_000;

export class Side implements Disposable {
  readonly cluster: ComparedCluster;
  readonly members: Member[] = [];
  readonly mask = new Mask();
  readonly #exchanges: Exchange[] = [];
  readonly #running = new Set<ChildProcessWithoutNullStreams>();

  private constructor(cluster: ComparedCluster) {
    this.cluster = cluster;
  }

  static async of(cluster: ComparedCluster): Promise<Side> {
    const side = new Side(cluster);
    side.mask.name(cluster.directory, "directory");
    for (const name of NAMES) side.members.push(await side.newMember(name));
    await side.#nameMembers();
    await cluster.lead(side.leader.name);
    return side;
  }

  get leader(): Member {
    return this.members[0]!;
  }

  get directory(): string {
    return this.cluster.directory;
  }

  get transcript(): Transcript {
    return this.#exchanges;
  }

  get addresses(): string[] {
    return this.members.map(({ address }) => address);
  }

  async idOf(name: string): Promise<string> {
    using client = new EtcdClient(this.leader.address);
    const { members } = await client.call(calls.memberList, {});
    return members.find((member) => member.name === name)!.id.toString(16);
  }

  /** Runs `etcdctl`, or another command, until it ends. */
  async run(words: readonly string[], options: CommandOptions = {}): Promise<Answer> {
    const { input = "", isSilent = false } = options;
    const child = this.#spawn(words, options);
    // A command may end before it has read its input.
    child.stdin.on("error", () => undefined);
    child.stdin.end(input);
    const ended = once(child, "close") as Promise<[number | null, NodeJS.Signals | null]>;
    const guard = setTimeout(() => child.kill("SIGKILL"), options.patienceMs ?? PATIENCE_MS);
    const [printed, err, [code, signal]] = await Promise.all([
      buffer(child.stdout),
      text(child.stderr),
      ended,
    ]);
    const out =
      options.message === undefined || code !== 0 ? printed.toString() : toText(options.message, printed);
    clearTimeout(guard);
    const answer = { out, err, code: code ?? signal ?? "?" };
    if (!isSilent) this.#note(words, options, answer);
    return answer;
  }

  /** Starts a command that keeps running. */
  begin(words: readonly string[], options: CommandOptions = {}): Running {
    const child = this.#spawn(words, options);
    return new Running(child, (answer) => this.#note(words, options, answer));
  }

  note(asked: string, answered: string): void {
    this.#exchanges.push({ asked: this.mask.apply(asked), answered: this.mask.apply(answered) });
  }

  /** Chooses the ports of a member that does not run yet. */
  async newMember(name: string): Promise<Member> {
    const seat = await this.cluster.seatOf(name);
    const address = `127.0.0.1:${seat.clientPort}`;
    const peer = `127.0.0.1:${seat.peerPort}`;
    this.mask.name(address, `client ${name}`);
    this.mask.name(peer, `peer ${name}`);
    return { ...seat, address, peerUrl: `http://${peer}` };
  }

  /** Resolves when the member has announced its client address. */
  async join(member: Member): Promise<void> {
    await this.cluster.join(member.name);
    this.members.push(member);
    await this.#untilAnnounced();
  }

  async nameMember(name: string, peerUrl: string): Promise<bigint> {
    using client = new EtcdClient(this.leader.address);
    const { members } = await client.call(calls.memberList, {});
    const id = members.find((member) => member.peerURLs.includes(peerUrl))!.id;
    this.mask.nameId(id, `member ${name}`);
    return id;
  }

  [Symbol.dispose](): void {
    for (const child of this.#running) child.kill("SIGKILL");
  }

  #spawn(words: readonly string[], options: CommandOptions): ChildProcessWithoutNullStreams {
    const { at = [this.leader.address], command = "etcdctl", env = {} } = options;
    const args = command === "etcdctl" ? [`--endpoints=${at.join(",")}`, ...words] : words;
    const child = spawn(command, args, { env: { ...process.env, ETCDCTL_API: "3", ...env } });
    this.#running.add(child);
    child.once("close", () => this.#running.delete(child));
    return child;
  }

  #note(words: readonly string[], options: CommandOptions, { out, err, code }: Answer): void {
    const { at, isSorted = false, mask = [], command = "etcdctl" } = options;
    const names = at?.map((address) => this.mask.apply(address)).join(",");
    const where = names === undefined ? "" : `   (at ${names})`;
    const own = (output: string): string => {
      let masked = this.mask.apply(output);
      for (const [pattern, replacement] of mask) masked = masked.replaceAll(pattern, replacement);
      return isSorted ? masked.split("\n").toSorted().join("\n") : masked;
    };
    const parts = [own(out), err === "" ? "" : own(`stderr:\n${err}`), code === 0 ? "" : `exit ${code}`];
    const asked = this.mask.apply(`${[command, ...words].map(quoted).join(" ")}${where}`);
    this.#exchanges.push({ asked, answered: parts.filter((part) => part !== "").join("\n") });
  }

  async #nameMembers(): Promise<void> {
    const { header, members } = await this.#untilAnnounced();
    this.mask.nameCluster(header!.clusterId, members);
  }

  async #untilAnnounced(): Promise<etcdserverpb.MemberListResponse> {
    using client = new EtcdClient(this.leader.address);
    return await until(async () => {
      const list = await client.call(calls.memberList, {});
      return list.members.every(({ clientURLs }) => clientURLs.length > 0) && list;
    });
  }
}

/** A command that keeps running, such as `watch`. */
export class Running {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #note: (answer: Answer) => void;
  readonly #ended: Promise<unknown[]>;
  #out = "";
  #err = "";

  constructor(child: ChildProcessWithoutNullStreams, note: (answer: Answer) => void) {
    this.#child = child;
    this.#note = note;
    child.stdin.on("error", () => undefined);
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => (this.#out += chunk));
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => (this.#err += chunk));
    this.#ended = once(child, "close");
  }

  write(line: string): void {
    this.#child.stdin.write(line);
  }

  /** Waits for output that matches, and returns the match. */
  until(pattern: RegExp): Promise<RegExpExecArray> {
    return until(() => {
      const found = pattern.exec(this.#out);
      if (found === null) throw new Error(`no output matches ${pattern}:\n${this.#out}\n${this.#err}`);
      return found;
    });
  }

  async stop(signal: NodeJS.Signals = "SIGINT"): Promise<Answer> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) this.#child.kill(signal);
    return this.ended();
  }

  /** For a command that ends by itself. */
  async ended(): Promise<Answer> {
    this.#child.stdin.end();
    const [code, signal] = (await this.#ended) as [number | null, NodeJS.Signals | null];
    const answer = { out: this.#out, err: this.#err, code: code ?? signal ?? "?" };
    this.#note(answer);
    return answer;
  }
}

/** The mask recognizes decimal ids. */
function toText(type: IMessageType<object>, bytes: Uint8Array): string {
  return JSON.stringify(type.toJson(type.fromBinary(bytes)));
}

function quoted(word: string): string {
  return /^[\w./:=,<>@%+-]+$/.test(word) ? word : `'${word.replaceAll("\n", "\\n")}'`;
}
