/** A node with a shared store and a clock that can be wrong. */
import { kvstore } from "@lattice/kvstore";
import { HybridClock, toHex, utf8, type Intention, type Signer } from "@lattice/model";
import type { MemoryStorage } from "@lattice/storage";
import type { CommandContext, StoreMethod } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { Replica, type Offered } from "../src/index.ts";
import { FakeClock, memoryLog, memoryState, signerNamed, World } from "./world.ts";

export const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];
export const ann: Signer = signerNamed("ann");
export const ben: Signer = signerNamed("ben");

/**
 * One copy of a store that Ann and Ben share; Ann's by default. It has its own clock, and another one for the
 * time of the other members.
 */
export class Desk {
  readonly world = new World();
  readonly clock = new FakeClock();
  readonly others = new FakeClock();
  readonly hlc = new HybridClock(this.clock);
  readonly log: MemoryStorage;
  readonly signer: Signer;
  readonly admissions: readonly Offered[];
  replica: Replica;

  constructor(signer = ann) {
    this.signer = signer;
    const first = this.world.admit(ann);
    const second = this.world.admit(ben, Role.WRITER, first.intention);
    this.admissions = [first, second];
    this.log = memoryLog(this.world);
    this.replica = this.open(this.log);
    this.replica.ingest(this.admissions);
    this.tick(1_000);
  }

  open(log: MemoryStorage): Replica {
    const replica = new Replica({
      log,
      state: memoryState(this.world.type),
      type: this.world.type,
      signer: this.signer,
      hlc: this.hlc,
      clock: this.clock,
      othersNow: () => this.others.now(),
    });
    while (replica.catchUp().more);
    return replica;
  }

  tick(ms: number): void {
    this.clock.ms += ms;
    this.others.ms += ms;
  }

  /** Uses the store type's command, so that the write supersedes the current value. */
  write(key = "k", value = "v"): Intention {
    const { replica } = this;
    const written: Intention[] = [];
    const submit = (payload: object) => {
      const app = { schema: 1, payload: kvstore.payload.toBinary(payload) };
      written.push(replica.submit({ op: { oneofKind: "app", app } }, { sign: false }).intention);
      return Promise.resolve({ id: written[0]!.id, hash: written[0]!.hash });
    };
    const context = {
      read: replica.projection.app,
      op: () => undefined,
      author: replica.self,
      role: "writer" as const,
      submit,
    };
    const command = kvstore.methods.get("put") as StoreMethod & { kind: "command" };
    void command.run(
      context as unknown as CommandContext<object>,
      command.info.I.create({ key: utf8(key), value: utf8(value) }),
    );
    return written[0]!;
  }

  /** Does what the driver does in a flush. */
  flush(): void {
    this.replica.seal();
    this.replica.offered.settle(this.replica.offered.unoffered);
  }

  connect(): void {
    this.replica.withheld.countSession(1);
    this.replica.withheld.release();
    this.flush();
  }

  get offered(): string[] {
    return [...this.replica.offered.ids()].map((id) => toHex(id));
  }

  isOffered(intention: Intention): boolean {
    return this.offered.includes(toHex(intention.id)) && this.replica.offered.has(intention.id);
  }
}
