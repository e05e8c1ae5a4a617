/** Keeps the bars of one team up to date, and on disk; see bars.ts. Service. */
import type { Store } from "@lattice/kernel";
import type { Clock } from "@lattice/model";
import type { NodeFeature } from "@lattice/node/internal/keeper";
import type { Lasting } from "../keeper-disk.ts";
import { passOf } from "../team-record.ts";
import { barsAhead, barsIn, passesOfBar, type Bar } from "./bars.ts";

export class BarEnforcer implements NodeFeature {
  readonly #file: Lasting<Bar>;
  readonly #clock: Clock;
  #bars: Bar[];
  #barred: ReadonlySet<string>;
  #saved: string;
  #saving: Promise<void> = Promise.resolve();

  constructor(file: Lasting<Bar>, clock: Clock) {
    this.#file = file;
    this.#clock = clock;
    this.#bars = file.read();
    this.#barred = new Set(this.#bars.flatMap(passesOfBar));
    this.#saved = JSON.stringify(this.#bars);
  }

  bars(passes: readonly Uint8Array[]): boolean {
    return passes.some((pass) => this.#barred.has(passOf(pass)));
  }

  attach(store: Store): void {
    this.#read(store);
  }

  onMembersChanged(store: Store): void {
    this.#read(store);
  }

  onSystemChanged(): Promise<void> {
    return this.#save();
  }

  /** The disk may have been full. */
  onTick(): Promise<void> {
    return this.#save();
  }

  stop(): Promise<void> {
    // The next opening finds the same bars in the log.
    return this.#save().catch(() => undefined);
  }

  #read(root: Store): void {
    if (root.parent !== undefined) return;
    const nowMs = this.#clock.now();
    const ahead = barsAhead(root, this.#bars, nowMs);
    this.#barred = new Set(ahead.flatMap(passesOfBar));
    this.#bars = [...ahead, ...barsIn(root, nowMs)];
  }

  #save(): Promise<void> {
    const save = async (): Promise<void> => {
      const bars = this.#bars;
      const text = JSON.stringify(this.#bars);
      if (text !== this.#saved) await this.#file.write(bars);
      this.#saved = text;
    };
    return (this.#saving = this.#saving.then(save, save));
  }
}
