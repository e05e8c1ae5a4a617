/**
 * The state behind one open team. It creates the team's parts, connects them to each other and to the node, and closes
 * them. The `Team` that an app gets only calls them.
 *
 *   reading   node ──▶ follower ──▶ queries, one for each table ──▶ the app's live queries
 *   writing   the app ──▶ writer, texts, ownStores ──▶ node; the queries show the writer's changes at once
 *   people    node ──▶ members, holdings ──▶ people, holders ──▶ the names and confirmations that rows show
 *
 * A *slice* is the first rows of one query. Each *group* of tables has a follower, which keeps its slices current
 * through one stream, and applies each *step* of that stream to all of them at once. Its *position* is the point in the
 * node's log that the last step has reached. A write is *unsaved* until it is on this device's disk. A *preview* has
 * the rows that the app has saved when it last ran.
 */
import type { Holding, MemberInfo, StoreHandle, StoreStatus } from "@lattice/handle";
import { fromHex, LatticeError, type Reason } from "@lattice/model";
import { rowsV1, type RowsClient, type TableRelations } from "@lattice/rows/client";
import { Listeners } from "@lattice/store/live";
import { TeamEnding } from "./account/team-ending.ts";
import type { Download } from "./content/stored-file.ts";
import { Texts } from "./content/texts.ts";
import { withFileNames } from "./content/with-file-names.ts";
import { CopiedAuthors } from "./people/copied-authors.ts";
import { Holders } from "./people/holders.ts";
import { People } from "./people/people.ts";
import type { SavedPreview } from "./preview/saved-preview.ts";
import { SavedRows } from "./preview/saved-rows.ts";
import type { RowSlice } from "./reading/row-slice.ts";
import { Watched } from "./reading/watched.ts";
import type { TableSchema } from "./schema/table-schema.ts";
import { OldTables } from "./tables/old-tables.ts";
import { TableGroup, type GroupOptions, type GroupServices } from "./tables/table-group.ts";
import { teamStatusOf, UNKNOWN_STATUS } from "./team-status.ts";
import type { TeamStatus } from "./team.ts";
import type { OwnStore } from "./types/own-store.ts";
import { afterWrites } from "./writing/after-writes.ts";
import { assertMayWrite } from "./writing/assert-may-write.ts";
import { targetOf } from "./writing/field-edit.ts";
import { heldEdits } from "./writing/held-edits.ts";
import { undoStepOf, type UndoStep } from "./writing/undo-step.ts";
import { Writer } from "./writing/writer.ts";

export interface TeamStores {
  /** The root store, which has the members. */
  readonly store: StoreHandle<RowsClient>;
  /** The store with the tables: the root, or a child of it. */
  readonly tablesStore: StoreHandle<RowsClient>;
}

/** The part of `TeamOptions` that the parts need. */
interface PartsOptions {
  readonly schemas: readonly TableSchema[];
  readonly mayHaveNewRole?: boolean;
}

/** The state that a team's circles have besides their tables. */
export interface TeamExtension {
  /** For the team's status. `listeners` must hear of a change. */
  readonly problems: () => Reason[];
  /** Resolves when the live values show all that the node has now. It must not reject. */
  readonly catchUp: () => Promise<void>;
  /** Names the tables of all circles at once, even of those that this person cannot read. */
  readonly everyTable: () => Pick<GroupOptions, "client" | "schemas">;
  /** Resolves to the tables of each circle that this device is in. */
  readonly ownTables: () => Promise<GroupOptions[]>;
  /** Says which refs cascade in each circle. */
  readonly relations: () => TableRelations[];
}

/** The teams that are open in this program. They may hold edits that their node does not have yet. */
export const openTeams = new Set<TeamParts>();

export class TeamParts implements TeamStores {
  readonly store: StoreHandle<RowsClient>;
  readonly tablesStore: StoreHandle<RowsClient>;
  /** Resolves when the stores are open, and rejects if they cannot be. Only a team with a preview exists before that. */
  readonly opened: Promise<unknown>;
  readonly #closing = new AbortController();
  /** Aborts when the team closes, after its last edits are written. */
  readonly closed = this.#closing.signal;

  /** These are notified when anything that rows show may have changed: fields, own writes, names or confirmations. */
  readonly listeners = new Listeners();
  /** These are notified only after each step of the team's own tables, for example to save a page's preview. */
  readonly steps = new Listeners();
  /** These get each slice before the follower drops it, and whether it was that of a live query. */
  readonly sliceEnds = new Set<(slice: RowSlice, isLive: boolean) => void>();
  /** These write what else waits for a later write, such as the marks of read rows. They must not reject. */
  readonly savingSteps = new Set<() => Promise<void>>();
  /** `confirmed` awaits these for what the `savingSteps` have written outside the team. They must not reject. */
  readonly confirmingSteps = new Set<(signal?: AbortSignal) => Promise<void>>();
  /** `close` awaits these after the last edits, while the stores are still open. They must not reject. */
  readonly closingSteps = new Set<() => Promise<void>>();
  /** The listeners of `team.onError`. */
  readonly errorListeners = new Set<(error: LatticeError) => void>();

  readonly people = new People();
  /** The node's list of all devices, including former ones. `people` groups them. */
  readonly members: Watched<MemberInfo[]>;
  /** Which writes each other member and keeper has confirmed. */
  readonly holdings: Watched<Holding[]>;
  /** The node's status of the root store, which covers its children too. Apps get `teamStatus`. */
  readonly status: Watched<StoreStatus>;
  readonly ending: TeamEnding;

  /** The team's own tables. Only their rows go into a preview. */
  readonly tables: TableGroup;
  /** The group `tables`, and those of the circles that the app has used. */
  readonly groups = new Set<TableGroup>();
  /** The rows of all groups that were written under other write rules. */
  readonly oldTables: OldTables;
  /** Set for an app with circles. */
  extension: TeamExtension | undefined;
  readonly download: Download;

  readonly writer: Writer;
  readonly texts: Texts;
  /** The stores of the app's own JSON types, by the name of the type. */
  readonly ownStores = new Map<string, OwnStore>();

  readonly #services: GroupServices;
  /** By the stored name of each table. */
  readonly #groupByTable = new Map<string, TableGroup>();
  /** The unsaved writes that `writer` does not count: those of rich texts and of `ownStores`. */
  #otherUnsavedCount = 0;
  /** While this is set, only the node refuses a write for the device's role. Its first refusal ends that. */
  #mayHaveNewRole: boolean | undefined;
  /** Set from the first call of `close`. */
  #whenClosed: Promise<void> | undefined;
  #closeReason: LatticeError | undefined;
  readonly #copiedAuthors: CopiedAuthors;

  constructor(
    { store, tablesStore }: TeamStores,
    { schemas, mayHaveNewRole }: PartsOptions,
    preview?: SavedPreview,
    opening?: Promise<unknown>,
  ) {
    openTeams.add(this);
    this.store = store;
    this.tablesStore = tablesStore;
    this.#mayHaveNewRole = mayHaveNewRole;
    this.opened = opening ?? Promise.resolve();
    const savedRows = preview && new SavedRows(preview, this.opened);
    const { client } = tablesStore;
    const { closed, people, listeners } = this;

    this.#copiedAuthors = new CopiedAuthors({ client, people, schemas, onChange: () => listeners.notify() });
    const holders = new Holders({
      fileHolders: (files) => tablesStore.fileHolders(files),
      onChange: () => listeners.notify(),
    });

    // Stores that are open answer at once, and need no saved people.
    const saved = opening && preview;
    this.members = this.#watchList(
      (signal) => store.watchMembers({ signal }),
      saved?.members,
      (infos) => this.#noteMembers(infos),
    );
    const noteHoldings = (holdings: Holding[]): void => {
      // Rows name their holders, and a keeper is not in the list of members.
      for (const { member, isKeeper } of holdings) if (isKeeper) people.addKeeper(member);
      holders.update(holdings);
    };
    this.holdings = this.#watchList(
      (signal) => tablesStore.watchHoldings({ signal }),
      saved?.holdings,
      noteHoldings,
    );
    if (saved) {
      people.update(saved.members);
      noteHoldings(saved.holdings);
    }
    this.status = new Watched({
      empty: UNKNOWN_STATUS,
      stream: (signal) => withFileNames(store.watchStatus({ signal }), client, schemas),
      closed,
    });
    this.ending = new TeamEnding(this);

    this.download = (file, options) => tablesStore.downloadFile(file, options);
    this.writer = this.#newWriter();
    this.texts = this.#newTexts();
    listeners.add(() => this.#reportHeldEdits());

    const { writer, texts, download } = this;
    this.#services = { people, holders, writer, texts, download, listeners };
    this.oldTables = new OldTables(client, closed, () => listeners.notify());
    this.tables = this.addGroup({
      schemas,
      client,
      closed,
      previews: {
        position: preview?.position,
        previewOf: (slice) => savedRows?.forQuery(slice, this.tables.follower.position),
        savedListOf: (slice) => savedRows?.forList(slice),
        onSliceEnd: (slice, isLive) => this.sliceEnds.forEach((listener) => listener(slice, isLive)),
        onStep: () => this.steps.notify(),
      },
    });
  }

  /** Gives the team further tables, until it closes. */
  addGroup(options: GroupOptions): TableGroup {
    const group = new TableGroup(options, this.#services);
    this.groups.add(group);
    this.oldTables.add(options);
    for (const table of group.queries.keys()) this.#groupByTable.set(table, group);
    return group;
  }

  /** The node's status, together with what only the app knows. */
  get teamStatus(): TeamStatus {
    const groups = [...this.groups];
    const orphans = groups.flatMap(({ deleted, options }) => deleted.problems(options.origin));
    return teamStatusOf(this.status, {
      unsavedCount: this.#unsavedCount,
      tables: groups.flatMap(({ queries, options: { origin } }) =>
        Array.from(queries.values(), ({ name, invalid }) => ({
          name,
          origin,
          problemById: invalid.problems,
        })),
      ),
      otherProblems: [...orphans, ...this.oldTables.problems, ...(this.extension?.problems() ?? [])],
    });
  }

  /**
   * Calls one method of all `ownStores`, and waits for them. `save` waits until their writes are on disk, and `flush`
   * also until their live values show them. Neither rejects. It is an arrow function because `saveEdits` destructures
   * it.
   */
  readonly inOwnStores = (method: "save" | "flush" | "close"): Promise<unknown> =>
    Promise.all(Array.from(this.ownStores.values(), (each) => each[method]()));

  readonly saveOthers = (): Promise<unknown> => Promise.all(Array.from(this.savingSteps, (step) => step()));

  /**
   * Counts a write that does not go through `writer` as unsaved, until the returned function is called. `whenCurrent`
   * runs after that, once the slices have the write.
   */
  noteUnsaved(whenCurrent: () => void = () => undefined): () => void {
    this.#otherUnsavedCount += 1;
    this.listeners.notify();
    return () => {
      // The listeners hear of the lower count with the follower's next step, which `#afterWrite` asks for.
      this.#otherUnsavedCount -= 1;
      this.#afterWrite(whenCurrent, [this.tables]);
    };
  }

  /** Resolves when all edits so far are on disk or have failed, and live queries show the result. */
  async flush(): Promise<void> {
    await Promise.all([
      this.writer.flush(),
      this.texts.flush(),
      this.inOwnStores("flush"),
      this.saveOthers(),
    ]);
    await this.catchUp();
  }

  /** Resolves when a read that the app awaits would include its earlier writes, and those that a reachable peer had at the start. */
  readonly whenReadable = async (): Promise<void> => {
    const named = this.tablesStore.firstSync().then(() => this.#copiedAuthors.whenLoaded());
    const synced = named.catch((error: unknown) => {
      // The read reports a team that has failed to open.
      if (LatticeError.from(error).details["cause"] === "partial") throw error;
    });
    await Promise.all([this.writer.flush(), synced]);
    await this.oldTables.whenChecked();
  };

  /** Resolves when live queries show all that the node has now. */
  async catchUp(): Promise<void> {
    const shown = new Promise<void>((resolve) => whenAllCurrent([...this.groups], resolve));
    await Promise.all([shown, this.extension?.catchUp()]);
  }

  /** Live values and later calls fail with `reason`. */
  close(reason: LatticeError = closedError()): Promise<void> {
    this.#whenClosed ??= this.#close(reason);
    this.#closeReason ??= reason;
    return this.#whenClosed;
  }

  async #close(reason: LatticeError): Promise<void> {
    openTeams.delete(this);
    // The last edits are written first, while the streams and handles are still open. No live value needs to show them.
    await Promise.all([this.writer.flush(), this.texts.close(), this.inOwnStores("save"), this.saveOthers()]);
    for (const step of this.closingSteps) await step();

    this.#closing.abort(reason);
    this.#reportHeldEdits();
    for (const { follower } of this.groups) follower.close(reason);
    // The two handles may be the same one, which can be closed twice.
    await Promise.all([this.inOwnStores("close"), this.tablesStore.close(), this.store.close()]);
  }

  /** Follows a list of the node until the team closes. `take` gets each new value before the listeners hear of it. */
  #watchList<Item>(
    stream: (signal: AbortSignal) => AsyncIterable<Item[]>,
    preview: Item[] | undefined,
    take: (items: Item[]) => void,
  ): Watched<Item[]> {
    const watched = new Watched<Item[]>({ empty: [], preview, stream, closed: this.closed });
    watched.watch(() => {
      take(watched.read().value);
      this.listeners.notify();
    });
    return watched;
  }

  #newWriter(): Writer {
    return new Writer({
      client: this.tablesStore.client,
      relationsOf: (changes) => this.#groupsOf(changes).flatMap((each) => each.relations),
      assertWritable: (change) => this.#assertWritable(change),
      describe: (change) => this.#describe(change),
      prepareUndo: (changes) => this.texts.withoutBlankTexts(changes),
      show: (change) => this.#show(change),
      whenCurrent: (callback, changes) =>
        this.#afterWrite(callback, changes ? this.#groupsOf(changes) : [...this.groups]),
      onChange: () => this.listeners.notify(),
      onError: (error) => this.#reportError(error),
    });
  }

  #describe(change: rowsV1.Change): UndoStep {
    const { schemas } = this.#groupByTable.get(change.table)!.options;
    return undoStepOf(
      schemas.find((schema) => schema.storedName === change.table)!,
      change,
    );
  }

  #groupsOf(changes: readonly rowsV1.Change[]): TableGroup[] {
    const written = new Set(changes.map(({ table }) => this.#groupByTable.get(table)));
    return [...this.groups].filter((group) => written.has(group));
  }

  #newTexts(): Texts {
    return new Texts({
      client: this.tablesStore.client,
      relations: () => this.tables.relations,
      me: () => this.people.me(),
      // A query shows a new row before the node has it. A text of that row can be opened only after that write.
      whenWritten: () => this.writer.flush(),
      onEdit: ({ table, id, field }, edit, write) => {
        const description = this.#describe(rowsV1.Change.create({ table, id, unset: [field] }));
        const target = targetOf({ table, id }, [field]);
        const subject = { tables: [table], description, write };
        const isNewStep = this.writer.history.record(Promise.resolve([edit]), subject, target);
        if (isNewStep) this.listeners.notify();
      },
      onUnsaved: ({ table, id }) => {
        // While a text has unsaved edits, its row must not show that other members hold it. A row with a shown change
        // has no holders, so this shows an empty update. That update is never sent.
        const hide = this.#show(rowsV1.Change.create({ table, id }));
        return this.noteUnsaved(hide);
      },
      onError: (error) => {
        const isReported = this.#reportError(error);
        // An edit of a text has no promise that could reject. Like a failed write of rows, it becomes an unhandled
        // rejection.
        if (!isReported) void Promise.reject(error);
      },
    });
  }

  #noteMembers(infos: readonly MemberInfo[]): void {
    const haveDevicesChanged = this.people.update(infos);
    if (haveDevicesChanged) for (const group of this.groups) group.noteDevices();
  }

  /** Runs when the node has a new write of this team. It calls `whenCurrent` once the slices of `groups` have it too. */
  #afterWrite(whenCurrent: () => void, groups: readonly TableGroup[]): void {
    this.status.refresh();
    // The account's status listens here, so that it stops calling this team saved before the node reports the write.
    // The loop runs over a copy, because that listener restarts its stream, which removes it and adds it again.
    for (const listener of Array.from(afterWrites)) listener(this.store.id);
    // The write is no longer unsaved, but `listeners` hear of that only at the follower's next step.
    this.#reportHeldEdits();
    whenAllCurrent(groups, whenCurrent);
  }

  get #unsavedCount(): number {
    return this.writer.unsavedCount + this.#otherUnsavedCount;
  }

  /**
   * Tells the status of the account whether this team has edits that the node cannot know of. A closed team has none,
   * even if some could not be saved.
   */
  #reportHeldEdits(): void {
    heldEdits.note(this.store, !this.closed.aborted && this.#unsavedCount > 0);
  }

  /** Makes the live queries show a change before the node has it. Returns a function that hides it again. */
  #show(change: rowsV1.Change): () => void {
    const own = { change, author: fromHex(this.people.me().key)!, timeMs: Date.now() };
    return this.#groupByTable.get(change.table)!.queries.get(change.table)!.show(own);
  }

  #assertWritable(change: rowsV1.Change): void {
    if (this.#closeReason !== undefined) throw this.#closeReason;
    const { role, id } = this.people.me();
    const { options } = this.#groupByTable.get(change.table)!;
    assertMayWrite(change, { role: this.#mayHaveNewRole ? undefined : role, id }, options);
  }

  /**
   * Returns whether the app listens. Its listeners run later, so that one that throws or writes cannot disturb the
   * writer while that takes the failed write out of the queries.
   */
  #reportError(error: LatticeError): boolean {
    if (error.code === "permission-denied") this.#mayHaveNewRole = false;
    for (const listener of this.errorListeners) queueMicrotask(() => listener(error));
    return this.errorListeners.size > 0;
  }
}

/** Calls back within the last follower's step, so that the listeners of that step see what the callback has changed. */
function whenAllCurrent(groups: readonly TableGroup[], callback: () => void): void {
  let waitingCount = groups.length;
  const noteCurrent = (): void => {
    waitingCount -= 1;
    if (waitingCount === 0) callback();
  };
  for (const { follower } of groups) follower.whenCurrent(noteCurrent);
}

function closedError(): LatticeError {
  return new LatticeError("closed", "the team is closed: open it again");
}
