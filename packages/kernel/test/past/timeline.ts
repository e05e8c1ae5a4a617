/** A store with three writers, whose writes a test dates and delivers as it likes. */
import { kvstore, type KvStoreClient, type kvstoreV1 } from "@lattice/kvstore";
import { hlcFromMs, utf8, type Intention, type Signer } from "@lattice/model";
import type { Methods } from "@lattice/store";
import { Role } from "@lattice/systemstore";
import { FakeClock } from "@lattice/testkit";
import { app, kvPayload, system } from "../../../../test/harness/stores/ops.ts";
import { Team } from "../../../../test/harness/stores/team.ts";
import { START_MS, type Forged } from "../../../../test/harness/stores/world.ts";
import { type Store } from "../../src/index.ts";
import { Past } from "../../src/internal.ts";

export const NOW = 1_000;

/** Without a value, it deletes the key. */
export type Change = readonly [key: string, value?: string | undefined, ...replaced: Intention[]];

export type Queries = Pick<Methods<KvStoreClient>, "get" | "inspect" | "list" | "history" | "count">;

export class Timeline {
  readonly world = new Team(4);
  readonly all: Forged[] = [...this.world.admissions];
  readonly #tips = new Map<Signer, Intention>([[this.world.owner, this.all.at(-1)!.intention]]);

  /** Times are milliseconds after the genesis. The writes of different authors are concurrent. */
  write(author: Signer, time: number, ...changes: Change[]): Intention {
    const writes = changes.map(([key, value, ...replaced]) => ({
      key: utf8(key),
      ...(value !== undefined && { value: utf8(value) }),
      supersedes: replaced.map(({ id }) => id),
    }));
    const fields = { ops: app(kvPayload(writes)), timestamp: hlcFromMs(START_MS + time) };
    return this.#add(author, this.world.forge(author, this.#tipOf(author), fields));
  }

  /** Cuts the member's writes after `last`, or all. */
  revoke(member: Signer, time: number, last?: Intention): void {
    const { owner } = this.world;
    const tips = last === undefined ? [] : [last.id];
    const revoke = {
      member: member.publicKey,
      role: Role.UNSPECIFIED,
      nonce: new Uint8Array(16).fill(this.all.length),
      tips,
      after: new Uint8Array(0),
      children: [],
      sinceMs: 0n,
    };
    const fields = {
      ops: system({ oneofKind: "revoke", revoke }),
      timestamp: hlcFromMs(START_MS + time),
      condition: tips,
    };
    this.#add(owner, this.world.forge(owner, this.#tipOf(owner), fields));
  }

  async open({
    type = kvstore,
    signer = this.world.owner,
    writes = this.all,
    clock = new FakeClock(START_MS + NOW),
  } = {}): Promise<Store<KvStoreClient>> {
    const store = await this.world.store({ type, signer, clock });
    await store.ingest(writes);
    return store;
  }

  #tipOf(author: Signer): Intention {
    return this.#tips.get(author) ?? this.world.first;
  }

  #add(author: Signer, forged: Forged): Intention {
    this.all.push(forged);
    this.#tips.set(author, forged.intention);
    return forged.intention;
  }
}

export function at(
  store: Store,
  time: number,
  { past = new Past(), signal = undefined as AbortSignal | undefined } = {},
): Queries {
  const methods = [...store.type.methods].map(([name, method]) => [
    name,
    (request: object) => past.query(store, { method, request, atMs: START_MS + time, signal }),
  ]);
  return Object.fromEntries(methods) as Queries;
}

/** Lists keys as `key=value`, with a "!" for a conflict. */
export async function listed(queries: Pick<Queries, "list">): Promise<string[]> {
  const lineOf = ({ key, value, conflicted }: kvstoreV1.Entry): string =>
    `${textOf(key)}=${textOf(value)}${conflicted ? "!" : ""}`;
  return (await queries.list({})).entries.map(lineOf);
}

export function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
