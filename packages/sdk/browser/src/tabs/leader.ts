/** Runs the member for one term, and answers the calls of all tabs, its own included. Service. */
import type { Call } from "@lattice/handle";
import { Answers, type Handler } from "@lattice/handle/host";
import { LatticeError, sha256, toHex } from "@lattice/model";
import { isStoreType } from "@lattice/store";
import { TAB_SILENCE_MS_MAX } from "../limits.ts";
import type { Handlers, Member } from "../member/member.ts";
import type { Lease } from "../storage/lease.ts";
import type { FromTab, ToCaller } from "./message.ts";
import type { NamedType, Term } from "./term.ts";

export interface LeaderOptions {
  readonly lease: Lease;
  /** Calls wait for it. */
  readonly member: Promise<Member>;
  readonly send: (message: ToCaller) => void;
  readonly types: readonly string[];
}

const UNKNOWN_OUTCOME =
  "the tab that ran this write went away before it answered, so the write may be saved or not: check before you repeat it";

export class Leader implements Term {
  readonly #lease: Lease;
  readonly #answers: Answers;
  readonly #heardMsByTab = new Map<string, number>();
  #member: Promise<Member>;
  #isClosing = false;
  readonly types: readonly string[];

  constructor({ lease, member, send, types }: LeaderOptions) {
    this.types = types;
    this.#lease = lease;
    this.#member = member;
    this.#answers = new Answers(
      (call) => this.#handlerOf(call),
      (message) => {
        if (message.kind !== "failed" || !lease.isUnavailable) send(message);
      },
    );
  }

  get term(): number {
    return this.#lease.term;
  }

  get identity(): string | undefined {
    return this.#lease.isReset ? undefined : toHex(sha256(this.#lease.seed));
  }

  addTypes(types: readonly NamedType[]): void {
    this.#member = this.#member.then(async (member) => {
      for (const type of types.filter(isStoreType)) await member.node.addType(type);
      return member;
    });
    // Each call awaits the member, and so reports the error.
    this.#member.catch(() => undefined);
  }

  receive(message: FromTab): void {
    if (message.kind === "bye") return this.#drop(message.tab);
    if (message.kind === "ping") {
      this.#noteAlive(message.tab);
      return this.#dropSilentTabs();
    }
    // The caller sends an ignored call to the next leader.
    if (message.term !== this.term || this.#isClosing) return;
    this.#noteAlive(message.tab);
    this.#answers.receive(message);
  }

  #noteAlive(tab: string): void {
    this.#heardMsByTab.set(tab, performance.now());
  }

  /** A tab that has crashed does not say goodbye. */
  #dropSilentTabs(): void {
    for (const [tab, heardMs] of this.#heardMsByTab)
      if (performance.now() - heardMs > TAB_SILENCE_MS_MAX) this.#drop(tab);
  }

  #drop(tab: string): void {
    this.#heardMsByTab.delete(tab);
    this.#answers.drop(tab);
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#answers.finish();
    // A member that fails to close loses nothing, because everything that was acknowledged is on disk.
    await this.#member.then((member) => member.close()).catch(() => undefined);
    this.#lease.close();
  }

  async #handlerOf(call: Call): Promise<Handler> {
    const { node, handlers, gate } = await this.#member;
    await gate.whenReady(node, call);
    const handler = handlers[call.name as keyof Handlers] as Handler | undefined;
    if (handler === undefined)
      throw new LatticeError(
        "unimplemented",
        `the tab that runs the stores has no call "${call.name}": reload the page`,
      );
    return (argument, signal) => {
      if (call.isWrite && !this.#lease.start(call.tab, call.id))
        throw new LatticeError("unavailable", UNKNOWN_OUTCOME, { details: { outcome: "unknown" } });
      return handler(argument, signal);
    };
  }
}
