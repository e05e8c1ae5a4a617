/**
 * A key-value store with several writers, who share a clock. Each copy begins with all admissions.
 *
 *   const team = new Team(2);
 *   const [a, b] = [await team.member(0), await team.member(1)];
 *   await put(a, "k", "v");
 *   await talk(a, b, team.clock);
 */
import type { Offered, Store } from "../../../packages/kernel/src/index.ts";
import {
  compareBytes,
  idTimestamp,
  utf8,
  type Hlc,
  type Intention,
  type IntentionId,
  type Signer,
} from "../../../packages/model/src/index.ts";
import { Role } from "../../../packages/systemstore/src/index.ts";
import { FakeClock } from "../../../packages/proof/testkit/src/fakes/fake-clock.ts";
import { signerNamed } from "../../../packages/proof/testkit/src/fakes/named-keys.ts";
import { app, kvPayload } from "./ops.ts";
import { memoryLog, owner, World, type CopyOptions, type Disk, type Forged } from "./world.ts";

/** The first members after the owner. */
export const ann = signerNamed("ann");
export const ben = signerNamed("ben");
export const cat = signerNamed("cat");

export interface Crafted extends Offered, Pick<Intention, "id" | "seq"> {}

interface CraftOptions {
  readonly signer: Signer;
  /** Default: the genesis. */
  readonly prev?: Pick<Intention, "id" | "seq"> | undefined;
  readonly condition?: readonly IntentionId[];
  /** Default: just after its parents. */
  readonly timestamp?: bigint;
  readonly key?: string;
  readonly value?: Uint8Array;
  readonly signature?: Uint8Array | "none";
}

export class Team extends World {
  readonly clock = new FakeClock();
  /** The owner comes first. */
  readonly signers: Signer[] = [signerOf(0)];
  readonly admissions: Forged[] = [];

  /** The size includes the owner. */
  constructor(size: number) {
    super();
    for (let index = 1; index < size; index++) {
      const signer = signerOf(index);
      this.signers.push(signer);
      this.admissions.push(this.admit(signer, Role.WRITER, this.admissions.at(-1)?.intention));
    }
  }

  /** Opens a new copy for a member. */
  async member(index: number, { disk, ...options }: CopyOptions & { disk?: Disk } = {}): Promise<Store> {
    const log = memoryLog(this, disk);
    const store = await this.store({ signer: this.signers[index]!, clock: this.clock, log, ...options });
    if (this.admissions.length > 0) await store.ingest(this.admissions);
    return store;
  }

  /** Opens a copy with the current log of `store`, like a restored backup. Floating intentions are lost. */
  async copy(store: Store, index: number): Promise<Store> {
    const copy = await this.member(index);
    await copy.ingest(logOf(store).slice(1));
    return copy;
  }

  /** Forges a write that no honest node would make, or not at this time. */
  craft(options: CraftOptions): Crafted {
    const { signer, prev = this.first, condition = [], key = "k", value = utf8("crafted") } = options;
    const latest = [prev.id, ...condition].map(idTimestamp).reduce((max, each) => (each > max ? each : max));
    const { intention, body, signature } = this.forge(signer, prev, {
      timestamp: (options.timestamp ?? latest + 1n) as Hlc,
      condition: condition.toSorted(compareBytes),
      ops: app(kvPayload([{ key: utf8(key), value, supersedes: [] }])),
    });
    const { id, seq } = intention;
    return {
      id,
      seq,
      body,
      signature: options.signature === "none" ? undefined : (options.signature ?? signature),
    };
  }
}

/** Every team has the same members in the same order. */
export function signerOf(index: number): Signer {
  return [owner, ann, ben, cat][index] ?? signerNamed(`member ${index}`);
}

export function put(store: Store, key: string, value: string): Promise<object> {
  return store.state!.call("put", { key: utf8(key), value: utf8(value) });
}

/** Returns all intentions of a log, oldest first. */
export function logOf(store: Store): Offered[] {
  return [...store.log.records({ from: 1 })].map(({ intention, signature }) => ({
    body: intention.body,
    signature,
  }));
}
