/**
 * One member's replica, with a clock that can be wrong. Its methods do the driver's work without waiting.
 *
 *   const desk = new Desk();
 *   desk.clock.jump(HOUR_MS);
 *   const early = desk.write();
 *   desk.connect();
 *   desk.isOffered(early);
 */
import type { Replica } from "../../../packages/kernel/src/index.ts";
import { kvstore } from "../../../packages/kvstore/src/index.ts";
import { HybridClock, toHex, utf8, type Intention, type Signer } from "../../../packages/model/src/index.ts";
import type { MemoryStorage } from "../../../packages/storage/src/index.ts";
import type { CommandContext, StoreMethod } from "../../../packages/store/src/index.ts";
import { FakeClock } from "../../../packages/proof/testkit/src/fakes/fake-clock.ts";
import { ann, Team } from "./team.ts";
import { memoryLog } from "./world.ts";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;

/** Ann and Ben are writers. */
export class Desk {
  readonly team = new Team(3);
  readonly clock = new FakeClock();
  /** The time of the other members. */
  readonly others = this.team.clock;
  readonly hlc = new HybridClock(this.clock);
  readonly log = memoryLog(this.team);
  readonly signer: Signer;
  replica: Replica;

  constructor(signer = ann) {
    this.signer = signer;
    this.replica = this.open(this.log);
    this.replica.ingest(this.team.admissions);
    this.tick(1_000);
  }

  open(log: MemoryStorage): Replica {
    const { signer, hlc, clock } = this;
    return this.team.replica({ log, signer, hlc, clock, othersNow: () => this.others.now() });
  }

  tick(ms: number): void {
    this.clock.advance(ms);
    this.others.advance(ms);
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
