/** Whether the disk of one store accepts writes. */
import { say, LatticeError } from "@lattice/model";
import { blockReason } from "../gate/block-error.ts";
import type { BlockOf } from "../gate/block.ts";
import type { Gate } from "../gate/gate.ts";
import type { Announcer } from "./announcer.ts";

export class DiskHealth {
  readonly #announcer: Announcer;
  #block: BlockOf<"disk-full"> | undefined;

  constructor(announcer: Announcer, gate: Gate) {
    this.#announcer = announcer;
    gate.set("disk-full", () => this.#block);
  }

  /** Notes that a write failed. Throws every error except `disk-full`. */
  noteFailure(error: unknown): void {
    const fault = LatticeError.from(error);
    if (fault.code !== "disk-full") throw fault;
    if (this.#block !== undefined) return;
    this.#block = { kind: "disk-full", system: fault.details["system"] };
    this.#announcer.diskFull(say(blockReason(this.#block)));
  }

  noteSuccess(): void {
    if (this.#block === undefined) return;
    this.#block = undefined;
    this.#announcer.diskRecovered();
  }
}
