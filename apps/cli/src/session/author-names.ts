/** The names of a store's members, to show in place of their keys. It asks the node only if a reply has an author. */
import type { LatticeClient } from "@lattice/rpc";
import { LatticeError, toHex } from "@lattice/model";
import { shortHex } from "@lattice/model/internal/short-form";
import { escapeText } from "../print/text.ts";
import { type NameOf } from "../print/value.ts";

export class AuthorNames {
  readonly #client: LatticeClient;
  readonly #store: string;
  readonly #signal: AbortSignal;
  /** By key in hex. Undefined for an author that had no name when the node was asked. */
  readonly #names = new Map<string, string | undefined>();

  constructor(client: LatticeClient, store: string, signal: AbortSignal) {
    this.#client = client;
    this.#store = store;
    this.#signal = signal;
  }

  /** Calls `format` a second time if it has met a new author. */
  async format<Text>(format: (nameOf: NameOf) => Text): Promise<Text> {
    const knownCount = this.#names.size;
    const nameOf: NameOf = (key) => {
      const hex = toHex(key);
      if (!this.#names.has(hex)) this.#names.set(hex, undefined);
      return this.#names.get(hex);
    };
    const text = format(nameOf);
    if (this.#names.size === knownCount) return text;
    await this.#load();
    return format(nameOf);
  }

  async #load(): Promise<void> {
    const members = await this.#members();
    for (const [name, same] of Map.groupBy(members, (member) => member.name)) {
      if (name === "") continue;
      // Members choose their own names, so two can have the same.
      for (const { peer } of same)
        this.#names.set(toHex(peer), escapeText(name) + (same.length === 1 ? "" : ` (${shortHex(peer)})`));
    }
  }

  /** A cluster has no members to list. The answer is still worth showing without names. */
  async #members(): Promise<readonly { peer: Uint8Array; name: string }[]> {
    try {
      const { peers, former } = await this.#client.store.listPeers(
        { store: this.#store },
        { signal: this.#signal },
      );
      return [...peers, ...former];
    } catch (error) {
      if (error instanceof LatticeError) return [];
      throw error;
    }
  }
}
