/** The stream `FollowAccess`, which says whether this device can read a circle, and for whom it waits. */
import { Broadcast, bytesKey } from "@lattice/model";
import type { Change, Gap } from "@lattice/store";
import type { Circle } from "@lattice/store/internal/circles";
import type { Context } from "../follow/change-tracker.ts";
import { AccessEvent, type FollowAccessRequest } from "../gen/lattice/rows/v1/rows.ts";
import { rowNameOf, type RowName } from "../state/keys.ts";
import { StoredRow } from "../state/stored-row.ts";
import { writtenValueOf } from "./circle-lens.ts";
import { batchesIn, circleAt } from "./circle-rows.ts";
import { circlesOf } from "./open-tables.ts";
import { needsMissingKey, needsMissingNote } from "./sealed-value.ts";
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

/**
 * Why this device cannot read a row. Inside, it lacks a key of the circle's notes, or even the note that this writer must send.
 * Outside, it asks only about an abandoned circle, where nobody has the key.
 */
type Cause = "key" | { readonly writer: Uint8Array };

/** Looks for one unreadable row for each cause, and opens no value. After the first scan, it checks only the written rows. */
class Access {
  readonly #context: Context;
  readonly #circle: Circle;
  /** By `nameOf` the cause. */
  readonly #unreadable = new Map<string, { readonly cause: Cause; readonly row: RowName }>();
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
    await this.#update();
    const causes = Array.from(this.#unreadable.values(), ({ cause }) => cause);
    if (!circle.isInside()) return { state: causes.length > 0 ? "lost" : "outside", holders: [] };
    if (causes.length === 0) return { state: "open", holders: [] };

    const all = causes.flatMap((cause) =>
      cause === "key" ? circle.holders() : (circle.awaitedWriter(cause.writer) ?? []),
    );
    const byKey = new Map(all.map((holder) => [bytesKey(holder.key), holder]));
    return { state: byKey.size > 0 ? "waiting" : "lost", holders: [...byKey.values()] };
  }

  async #update(): Promise<void> {
    const circle = this.#circle;
    const written = Array.from(this.#written, rowNameOf);
    this.#written.clear();
    if (!circle.isInside() && !circle.isAbandoned()) {
      this.#scannedVersion = undefined;
      return this.#unreadable.clear();
    }

    // The pause ends only when the state is whole.
    await this.#context.pause?.();
    const hasMended = this.#unreadable
      .entries()
      .some(([name, { row }]) => !this.#causesOf(row).map(nameOf).includes(name));
    if (hasMended || this.#scannedVersion !== circle.version()) await this.#scan();
    else for (const row of written) this.#check(row);
  }

  async #scan(): Promise<void> {
    this.#scannedVersion = this.#circle.version();
    this.#unreadable.clear();
    for (const rows of batchesIn(this.#context.read, this.#circle)) {
      for (const row of rows) this.#check(row);
      await this.#context.pause?.();
    }
  }

  #check(row: RowName): void {
    for (const cause of this.#causesOf(row)) this.#unreadable.set(nameOf(cause), { cause, row });
  }

  #causesOf(name: RowName): Cause[] {
    const circle = this.#circle;
    const row = new StoredRow(this.#context.read, name);
    if (!row.exists || !circle.counts(row.origin.author)) return [];
    if (!circle.isInside()) return ["key"];
    const values = Array.from(row.fields.values(), ({ register }) => writtenValueOf(register.shown));
    return values.flatMap((value): Cause[] => {
      if (needsMissingKey(circle, value)) return ["key"];
      return needsMissingNote(circle, value) ? [{ writer: value.author.slice() }] : [];
    });
  }
}

function nameOf(cause: Cause): string {
  return cause === "key" ? cause : bytesKey(cause.writer);
}
