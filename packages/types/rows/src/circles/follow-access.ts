/** The stream `FollowAccess`, which says whether this device can read a circle, and for whom it waits. */
import { Broadcast } from "@lattice/model";
import type { Change, Gap } from "@lattice/store";
import type { Circle } from "@lattice/store/internal/circles";
import type { Context } from "../follow/change-tracker.ts";
import { AccessEvent, type FollowAccessRequest } from "../gen/lattice/rows/v1/rows.ts";
import { rowNameOf, type RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { isLocked } from "./circle-lens.ts";
import { batchesIn, circleAt } from "./circle-rows.ts";
import { circlesOf } from "./open-tables.ts";
import { prefixOf } from "./stored-name.ts";

export async function* followAccess(
  context: Context,
  request: FollowAccessRequest,
  signal: AbortSignal,
): AsyncIterable<AccessEvent> {
  const circles = await circlesOf(context);
  const access = new Access(context, circleAt(circles, request.circle));
  const subscription = new AbortController();
  const ended = AbortSignal.any([signal, subscription.signal]);
  // One item can stand for many changes, because `access` notes what each has touched.
  const wakes = new Broadcast<true>({ pendingMax: 1, gap: () => true });
  const woken = wakes.subscribe(ended);
  let failure: { readonly error: unknown } | undefined;
  const forward = async <Item>(items: AsyncIterable<Item>, note?: (item: Item) => void): Promise<void> => {
    try {
      for await (const item of items) {
        note?.(item);
        wakes.publish(true);
      }
    } catch (error) {
      failure = { error };
    }
    subscription.abort();
  };

  try {
    void forward(context.changes(ended), (change) => access.note(change));
    void forward(circles.changes(ended));
    wakes.publish(true);
    let last: AccessEvent | undefined;
    for await (const _wake of woken) {
      const event = await access.now();
      if (last === undefined || !AccessEvent.equals(event, last)) yield event;
      last = event;
    }
    if (failure !== undefined) throw failure.error;
  } finally {
    subscription.abort();
  }
}

/** Looks for one row that this device cannot read. After the first scan, it checks only the written rows. */
class Access {
  readonly #context: Context;
  readonly #circle: Circle;
  #unreadable: RowName | undefined;
  /** The circle's version at the last scan. Undefined if another scan is needed. */
  #scannedVersion: string | undefined;
  /** The `rowKey` of each row that was written since the last check. */
  readonly #written = new Set<string>();

  constructor(context: Context, circle: Circle) {
    this.#context = context;
    this.#circle = circle;
  }

  note(change: Change<string> | Gap): void {
    const prefix = prefixOf(this.#circle.id);
    if (change.kind === "gap") this.#scannedVersion = undefined;
    else for (const key of change.events) if (key.startsWith(prefix)) this.#written.add(key);
  }

  async now(): Promise<AccessEvent> {
    const circle = this.#circle;
    const hasUnreadableRow = await this.#hasUnreadableRow();
    if (!circle.isInside()) return { state: hasUnreadableRow ? "lost" : "outside", holders: [] };
    if (!hasUnreadableRow) return { state: "open", holders: [] };
    const holders = circle.holders();
    return { state: holders.length > 0 ? "waiting" : "lost", holders };
  }

  async #hasUnreadableRow(): Promise<boolean> {
    const circle = this.#circle;
    const written = Array.from(this.#written, rowNameOf);
    this.#written.clear();
    const mayHaveOne = circle.isInside() ? circle.lacksKeys() : circle.isAbandoned();
    if (!mayHaveOne) {
      this.#scannedVersion = this.#unreadable = undefined;
      return false;
    }

    // The pause ends only when the state is whole.
    await this.#context.pause?.();
    if (this.#unreadable !== undefined && this.#isUnreadable(this.#unreadable)) return true;
    const needsScan = this.#unreadable !== undefined || this.#scannedVersion !== circle.version();
    this.#unreadable = needsScan ? await this.#scan() : written.find((name) => this.#isUnreadable(name));
    return this.#unreadable !== undefined;
  }

  async #scan(): Promise<RowName | undefined> {
    this.#scannedVersion = this.#circle.version();
    for (const names of batchesIn(this.#context.read, this.#circle)) {
      const found = names.find((name) => this.#isUnreadable(name));
      if (found !== undefined) return found;
      await this.#context.pause?.();
    }
    return undefined;
  }

  /** Outside, this is asked only if the circle is abandoned, so nobody can read any of its rows. */
  #isUnreadable(name: RowName): boolean {
    const circle = this.#circle;
    const row = new StoredRow(this.#context.read, name);
    return row.exists && (circle.isInside() ? isLocked(circle, row) : circle.counts(row.origin.author));
  }
}
