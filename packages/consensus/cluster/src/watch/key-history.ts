import { LatticeError } from "@lattice/model";
import type { EtcdMachine } from "../machine/etcd-machine.ts";
import type { KeyEvent, Position } from "./key-event.ts";

/** Access to past events. */
export interface WatchHistory {
  /** False while a snapshot replaces the state. Nothing can be read then. */
  readonly isOpen: boolean;
  /** The first revision at which a watch can start. Earlier history is compacted. */
  readonly firstRevision: number;
  /** The events of all keys. Must be read synchronously. */
  events(from: Position): Iterable<KeyEvent>;
}

/** The events that are still in the key space, for watches that start in the past or have fallen behind. */
export class KeyHistory implements WatchHistory {
  readonly #machine: Pick<EtcdMachine, "keys">;

  constructor(machine: Pick<EtcdMachine, "keys">) {
    this.#machine = machine;
  }

  get isOpen(): boolean {
    try {
      return this.firstRevision > 0;
    } catch (error) {
      return LatticeError.from(error).code !== "closed";
    }
  }

  get firstRevision(): number {
    return Math.max(1, this.#machine.keys.compactRevision);
  }

  events({ revision, sub }: Position): Iterable<KeyEvent> {
    return this.#machine.keys.eachEventFrom({ main: revision, sub });
  }
}
