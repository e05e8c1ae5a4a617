/** Connects the parts of a team to each other and to its store. */
import {
  problemIn,
  type Holding,
  type MemberInfo,
  type StoreHandle,
  type StoreStatus,
} from "@lattice/handle";
import { coded, counted, fromHex, LatticeError, type PubKey, type Reason } from "@lattice/model";
import { forbiddenText, mayWriteRow, rowsV1, type RowsClient } from "@lattice/rows/client";
import { Listeners } from "@lattice/store/live";
import type { Download } from "./content/stored-file.ts";
import { Texts } from "./content/texts.ts";
import { withFileNames } from "./content/with-file-names.ts";
import { DeletedRows } from "./deleting/deleted-rows.ts";
import { INVALID_ID_COUNT_MAX, LATE_PREVIEW_MS } from "./limits.ts";
import { Holders } from "./people/holders.ts";
import { People } from "./people/people.ts";
import { savedSlice, type SavedPreview } from "./preview/saved-preview.ts";
import { Follower } from "./reading/follower.ts";
import { LiveReads } from "./reading/live-reads.ts";
import type { RowSlice, SavedSlice } from "./reading/row-slice.ts";
import { Watched } from "./reading/watched.ts";
import type { TableSchema } from "./schema/table-schema.ts";
import { LiveQueries } from "./tables/live-queries.ts";
import type { TeamStatus } from "./team.ts";
import type { OwnStore } from "./types/own-store.ts";
import { afterWrites } from "./writing/after-writes.ts";
import { heldEdits } from "./writing/held-edits.ts";
import { Writer } from "./writing/writer.ts";

const UNKNOWN_STATUS: StoreStatus = {
  isOnline: false,
  isInSync: false,
  unconfirmedCount: 0,
  unconfirmedFileCount: 0,
  membership: "member",
  isPersistent: false,
  warnings: [],
};

/** Those that are open in this program. They may hold edits that their node does not have yet. */
const openParts = new Set<TeamParts>();

/** Gives their nodes the edits of all open teams. Unless it is forced, throws if a text cannot be saved. */
export async function saveEdits({ force }: { readonly force?: boolean | undefined } = {}): Promise<void> {
  for (const { texts, writer, inOwnStores } of openParts)
    await Promise.all([writer.flush(), inOwnStores("save"), force === true ? texts.flush() : texts.save()]);
}

/** For tests, because it is too slow for each `flush`. */
export async function settleReads(team: Pick<TeamParts, "store">): Promise<void> {
  for (const { store, reads } of openParts) if (store === team.store) await reads.settled();
}

export class TeamParts {
  readonly store: StoreHandle<RowsClient>;
  readonly tablesStore: StoreHandle<RowsClient>;
  readonly #closing = new AbortController();
  readonly closed = this.#closing.signal;
  /** Of everything that rows show. */
  readonly listeners = new Listeners();
  readonly errorListeners = new Set<(error: LatticeError) => void>();
  readonly people = new People();
  readonly queries = new Map<string, LiveQueries>();
  /** By the names of their types. */
  readonly ownStores = new Map<string, OwnStore>();
  readonly inOwnStores = (step: "save" | "flush" | "close"): Promise<unknown> =>
    Promise.all(Array.from(this.ownStores.values(), (each) => each[step]()));
  readonly members: Watched<MemberInfo[]>;
  readonly holdings: Watched<Holding[]>;
  readonly status: Watched<StoreStatus>;
  readonly follower: Follower;
  readonly reads: LiveReads;
  /** All refs that cascade. */
  readonly relations: rowsV1.Relation[];
  readonly deleted: DeletedRows;
  readonly writer: Writer;
  readonly texts: Texts;
  readonly download: Download;
  /** Hear of each step of the follower. */
  readonly steps = new Listeners();
  readonly #schemas: readonly TableSchema[];
  #otherUnsavedCount = 0;
  #ended: Promise<void> | undefined;

  constructor(
    { store, tablesStore }: Pick<TeamParts, "store" | "tablesStore">,
    schemas: readonly TableSchema[],
    preview?: SavedPreview,
  ) {
    openParts.add(this);
    this.#schemas = schemas;
    this.store = store;
    this.tablesStore = tablesStore;
    const { client } = tablesStore;
    const { closed, people, listeners } = this;
    const onChange = (): void => listeners.notify();
    const onError = (error: LatticeError): boolean => this.#report(error);
    const holders = new Holders({ fileHolders: (files) => tablesStore.fileHolders(files), onChange });
    const feed = <Value>(
      stream: (signal: AbortSignal) => AsyncIterable<Value[]>,
      take: (value: Value[]) => void,
    ) => {
      const watched = new Watched<Value[]>({ empty: [], stream, closed });
      watched.watch(() => {
        take(watched.read().value);
        onChange();
      });
      return watched;
    };
    this.reads = new LiveReads(client, closed);
    const relations = (this.relations = schemas.flatMap((schema) => schema.relations));
    this.deleted = new DeletedRows(client, this);
    this.members = feed(
      (signal) => store.watchMembers({ signal }),
      (infos) => this.#noteMembers(infos),
    );
    this.holdings = feed(
      (signal) => tablesStore.watchHoldings({ signal }),
      (holdings) => {
        for (const { member, isKeeper } of holdings) if (isKeeper) people.addKeeper(member);
        holders.update(holdings);
      },
    );
    this.status = new Watched({
      empty: UNKNOWN_STATUS,
      stream: (signal) => withFileNames(store.watchStatus({ signal }), client, schemas),
      closed,
    });
    this.download = (file, options) => tablesStore.downloadFile(file, options);
    let answeredMs: number | undefined;
    // The position moves only with the tables that are watched, so the others may have lost a row since.
    const previewOf = (slice: RowSlice): SavedSlice | undefined =>
      preview &&
      (answeredMs === undefined ||
        (preview.position === follower.position && performance.now() - answeredMs < LATE_PREVIEW_MS))
        ? savedSlice(preview, slice)
        : undefined;
    const follower = (this.follower = new Follower({
      client,
      relations,
      position: preview?.position,
      onRow: (table, id, row) => this.queries.get(table)!.noteRow(id, row),
      onStep: () => {
        answeredMs ??= performance.now();
        for (const { invalid } of this.queries.values()) invalid.noteStep(this.follower);
        onChange();
        this.steps.notify();
      },
    }));
    const writer = (this.writer = new Writer({
      client,
      relations,
      assertWritable: (change) => this.#assertWritable(change),
      show: (change) => this.#show(change),
      whenCurrent: (callback) => this.#afterWrite(callback),
      onChange,
      onError,
    }));
    const texts = (this.texts = new Texts({
      client,
      me: () => people.me(),
      whenWritten: () => writer.flush(),
      onUnsaved: ({ table, id }) => {
        // An empty change, so that the row does not pass for saved.
        return this.noteUnsaved(this.#show(rowsV1.Change.create({ table, id })));
      },
      onError: (error) => void (onError(error) || Promise.reject(error)),
    }));
    listeners.add(() => this.#noteHeld());
    const services = {
      people,
      holders,
      writer,
      texts,
      download: this.download,
      follower,
      listeners,
      previewOf,
    };
    for (const schema of schemas) this.queries.set(schema.storedName, new LiveQueries(schema, services));
  }

  /** The node's status, with what the node does not have yet. */
  get teamStatus(): TeamStatus {
    const { value: status, isReady } = this.status.read();
    const unsavedCount = this.writer.unsavedCount + this.#otherUnsavedCount;
    // An outdated status may lack the write that has just reached the disk.
    const countMin = isReady && !this.status.isCurrent ? 1 : 0;
    const unconfirmedCount = Math.max(status.unconfirmedCount, countMin) + unsavedCount;
    const invalid = this.#schemas
      .map(({ name, storedName }) => ({ name, problems: this.queries.get(storedName)!.invalid.problems }))
      .filter(({ problems }) => problems.size > 0);
    const all = [
      ...status.warnings.map(
        (text) => status.problems?.find((each) => each.text === text) ?? problemIn(text),
      ),
      ...this.deleted.problems.map((each) => problemIn(each)),
      ...invalid.map(({ name, problems }) => problemIn(invalidReason(name, problems))),
    ];
    return {
      ...status,
      problems: all,
      invalidRowCount: invalid.reduce((sum, { problems }) => sum + problems.size, 0),
      warnings: all.map(({ text }) => text),
      unconfirmedCount,
      isInSync: status.isInSync && unsavedCount === 0,
      isSaved: this.status.isCurrent && unconfirmedCount + status.unconfirmedFileCount === 0,
    };
  }

  /** Counts a write that does not go through the writer, until the returned function is called. */
  noteUnsaved(whenShown: () => void = () => undefined): () => void {
    this.#otherUnsavedCount += 1;
    this.listeners.notify();
    return () => {
      this.#otherUnsavedCount -= 1;
      this.#afterWrite(whenShown);
    };
  }

  async flush(): Promise<void> {
    await Promise.all([this.writer.flush(), this.texts.flush(), this.inOwnStores("flush")]);
    await new Promise<void>((resolve) => this.follower.whenCurrent(resolve));
  }

  close(): Promise<void> {
    return (this.#ended ??= this.#close());
  }

  async #close(): Promise<void> {
    openParts.delete(this);
    await Promise.all([this.writer.flush(), this.texts.close(), this.inOwnStores("save")]);
    this.#closing.abort(closedError());
    this.#noteHeld();
    this.follower.close(closedError());
    await Promise.all([this.inOwnStores("close"), this.tablesStore.close(), this.store.close()]);
  }

  #noteMembers(infos: readonly MemberInfo[]): void {
    if (!this.people.update(infos)) return;
    this.reads.restart();
    if (this.follower.slices.filter((slice) => slice.resolve(this.people)).length > 0) this.follower.reload();
  }

  #afterWrite(whenShown: () => void): void {
    this.status.refresh();
    for (const listener of Array.from(afterWrites)) listener(this.store.id);
    this.#noteHeld();
    this.follower.whenCurrent(whenShown);
  }

  #noteHeld(): void {
    heldEdits.note(
      this.store,
      !this.closed.aborted && this.writer.unsavedCount + this.#otherUnsavedCount > 0,
    );
  }

  #show(change: rowsV1.Change): () => void {
    const own = { change, author: fromHex(this.people.me().key)!, timeMs: Date.now() };
    return this.queries.get(change.table)!.show(own);
  }

  /** A node would refuse the write too, but only after the app has shown it. */
  #assertWritable(change: rowsV1.Change): void {
    if (this.#ended !== undefined) throw closedError();
    const { role, id } = this.people.me();
    if (role === "reader")
      throw new LatticeError(
        "permission-denied",
        "this device may only read: ask an admin for the role writer",
      );
    if (role !== undefined && !mayWriteRow(change, { role, people: [fromHex(id) as PubKey] }))
      throw new LatticeError("permission-denied", forbiddenText(change));
  }

  #report(error: LatticeError): boolean {
    for (const listener of this.errorListeners) queueMicrotask(() => listener(error));
    return this.errorListeners.size > 0;
  }
}

function invalidReason(table: string, problems: ReadonlyMap<string, string>): Reason {
  const [first] = problems.values();
  const ids = [...problems.keys()].slice(0, INVALID_ID_COUNT_MAX).join("\n");
  const text = `${counted(problems.size, `row of "${table}" is`, `rows of "${table}" are`)} left out (for example, ${first}). A newer version of this app may have written that: reload or update it. If that does not help, as after an erasure, set the fields or delete each row by its id`;
  return coded("invalid-rows", { count: problems.size, table, ids }, text);
}

function closedError(): LatticeError {
  return new LatticeError("closed", "the team is closed: open it again");
}
