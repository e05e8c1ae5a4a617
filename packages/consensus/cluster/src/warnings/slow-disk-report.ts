/** Tells the administrator about a slow disk, in the log and in the metrics. */
import { counter, gauge, type Metric } from "@lattice/http/metrics";
import type { MemberId } from "@lattice/raft";
import type { DiskChange } from "@lattice/raft-node";
import { idText } from "../member/start/identity.ts";
import type { Log } from "../member/options.ts";

const WRITES = { log: "writes to the log", state: "checkpoints of the state" } as const;

export class SlowDiskReport {
  readonly #directory: string;
  readonly #log: Log;
  readonly #parts = { log: { isSlow: false, count: 0 }, state: { isSlow: false, count: 0 } };
  #handoverCount = 0;

  constructor(directory: string, log: Log) {
    this.#directory = directory;
    this.#log = log;
  }

  readonly diskChanged = ({ part, isSlow, slowMs }: DiskChange): void => {
    this.#parts[part].isSlow = isSlow;
    if (!isSlow) return this.#log("info", `${WRITES[part]} are fast again`);
    this.#parts[part].count += 1;
    this.#log(
      "warn",
      `slow disk: ${WRITES[part]} take more than ${slowMs} ms; check the disk of ${this.#directory} and what else uses it`,
    );
  };

  readonly relieved = (by: MemberId): void => {
    this.#handoverCount += 1;
    this.#log("warn", `hands leadership over to ${idText(by)}, because its own disk is too slow`);
  };

  *metrics(): Iterable<Metric> {
    const parts = Object.entries(this.#parts);
    yield gauge(
      "lattice_disk_slow",
      "1 while writes to the log, or checkpoints of the state, are slow.",
      parts.map(([part, { isSlow }]) => ({ labels: { part }, value: Number(isSlow) })),
    );
    yield counter(
      "lattice_disk_slowdowns_total",
      "How often they became slow.",
      parts.map(([part, { count }]) => ({ labels: { part }, value: count })),
    );
    yield counter(
      "lattice_disk_handovers_total",
      "How often this member began to hand leadership over because of its disk.",
      this.#handoverCount,
    );
  }
}
