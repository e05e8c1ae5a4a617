/** The log of one store, in which a test decides when proposals are committed. */
import { HybridClock, u64be, type PubKey } from "@lattice/model";
import { MemoryStorage } from "@lattice/storage";
import { LATEST_VERSION } from "../../src/machine/version-row.ts";
import { applyStoreRequest, type StoreChange } from "../../src/store/apply-store-request.ts";
import { Caches, type CommandContext } from "@lattice/store";
import { CommandRunner } from "../../src/store/command-runner.ts";
import { STORE_TABLES } from "../../src/store/store-rows.ts";
import {
  decodeStoreRequest,
  encodeStoreRequest,
  type StoreOp,
  type StoreOutcome,
  type StoreRequest,
} from "../../src/store/store-request.ts";
import { StoreState } from "../../src/store/store-state.ts";
import { tally } from "./tally.ts";

const AUTHOR = new Uint8Array(32) as PubKey;

export interface Proposed {
  readonly op: StoreOp;
  readonly resolve: (outcome: StoreOutcome) => void;
  readonly reject: (error: Error) => void;
}

export class FakeLog {
  readonly storage = new MemoryStorage({ tables: STORE_TABLES });
  readonly state: StoreState;
  readonly runner: CommandRunner;
  readonly proposed: Proposed[] = [];
  readonly changes: StoreChange[] = [];
  barriers: (() => void)[] = [];
  holdsBarriers = false;
  fullCount = 0;
  /** Another member that writes to the same store. */
  readonly other: FakeOther;
  readonly #runners: CommandRunner[] = [];

  constructor() {
    this.apply({
      kind: "create",
      name: "s",
      type: tally.type,
      id: new Uint8Array(16).fill(7),
      schema: 1,
      layout: 1,
    });
    const tables = (name: string) => this.storage.table(name);
    this.state = new StoreState({ name: "s", type: tally, tables });
    this.runner = this.addRunner(this.proposed);
    this.other = new FakeOther(this);
  }

  /** A member that takes itself for the leader. All clocks show the same time. */
  addRunner(proposed: Proposed[]): CommandRunner {
    const runner = new CommandRunner({
      state: this.state,
      caches: new Caches({
        read: this.state.read,
        position: () => u64be(this.state.row.seq),
        opsSince: () => undefined,
      }),
      author: AUTHOR,
      clock: new HybridClock({ now: () => 1_000, after: () => () => undefined }),
      propose: (op) => new Promise((resolve, reject) => proposed.push({ op, resolve, reject })),
      readBarrier: () =>
        this.holdsBarriers ? new Promise((resolve) => this.barriers.push(resolve)) : Promise.resolve(),
      requireSchema: () => {},
      commonSchema: () => 1,
      onFull: () => (this.fullCount += 1),
    });
    this.#runners.push(runner);
    return runner;
  }

  run(name: string, runner = this.runner): Promise<object> {
    const method = tally.methods.get("setName")!;
    if (method.kind !== "command") throw new Error("it is a command");
    return runner.run(method, { name });
  }

  runCommand(
    run: (context: CommandContext<object>) => Promise<object>,
    runner = this.runner,
  ): Promise<object> {
    return runner.run({ kind: "command", info: tally.service.methods[0]!, run }, {});
  }

  /** Commits and applies the oldest proposal. */
  commit(proposed = this.proposed): StoreOutcome {
    const { op, resolve } = proposed.shift()!;
    const outcome = this.apply(decodeStoreRequest(encodeStoreRequest(op)));
    resolve(outcome);
    return outcome;
  }

  async settle(): Promise<void> {
    for (let turns = 0; turns < 20; turns++) {
      await new Promise((resolve) => setImmediate(resolve));
      while (this.proposed.length > 0) this.commit();
    }
  }

  apply(request: StoreRequest): StoreOutcome {
    const changes: StoreChange[] = [];
    const types = new Map([[tally.type, tally]]);
    const outcome = this.storage.transaction((table) =>
      applyStoreRequest({ table, types, changes, version: LATEST_VERSION }, request),
    );
    this.changes.push(...changes);
    for (const change of changes) for (const runner of this.#runners) runner.applied(change);
    return outcome;
  }

  number(name: string): number {
    return Number(
      Buffer.from(this.state.read.table("numbers").get(Buffer.from(name)) ?? Buffer.from("0")).toString(),
    );
  }
}

/** Writes ops like those that a previous leader proposed. */
class FakeOther {
  readonly #log: FakeLog;

  constructor(log: FakeLog) {
    this.#log = log;
  }

  add(name: string, amount: number): StoreOutcome {
    const { seq, timestamp } = this.#log.state.row;
    const payload = tally.payload.toBinary({ name: `${name}+${amount}` });
    return this.#log.apply({
      kind: "op",
      store: "s",
      seq: seq + 1,
      author: AUTHOR,
      timestamp,
      schema: 1,
      payload,
    });
  }
}
