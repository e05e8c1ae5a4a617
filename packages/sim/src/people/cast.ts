/** The keys of a plan, who really holds each, and the sites at which they act. */
import { bytesKey, type PubKey, type Signer } from "@lattice/model";
import { KeyKind } from "@lattice/systemstore";
import type { Prng } from "../prng.ts";
import { seedOfName, signerOf } from "../prune/crew.ts";
import { EventQueue, settled } from "../scheduler.ts";
import { ClockError, SimClock } from "../sim-clock.ts";
import { Trace } from "../trace.ts";
import { Violation } from "../violation.ts";
import { Chronicle } from "./chronicle.ts";
import { NaiveRoles } from "./naive-roles.ts";
import { Site, type Geneses } from "./site.ts";

/** No deed may take more. */
const STEP_COUNT_MAX = 100_000;

export interface Key {
  readonly name: string;
  /** The `bytesKey` of `publicKey`. */
  readonly id: string;
  readonly publicKey: PubKey;
  /** Sealed for a recovery key. */
  readonly signer: () => Signer;
  readonly seed: () => Uint8Array;
  readonly kind: KeyKind;
  /** The id of the first key of the person that it was made for. */
  readonly person: string;
  /** The id of the key that has first admitted it. */
  readonly by: string;
  readonly phrase?: string;
  /** Of an invite. */
  readonly secret?: Uint8Array;
  /** The number of a device's site, which wraps around. */
  site: number;
  /** Whether attackers hold it. Its owner no longer uses it then. */
  isHostile: boolean;
}

export interface Turn {
  readonly cast: Cast;
  readonly random: Prng;
}

export class Cast {
  readonly #models = new Map<Site, { count: number; roles: NaiveRoles }>();
  readonly #random: Prng;
  readonly queue = new EventQueue();
  readonly clockError = new ClockError();
  readonly clock = new SimClock({ scheduler: this.queue, error: this.clockError, owner: "all" });
  readonly trace: Trace;
  readonly sites: Site[] = [];
  /** The first one has signed the genesis. */
  keys: Key[] = [];
  chronicle = new Chronicle();
  geneses!: Geneses;
  /** Numbers the keys and the secrets. */
  serial = 0;

  constructor(random: Prng, options: { keepsTimeline: boolean }) {
    this.#random = random;
    this.trace = new Trace(options);
  }

  newSite(name: string): Promise<Site> {
    const { queue: scheduler, clock, chronicle } = this;
    return new Site({ name, scheduler, clock, chronicle, random: this.#random }).open(this.geneses);
  }

  /** The same in all seeds, because making a key is slow. */
  newSigner(word: string): { name: string; signer: Signer } {
    const name = `${word}${++this.serial}`;
    return { name, signer: signerOf(name) };
  }

  /** By default, an honest device that is its own person. */
  add({ name, signer }: { name: string; signer: Signer }, fields: Partial<Key> = {}): Key {
    const { publicKey } = signer;
    const id = bytesKey(publicKey);
    const plain = { kind: KeyKind.UNSPECIFIED, person: id, by: "", site: 0, isHostile: false };
    const key = {
      name,
      id,
      publicKey,
      signer: () => signer,
      seed: () => seedOfName(name),
      ...plain,
      ...fields,
    };
    this.keys.push(key);
    return key;
  }

  key(id: string | Uint8Array): Key {
    const wanted = typeof id === "string" ? id : bytesKey(id);
    return this.keys.find((each) => each.id === wanted)!;
  }

  siteOf({ site }: Key): Site {
    return this.sites[site % this.sites.length]!;
  }

  /** The honest devices that are members by their own site. */
  users(): Key[] {
    return this.keys.filter(
      (key) => !key.isHostile && this.siteOf(key).root.system.isMember(key.publicKey) && isDevice(key),
    );
  }

  /** What the site's log of the root should mean. */
  rolesAt(site: Site): NaiveRoles {
    const { root } = site;
    const count = root.log.head.wseq;
    if (this.#models.get(site)?.count !== count)
      this.#models.set(site, {
        count,
        roles: new NaiveRoles(root.history.genesis.intention, this.chronicle.heldBy(root)),
      });
    return this.#models.get(site)!.roles;
  }

  tell(who: { name: string } | undefined, text: string): void {
    this.trace.tell(this.queue.nowMs, who?.name ?? "all", text);
  }

  /** Runs the simulation until the work has ended. */
  async finish(work: Promise<unknown>): Promise<void> {
    const state = { isOver: false };
    const ending = work.finally(() => (state.isOver = true));
    // It is awaited after the loop.
    ending.catch(() => undefined);
    await settled();
    for (let count = 0; !state.isOver; count++)
      if ((await this.queue.step()) === undefined || count > STEP_COUNT_MAX)
        throw new Violation("stuck", "a deed does not end");
    await ending;
  }

  pause(ms: number): void {
    this.clockError.skippedMs += ms;
  }
}

export function isDevice({ kind }: Pick<Key, "kind">): boolean {
  return kind === KeyKind.UNSPECIFIED;
}

/** Undefined if there is none. */
export function anyOf<T>(random: Prng, ...choices: (readonly T[])[]): T | undefined {
  const first = choices.find(({ length }) => length > 0);
  return first && random.pick(first);
}

export function namesOf(keys: readonly Key[]): string {
  return keys.map(({ name }) => name).join(" ");
}
