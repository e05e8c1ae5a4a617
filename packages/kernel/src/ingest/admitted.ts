/** The keys that the intentions accepted so far in one pass admit to a root store. Core. */
import type { Intention, PubKey } from "@lattice/model";
import type { Newcomers } from "@lattice/systemstore";
import { decodeOps } from "../state/decode-ops.ts";

export class Admitted {
  readonly #create: (() => Newcomers) | undefined;
  /** Most passes meet no stranger, so ops are decoded only when one comes. */
  readonly #unread: Intention[] = [];
  #newcomers: Newcomers | undefined;

  constructor(create: (() => Newcomers) | undefined) {
    this.#create = create;
  }

  /** They must come in the order of their ids. */
  note(accepted: Intention): void {
    if (this.#create !== undefined) this.#unread.push(accepted);
  }

  has(key: PubKey): boolean {
    for (const intention of this.#unread.splice(0)) {
      const ops = decodeOps(intention)?.op;
      if (ops?.oneofKind !== "system") continue;
      (this.#newcomers ??= this.#create!()).add({
        id: intention.id,
        author: intention.author,
        op: ops.system,
      });
    }
    return this.#newcomers?.has(key) === true;
  }
}
