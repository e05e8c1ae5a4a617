/** An encrypted team at level 4 with a store of rows. Ann owns it, and Ben, Cara and Eve write. */
import type { Store } from "@lattice/kernel";
import { unlock } from "@lattice/kernel/internal";
import { circleIdOf, type CircleAddress } from "@lattice/store/internal/circles";
import { StoreHolder } from "../../../../../test/harness/stores/store-holder.ts";
import { logOf } from "../../../../../test/harness/stores/team.ts";
import { openTableName, storedCircleTable } from "../../src/circles/index.ts";
import { type CircleTable } from "../../src/circles/open-name.ts";
import { rows, rowsV1, type RowsClient } from "../../src/index.ts";
import { changeOf, type Draft } from "../replicas.ts";

export const BOARD = { name: "board" };
export const NOTES = tableIn(BOARD);
export const STORED_NOTES = storedCircleTable({ circleId: circleIdOf(BOARD), name: "notes" });

export function tableIn(address: CircleAddress, parts: Partial<CircleTable> = {}): string {
  return openTableName({ address, name: "notes", plainFields: ["rank", "topic"], ...parts });
}

export class Member {
  readonly device: StoreHolder;
  readonly store: Store<RowsClient>;

  constructor(device: StoreHolder, store: Store<RowsClient>) {
    this.device = device;
    this.store = store;
  }

  get key() {
    return this.device.signer.publicKey;
  }

  get methods() {
    return this.store.methods;
  }

  /** By default, a change updates the row "a" of the board's notes. Returns the undo. */
  async write(...drafts: Draft[]): Promise<rowsV1.Change[]> {
    const changes = drafts.map((draft) => changeOf({ table: NOTES, ...draft }));
    return (await this.methods.write({ changes })).undo;
  }

  async undo(changes: rowsV1.Change[]): Promise<rowsV1.Change[]> {
    return (await this.methods.write({ changes })).undo;
  }

  /** Writes to the row "a" of the board's notes without the checks of an honest node. */
  async forge(row: Partial<Omit<rowsV1.RowWrite, "cells">> & { cells?: Partial<rowsV1.CellWrite>[] }) {
    await this.store.submit({ rows: [rowsV1.RowWrite.create({ table: STORED_NOTES, id: "a", ...row })] });
  }

  async select(query: Partial<rowsV1.Query> = {}): Promise<rowsV1.Row[]> {
    const found: rowsV1.Row[] = [];
    for await (const event of this.methods.follow({ queries: [{ table: NOTES, ...query }] })) {
      found.push(...event.results.flatMap((result) => result.rows));
      if (event.position.length > 0) break;
    }
    return found;
  }

  /** The fields of the rows, by id. */
  async read(query: Partial<rowsV1.Query> = {}): Promise<Record<string, unknown>> {
    return Object.fromEntries((await this.select(query)).map(({ id, fields }) => [id, JSON.parse(fields)]));
  }

  async choose(person: Member, isIn: boolean): Promise<void> {
    await (await this.device.cipher.circles()).setPerson(BOARD.name, person.key, { isIn });
    this.device.cipher.loadedCircles!.noteChange();
  }

  async passKeysOn(): Promise<void> {
    await (await this.device.cipher.circles()).passKeysOn();
  }

  async pull(other: Member): Promise<void> {
    await this.device.pull(other.device);
    this.device.cipher.loadedCircles?.noteChange();
    await this.store.ingest(logOf(other.store).slice(1));
    await unlock(this.store);
    await this.store.state!.rebuilt();
  }

  get writeCount(): number {
    return logOf(this.store).length;
  }
}

/** Ben and Cara are on the board. */
export async function club(): Promise<Record<"ann" | "ben" | "cara" | "eve", Member>> {
  const owner = await StoreHolder.found("ann", { isEncrypted: true });
  const devices = [await owner.admit("ben"), await owner.admit("cara"), await owner.admit("eve")];
  await owner.put("the first key", "is written");
  const ann = new Member(owner, await owner.createChild(rows, { windowMs: 60_000 }));
  const others: Member[] = [];
  for (const device of devices) {
    await device.pull(owner);
    others.push(new Member(device, await device.openChild(rows, logOf(ann.store)[0]!)));
  }
  const [ben, cara, eve] = others as [Member, Member, Member];
  await ann.choose(ben, true);
  await ann.choose(cara, true);
  await syncAll(ann, ben, cara, eve);
  return { ann, ben, cara, eve };
}

export async function syncAll(first: Member, ...others: Member[]): Promise<void> {
  for (const other of others) await first.pull(other);
  for (const other of others) await other.pull(first);
}

export async function firstOf<Event>(stream: AsyncIterable<Event>): Promise<Event> {
  for await (const event of stream) return event;
  throw new Error("the stream has ended without an event");
}

/** Returns a function that gives the next event. */
export function reading<Event>(stream: AsyncIterable<Event>): () => Promise<Event> {
  const events = stream[Symbol.asyncIterator]();
  return async () => (await events.next()).value as Event;
}
