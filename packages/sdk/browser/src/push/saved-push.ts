/**
 * What a page saves for its service worker, in the page's own database beside the identity (notices.md).
 *
 * A database may have the record of an identity that has signed out. So the record names its identity, and counts only
 * while the database still has that one.
 *
 * A worker reads the record of a page of another build, so a field never changes its meaning.
 */
import { toHex } from "@lattice/model";
import { answerOf, briefTransaction } from "./brief-transaction.ts";

export interface PushRecord {
  /** The SHA-256 of the seed that has enabled push, in hex. */
  readonly identity: string;
  /** Missing until the browser has subscribed, and when the subscription must be replaced. */
  subscription?: SavedSubscription | undefined;
  /** The teams that have push enabled, by id. */
  readonly teams: Record<string, SavedTeam>;
}

/** Keys are in hex. */
export interface SavedSubscription {
  readonly endpoint: string;
  readonly vapidPublicKey: string;
  readonly vapidPrivateKey: string;
  /** The keepers that may have the private key. */
  holders: string[];
}

export interface SavedTeam {
  fallback: string;
  /** The present devices that may write: the name of the person, by the key of the device. */
  senders: Record<string, string>;
  /** The keeper that may have the present subscription for this team, also if its answer was lost. */
  holder?: string | undefined;
  /** The keeper that has accepted the present subscription. */
  keeper?: string | undefined;
  /** Why no keeper has accepted it. */
  refusal?: "unsupported" | "no-keeper" | "keeper-off" | "service-not-allowed" | undefined;
  droppedCount?: number;
}

interface Contents {
  readonly seed: Uint8Array;
  readonly record: PushRecord;
}

export class SavedPush {
  readonly #database: string;
  readonly #key: IDBValidKey;

  /** `scope` is that of the service worker. */
  constructor(database: string, scope: string) {
    this.#database = database;
    this.#key = ["push", scope];
  }

  /** Undefined unless the present identity has enabled push for a team. */
  async read(): Promise<Contents | undefined> {
    const [seed, record] = (await this.#inMeta("read", (meta) => this.#get(meta))) ?? [];
    if (seed === undefined || record === undefined) return undefined;
    return record.identity === (await identityOf(seed)) ? { seed, record } : undefined;
  }

  /**
   * Changes the record in one transaction. If there is none, `change` gets an empty one. A record without teams is
   * deleted. After a sign-out in between, it changes nothing.
   */
  async update(change: (record: PushRecord) => void): Promise<void> {
    const [seed] = (await this.#inMeta("read", (meta) => this.#get(meta))) ?? [];
    // A transaction cannot wait for the hash.
    const identity = seed === undefined ? "" : await identityOf(seed);
    await this.#inMeta("write", async (meta) => {
      const [seedNow, saved] = await this.#get(meta);
      if (seed === undefined || seedNow === undefined) return void meta.delete(this.#key);
      if (toHex(seedNow) !== toHex(seed)) return;
      const record = saved?.identity === identity ? saved : { identity, teams: {} };
      change(record);
      if (Object.keys(record.teams).length > 0) meta.put(record, this.#key);
      else meta.delete(this.#key);
    });
  }

  async remove(): Promise<void> {
    await this.#inMeta("write", (meta) => meta.delete(this.#key));
  }

  #get(meta: IDBObjectStore): Promise<[Uint8Array | undefined, PushRecord | undefined]> {
    return Promise.all([
      answerOf<Uint8Array | undefined>(meta.get("seed")),
      answerOf<PushRecord | undefined>(meta.get(this.#key)),
    ]);
  }

  #inMeta<T>(mode: "read" | "write", body: (meta: IDBObjectStore) => T | Promise<T>): Promise<T | undefined> {
    return briefTransaction({ database: this.#database, store: "meta", mode }, body);
  }
}

async function identityOf(seed: Uint8Array): Promise<string> {
  return toHex(new Uint8Array(await crypto.subtle.digest("SHA-256", new Uint8Array(seed))));
}
