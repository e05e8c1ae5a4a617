/** Runs the member for one term, and answers the calls of all tabs, its own included. Service. */
import { LatticeError, sha256, toHex } from "@lattice/model";
import { isStoreType } from "@lattice/store";
import { STREAM_WINDOW_COUNT, TAB_SILENCE_MS_MAX } from "../limits.ts";
import type { Member } from "../member/member.ts";
import type { Lease } from "../storage/lease.ts";
import type { Address, Call, FromTab, ToCaller } from "./message.ts";
import type { NamedType, Term } from "./term.ts";

export interface LeaderOptions {
  readonly lease: Lease;
  /** Calls wait for it. */
  readonly member: Promise<Member>;
  readonly send: (message: ToCaller) => void;
  readonly types: readonly string[];
}

interface Running {
  readonly call: Call;
  readonly stopped: AbortController;
  /** The number of events that may be sent before the caller asks for more. */
  credit: number;
  onCredit?: () => void;
  done?: Promise<void>;
}

type Handler = (argument: unknown, signal: AbortSignal) => Promise<unknown> | AsyncIterable<unknown>;

const UNKNOWN_OUTCOME =
  "the tab that ran this write went away before it answered, so the write may be saved or not: check before you repeat it";

export class Leader implements Term {
  readonly #lease: Lease;
  readonly #send: (message: ToCaller) => void;
  readonly #running = new Map<string, Running>();
  readonly #heardMsByTab = new Map<string, number>();
  #member: Promise<Member>;
  #isClosing = false;
  readonly types: readonly string[];

  constructor({ lease, member, send, types }: LeaderOptions) {
    this.types = types;
    this.#lease = lease;
    this.#member = member;
    this.#send = send;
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
    const running = this.#running.get(keyOf(message));
    if (message.kind === "call") return running === undefined ? this.#begin(message) : undefined;
    if (running === undefined) return;
    if (message.kind === "cancel") return stop(running);
    running.credit += STREAM_WINDOW_COUNT / 2;
    running.onCredit?.();
  }

  #noteAlive(tab: string): void {
    this.#heardMsByTab.set(tab, performance.now());
  }

  /** A tab that has crashed does not say goodbye. */
  #dropSilentTabs(): void {
    for (const [tab, heardMs] of this.#heardMsByTab)
      if (performance.now() - heardMs > TAB_SILENCE_MS_MAX) this.#drop(tab);
  }

  /** Ends the reads of a tab. If it is only asleep, it sends them again. */
  #drop(tab: string): void {
    this.#heardMsByTab.delete(tab);
    for (const [key, running] of [...this.#running]) {
      if (running.call.tab !== tab || running.call.isWrite) continue;
      this.#running.delete(key);
      stop(running);
      this.#send({ ...addressOf(running.call), kind: "dropped" });
    }
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    const running = [...this.#running.values()];
    for (const each of running) if (!each.call.isWrite) stop(each);
    await Promise.all(running.flatMap(({ call, done }) => (call.isWrite ? done! : [])));
    // A member that fails to close loses nothing, because everything that was acknowledged is on disk.
    await this.#member.then((member) => member.close()).catch(() => undefined);
    this.#lease.close();
  }

  #begin(call: Call): void {
    const running: Running = { call, stopped: new AbortController(), credit: STREAM_WINDOW_COUNT };
    this.#running.set(keyOf(call), running);
    running.done = this.#answer(running);
  }

  async #answer(running: Running): Promise<void> {
    const { call, stopped } = running;
    try {
      const value = await this.#run(running);
      if (!stopped.signal.aborted) this.#send({ ...addressOf(call), kind: "done", value });
    } catch (error) {
      const { code, message, details } = LatticeError.from(error);
      if (!stopped.signal.aborted && !this.#lease.isUnavailable)
        this.#send({ ...addressOf(call), kind: "failed", code, message, details });
    } finally {
      if (this.#running.get(keyOf(call)) === running) this.#running.delete(keyOf(call));
    }
  }

  async #run(running: Running): Promise<unknown> {
    const { call } = running;
    const { signal } = running.stopped;
    const { node, handlers, gate } = await this.#member;
    await gate.whenReady(node, call);
    const handler = handlers[call.name] as Handler | undefined;
    if (handler === undefined)
      throw new LatticeError("unimplemented", "another tab of this site runs older code: reload all tabs");
    if (call.isWrite && !this.#lease.start(call.tab, call.id))
      throw new LatticeError("unavailable", UNKNOWN_OUTCOME, { details: { outcome: "unknown" } });
    const result = handler(call.argument, signal);
    if (result instanceof Promise) return await result;
    for await (const value of result) {
      while (running.credit <= 0 && !signal.aborted)
        await new Promise<void>((resolve) => (running.onCredit = resolve));
      if (signal.aborted) break;
      running.credit -= 1;
      this.#send({ ...addressOf(call), kind: "event", value });
    }
    return undefined;
  }
}

function stop(running: Running): void {
  running.stopped.abort();
  running.onCredit?.();
}

function keyOf({ tab, id }: Address): string {
  return `${tab} ${id}`;
}

function addressOf({ tab, id, term }: Address): Address {
  return { tab, id, term };
}
