/** What tables, keys and logs have in common. The defaults are those of keys and logs. */
import { fromBase64url } from "@exodus/bytes/base64.js";
import { LatticeError } from "@lattice/model/errors";
import type { Row, Schema } from "../row.ts";
import { VALUE } from "../shapes/bytes-text.ts";
import { checkChanges, writeChanges, type BatchTaker, type Settle } from "./batches.ts";
import type { StoreCalls } from "./store-calls.ts";
import type { Change, Checked, CheckOptions, Losses, Revivals, Target, Written } from "./target.ts";

/** The stored name of a circle's table starts with the circle's id. */
const CIRCLE_PREFIX = /^\$([\w-]{21}[AQgw]):/;

export const NO_LOSSES: Losses = { fileCount: 0, conflictCount: 0, textCount: 0 };

export abstract class StoreTarget implements Target, BatchTaker {
  readonly shape: Target["shape"];
  readonly store: string;
  readonly name: string = "";
  readonly ownPrefix: string = "";
  losses = NO_LOSSES;
  protected readonly calls: StoreCalls;

  constructor(calls: StoreCalls) {
    this.calls = calls;
    this.shape = calls.shape;
    this.store = calls.options.dataStore ?? calls.options.store;
  }

  abstract rows(ids?: readonly string[]): AsyncIterable<readonly Row[]>;
  abstract checkBatch(changes: readonly Change[], options: CheckOptions): Promise<Revivals>;
  abstract writeBatch(changes: readonly Change[], settle: Settle): Promise<void>;

  async columns(): Promise<Schema> {
    return new Map([[VALUE, ["string"]]]);
  }

  /** A cluster has no secret to derive a key from, so its exports have no marks. */
  async markKeys(): Promise<readonly Uint8Array[]> {
    const { client, options } = this.calls;
    const circle = fromBase64url(CIRCLE_PREFIX.exec(this.name)?.[1] ?? "");
    try {
      return (await client.store.markKeys({ store: options.store, table: this.name, circle })).keys;
    } catch (error) {
      if (LatticeError.from(error).code === "unimplemented") return [];
      throw error;
    }
  }

  async isCutOff(): Promise<boolean> {
    const { peers, keepers } = await this.calls.members();
    const hasOtherWriters = peers.some(({ self, role }) => !self && role !== "reader");
    return hasOtherWriters && ![...peers, ...keepers].some(({ self, live }) => live && !self);
  }

  check(changes: readonly Change[], options: CheckOptions): Promise<Checked> {
    return checkChanges(this, changes, options);
  }

  write(changes: readonly Change[]): AsyncIterable<Written> {
    return writeChanges(this, changes);
  }

  protected addLosses({ fileCount = 0, conflictCount = 0, textCount = 0 }: Partial<Losses>): void {
    this.losses = {
      fileCount: this.losses.fileCount + fileCount,
      conflictCount: this.losses.conflictCount + conflictCount,
      textCount: this.losses.textCount + textCount,
    };
  }
}
