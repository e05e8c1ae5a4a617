/**
 * Implements `app.account.export()`, which writes all that a person has into a ZIP file. It asks the stores what they
 * hold, and needs the app's schema only to leave out the rows that deleted parents hide. Each team gets a FOLDER, and the
 * account's private tables get the folder `private`.
 *
 *   account.json                      the person, the devices, and each team with its folder and its members
 *   FOLDER/TABLE.jsonl                one row a line; a rich text is plain text, a file field has the file's path, and
 *                                     `$conflicts` has the other values of concurrent writes
 *   FOLDER/files/HASH/NAME            the content of a file
 *   FOLDER/circles/NAME/TABLE.jsonl   the rows of one of the person's own circles
 *   FOLDER/STORE.json                 the value of a store with one of the app's JSON types
 *
 * The export throws if a team, rows or a file are not available. With `force`, it lists them in `leftOut` of
 * `account.json` instead. Stores of other types, teams and circles that have removed the person, and lost rows of
 * circles cannot be exported, and are always listed there.
 */
import {
  Handle,
  type AccountStatus,
  type Calls,
  type Device,
  type Share,
  type StoreHandle,
  type StoreInfo,
  type TeamInfo,
} from "@lattice/handle";
import { advice, coded, LatticeError, reason, reasonOf, toHex, utf8 } from "@lattice/model";
import { inCircleOf, type RowsClient, type rowsV1 } from "@lattice/rows/client";
import { isJsonStoreType } from "@lattice/store";
import { circleRelationsOf } from "../circles/circle-relations.ts";
import { rowsService } from "../rows-service.ts";
import { tableSchemasOf, type Tables } from "../schema/table-schema.ts";
import { tablesStoreOf } from "../tables-store.ts";
import type { AppSchema } from "../team.ts";
import { withCalls } from "./device-calls.ts";
import { firstOf, ownCircles, type OwnCircle } from "./export-circles.ts";
import { ZipFile } from "./zip-file.ts";

interface ExportOptions {
  readonly schema: AppSchema;
  readonly force?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * A file that a row refers to. Its content is added after the rows, because a ZIP file is written one entry at a time.
 */
interface PendingFile {
  readonly path: string;
  readonly file: rowsV1.FileField;
}

/** Some tables of one store, and the folder that gets them. */
interface RowsPlace {
  readonly folder: string;
  /** The app's refs that cascade. The store lacks them until an admin has opened this version of the app. */
  readonly relations: rowsV1.Relation[];
}

/** Where the child stores of one root go. */
interface ChildPlace {
  readonly folder: string;
  /** The id of the store with the tables, which is exported apart from the other children. */
  readonly tablesId: string;
}

/** The folder of a file's content is named after this many letters of its hash. */
const HASH_LETTERS = 16;

export function exportAccount(device: Device, options: ExportOptions): Promise<Blob> {
  return withCalls(device, (calls, share) => new Export(share, options).run(calls));
}

/** One run of an export. */
class Export {
  /** The node runs while somebody holds a *share* of it. This one also gives a share to each handle that is opened. */
  readonly #share: Share;
  readonly #options: ExportOptions;
  readonly #zip = new ZipFile();
  /**
   * Maps the path that a file would have to the safe one that it got. So a file that several rows share is written
   * once.
   */
  readonly #pathByWantedPath = new Map<string, string>();
  /** Describes each thing that the export lacks, for `account.json`. */
  readonly #leftOut: string[] = [];
  /** All stores of the device, except destroyed ones. */
  #stores: readonly StoreInfo[] = [];

  constructor(share: Share, options: ExportOptions) {
    this.#share = share;
    this.#options = options;
  }

  async run(calls: Calls): Promise<Blob> {
    const { signal } = this.#options;
    // These names are reserved first, so that no team takes them.
    const summaryPath = this.#zip.reserve("account.json");
    const privateFolder = this.#zip.reserve("private");

    const status = await firstOf(calls.stream("watchAccount", undefined, { signal }), signal);
    const stores = await calls.request("list", undefined, { signal });
    this.#stores = stores.filter(({ isDestroyed }) => !isDestroyed);

    this.#noteMissingTeams(status);
    const teams = await this.#addTeams(status.teams);
    const accountId =
      status.state === "active" ? await this.#addPrivateTables(calls, privateFolder) : undefined;
    // Roots of other types cannot be exported.
    for (const { id, name, type } of this.#roots)
      if (type !== rowsService.type && id !== accountId)
        this.#leftOut.push(`the store "${name}" of type ${type}`);
    // `ended` means that the account was deleted, or has removed this device. A deletion also destroys the teams
    // without other people, and the export cannot read those or the private tables. In the third state, `none`, there
    // is no account to export.
    if (status.state === "ended") {
      const cause = coded("account-ended", {}, "the account has ended on this device: recover it first");
      this.#leaveOut(
        "the private tables and the destroyed teams",
        new LatticeError("failed-precondition", cause),
      );
    }

    const devices = status.devices.map(({ name }) => name);
    const summary = { name: status.name, devices, teams, leftOut: this.#leftOut };
    this.#addText(summaryPath, JSON.stringify(summary, null, 2));
    return this.#zip.end();
  }

  get #roots(): StoreInfo[] {
    return this.#stores.filter(({ parent }) => parent === undefined);
  }

  /** A team that has removed the person does not stop the export, because trying again would not help. */
  #noteMissingTeams({ teams, problems }: AccountStatus): void {
    for (const { name } of teams.filter(({ state }) => state === "missing")) {
      const what = `the team "${name}"`;
      const cause = coded("team-missing", { team: name }, `${what} is not on this device`);
      const isOut = problems.some((problem) => problem.code === "not-in-team" && problem.data.team === name);
      if (isOut) this.#leftOut.push(what);
      else this.#leaveOut(what, new LatticeError("unavailable", cause));
    }
  }

  /**
   * Adds every team on this device, also one that the account does not list. `listed` are the account's teams. A root
   * store is a team if it has the type of tables. Returns the entries for `account.json`.
   */
  async #addTeams(listed: readonly TeamInfo[]): Promise<object[]> {
    const entries: object[] = [];
    for (const info of this.#roots.filter(({ type }) => type === rowsService.type)) {
      // Each handle needs a share of its own, because closing the handle closes that.
      await using root = new Handle(this.#share.another(rowsService), info, rowsService);
      const role = listed.find(({ id }) => id === info.id)?.role;
      entries.push(await this.#addTeam(root, role));
    }
    return entries;
  }

  async #addTeam(root: StoreHandle<RowsClient>, ownRole: TeamInfo["role"]): Promise<object> {
    const { signal } = this.#options;
    const folder = this.#zip.reserve(root.name);
    const members = (await root.members({ signal })).map(({ key, name, role }) => ({ key, name, role }));

    // The tables are in the root itself or in a child. Only a child has a new handle to close, so `await using` will
    // not do.
    const tablesStore = await tablesStoreOf(root, { signal });
    try {
      await this.#addTables(tablesStore, { folder, relations: cascadesOf(this.#options.schema.tables) });
      const own = await ownCircles({ root, tablesStore }, { signal }).catch((error: unknown) =>
        this.#leaveOut(`the circles in ${folder}`, error),
      );
      const circles = await this.#addCircles(tablesStore, own ?? [], folder);
      await this.#addChildren(root.id, { folder, tablesId: tablesStore.id });
      return {
        id: root.id,
        name: root.name,
        role: ownRole,
        folder,
        members,
        ...(circles.length > 0 && { circles }),
      };
    } finally {
      if (tablesStore !== root) await tablesStore.close();
    }
  }

  /** Returns the entries for `account.json`. */
  async #addCircles(
    store: StoreHandle<RowsClient>,
    circles: readonly OwnCircle[],
    teamFolder: string,
  ): Promise<object[]> {
    const parent = this.#zip.reserve("circles", { folder: teamFolder });
    const { tables: teamTables, circleTables = {} } = this.#options.schema;
    const inEach = circleRelationsOf({ tables: teamTables, circleTables }).flatMap(
      ({ relations }) => relations,
    );
    const entries: object[] = [];
    for (const { label, people, access, tables } of circles) {
      const what = `${tables.length > 0 ? "some" : "the"} rows of the circle "${label}" in ${teamFolder}`;
      // Only a key that somebody still has can arrive later.
      if (access === "waiting")
        this.#leaveOut(what, new LatticeError("unavailable", "this device lacks a key of that circle"));
      else if (access !== "open") this.#leftOut.push(what);
      if (tables.length === 0) continue;

      const folder = this.#zip.reserve(label, { folder: parent });
      await this.#addRows(store, tables, { folder, relations: inCircleOf(tables[0]!.stored, inEach) });
      entries.push({ name: label, people, access, folder });
    }
    return entries;
  }

  /** Returns the id of the account's root. */
  async #addPrivateTables(calls: Calls, folder: string): Promise<string | undefined> {
    const opened = await calls.request("openAccount", rowsService.type, { signal: this.#options.signal });
    // The device has lost its account since the status was read.
    if (opened === undefined) return undefined;
    const [accountRoot, tablesInfo] = opened;

    await using tablesStore = new Handle(this.#share.another(rowsService), tablesInfo, rowsService);
    const relations = cascadesOf(this.#options.schema.account?.tables ?? {});
    await this.#addTables(tablesStore, { folder, relations });
    await this.#addChildren(accountRoot.id, { folder, tablesId: tablesStore.id });
    return accountRoot.id;
  }

  /**
   * Adds all stores below `parentId`, at any depth, that have a JSON type of the app. A store of another type is only
   * noted in `leftOut`. It does not stop the export even without `force`, because trying again would not help.
   */
  async #addChildren(parentId: string, place: ChildPlace): Promise<void> {
    const { schema, signal } = this.#options;
    const { types = [] } = schema;
    const { folder, tablesId } = place;

    for (const info of this.#stores.filter(({ parent }) => parent === parentId)) {
      const what = `the store "${info.name}" of type ${info.type} in ${folder}`;
      const type = types.filter(isJsonStoreType).find((each) => each.type === info.type);
      if (type !== undefined) {
        await using store = new Handle(this.#share.another(type), info, type);
        const reply = await this.#sync(store, `some writes of ${what}`)
          .then(() => store.client.read({}, signal && { signal }))
          .catch((error: unknown) => this.#leaveOut(what, error));
        if (reply) this.#addText(this.#zip.reserve(`${info.name}.json`, { folder }), reply.value);
      } else if (info.id !== tablesId) {
        this.#leftOut.push(what);
      }
      await this.#addChildren(info.id, place);
    }
  }

  /**
   * Fetches the latest writes of a store. With `wait: false`, that fails if nobody is reachable. The local copy is then
   * good enough, unless its first sync has never finished (`isFetching`).
   */
  async #sync(store: Pick<StoreHandle<unknown>, "synced" | "status">, whatMayLack: string): Promise<void> {
    const { signal } = this.#options;
    await store.synced({ wait: false, signal }).catch(async (error: unknown) => {
      const { isFetching } = await store.status({ signal });
      if (isFetching) this.#leaveOut(whatMayLack, error);
    });
  }

  async #addTables(store: StoreHandle<RowsClient>, place: RowsPlace): Promise<void> {
    const { signal } = this.#options;
    await this.#sync(store, `some rows in ${place.folder}`);

    // The type of a client's options does not allow `signal: undefined`. The same holds in the other methods.
    const { tables } = await store.client.tables({}, signal && { signal });
    await this.#addRows(
      store,
      tables.map(({ name }) => ({ name, stored: name })),
      place,
    );
  }

  async #addRows(
    store: StoreHandle<RowsClient>,
    tables: OwnCircle["tables"],
    { folder, relations }: RowsPlace,
  ): Promise<void> {
    const { signal } = this.#options;
    const callOptions = signal && { signal };
    const pendingFiles: PendingFile[] = [];
    for (const { name, stored: table } of tables) {
      const entry = this.#zip.add(this.#zip.reserve(`${name}.jsonl`, { folder }));
      // An empty cursor asks for the first page, and in a reply it marks the last one.
      let cursor: Uint8Array = new Uint8Array(0);
      do {
        const { rows, next } = await store.client.list({ table, cursor, relations }, callOptions);
        entry.push(utf8(rows.map((row) => this.#lineOf(row, folder, pendingFiles)).join("")));
        cursor = next;
      } while (cursor.length > 0);
      endEntry(entry);
    }

    for (const pending of pendingFiles) await this.#addFile(store, pending);
  }

  /** Returns the line of a row, and adds the files that no earlier row had to `pendingFiles`. */
  #lineOf(row: rowsV1.Row, folder: string, pendingFiles: PendingFile[]): string {
    const jsonOfFile = (file: rowsV1.FileField): object => {
      const path = this.#pathOf(file, folder, pendingFiles);
      return { name: file.name, type: file.type, path };
    };
    // A version that has removed the field has an empty value.
    const jsonOfVersion = ({ file, value }: rowsV1.Version): unknown =>
      file ? jsonOfFile(file) : JSON.parse(value || "null");
    // The first version of a conflict is the one that the row shows.
    const otherValues = row.conflicts.map(
      ({ field, versions }) => [field, versions.slice(1).map(jsonOfVersion)] as const,
    );

    return `${JSON.stringify({
      id: row.id,
      $author: toHex(row.author),
      $created: row.createdMs,
      $updated: row.updatedMs,
      ...(JSON.parse(row.fields || "{}") as object),
      ...Object.fromEntries(row.files.map((file) => [file.field, jsonOfFile(file)])),
      ...(otherValues.length > 0 && { $conflicts: Object.fromEntries(otherValues) }),
    })}\n`;
  }

  #pathOf(file: rowsV1.FileField, folder: string, pendingFiles: PendingFile[]): string {
    const contentFolder = `${folder}/files/${toHex(file.hash).slice(0, HASH_LETTERS)}`;
    const wantedPath = `${contentFolder}/${file.name}`;
    const known = this.#pathByWantedPath.get(wantedPath);
    if (known !== undefined) return known;

    const path = this.#zip.reserve(file.name, { folder: contentFolder });
    this.#pathByWantedPath.set(wantedPath, path);
    pendingFiles.push({ path, file });
    return path;
  }

  async #addFile(store: StoreHandle<RowsClient>, { path, file }: PendingFile): Promise<void> {
    const { signal } = this.#options;
    const content = await store
      .downloadFile({ size: file.size, hash: file.hash }, { signal })
      .catch((error: unknown) => this.#leaveOut(path, error));
    if (content === undefined) return;

    // Only the JSON is compressed. Files such as photos are compressed already, and would gain little.
    const entry = this.#zip.add(path, { compress: false });
    // Not all supported browsers can read a stream with `for await`.
    const reader = content.stream().getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) entry.push(part.value);
    endEntry(entry);
  }

  /** Adds a whole entry, and ends its last line. */
  #addText(path: string, text: string): void {
    const isLast = true;
    this.#zip.add(path).push(utf8(`${text}\n`), isLast);
  }

  /**
   * Throws, unless the export is forced. In a forced one, it notes in `account.json` that `what` is missing. As the
   * handler of a `catch`, it gives the result undefined.
   */
  #leaveOut(what: string, cause: unknown): undefined {
    // Even a forced export must end when it is cancelled.
    this.#options.signal?.throwIfAborted();
    const { code } = LatticeError.from(cause);
    if (this.#options.force !== true)
      throw new LatticeError(
        code,
        reason`the export would lack ${what} (${reasonOf(cause)}): ${advice("retry", "try again")} later, or ${advice("force", "pass { force: true }")}`,
        { cause },
      );
    this.#leftOut.push(what);
  }
}

function cascadesOf(tables: Tables): rowsV1.Relation[] {
  return tableSchemasOf(tables).flatMap(({ relations }) => relations);
}

function endEntry(entry: ReturnType<ZipFile["add"]>): void {
  const isLast = true;
  entry.push(new Uint8Array(0), isLast);
}
