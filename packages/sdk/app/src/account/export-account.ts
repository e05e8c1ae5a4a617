/**
 * Writes all that an account has into a ZIP file. It asks the stores what they hold, so it does not depend on the app's schema.
 *
 *   account.json                      the person, the devices, and each team with its folder and its members
 *   FOLDER/TABLE.jsonl                one row a line; rich texts are plain text, a file is its path, and `$conflicts` has the other values
 *   FOLDER/files/HASH/NAME
 *   FOLDER/STORE.json                 the value of a store with one of the app's JSON types; `leftOut` in account.json names all others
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
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import { isJsonStoreType, type StoreType } from "@lattice/store";
import { rowsService } from "../rows-service.ts";
import { tablesStoreOf } from "../tables-store.ts";
import { withCalls } from "./device-calls.ts";
import { ZipFile } from "./zip-file.ts";

interface ExportOptions {
  readonly types?: readonly StoreType[] | undefined;
  readonly force?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export function exportAccount(device: Device, options: ExportOptions): Promise<Blob> {
  return withCalls(device, (calls, share) => new Export(share, options).run(calls));
}

class Export {
  readonly #share: Share;
  readonly #options: ExportOptions;
  readonly #zip = new ZipFile();
  readonly #filePaths = new Map<string, string>();
  readonly #leftOut: string[] = [];
  #stores: readonly StoreInfo[] = [];

  constructor(share: Share, options: ExportOptions) {
    this.#share = share;
    this.#options = options;
  }

  async run(calls: Calls): Promise<Blob> {
    const { signal } = this.#options;
    // No team may take these names.
    const summaryPath = this.#zip.reserve("account.json");
    const privateFolder = this.#zip.reserve("private");
    let status: AccountStatus | undefined;
    for await (status of calls.stream("watchAccount", undefined, { signal })) break;
    signal?.throwIfAborted();
    this.#stores = (await calls.request("list", undefined, { signal })).filter(
      ({ isDestroyed }) => !isDestroyed,
    );
    const roots = this.#stores.filter(({ parent }) => parent === undefined);
    const teams = [];
    for (const team of status!.teams.filter(({ state }) => state === "missing"))
      this.#leaveOut(
        `the team "${team.name}"`,
        new LatticeError(
          "unavailable",
          coded("team-missing", { team: team.name }, `the team "${team.name}" is not on this device`),
        ),
      );
    for (const info of roots.filter(({ type }) => type === rowsService.type)) {
      await using root = new Handle(this.#share.another(rowsService), info, rowsService);
      teams.push(
        await this.#addTeam(
          root,
          status!.teams.find(({ id }) => id === info.id),
        ),
      );
    }
    const own =
      status!.state === "active"
        ? await calls.request("openAccount", rowsService.type, { signal })
        : undefined;
    if (status!.state === "ended")
      this.#leaveOut(
        "the private tables and the destroyed teams",
        new LatticeError(
          "failed-precondition",
          coded("account-ended", {}, "the account has ended on this device: recover it first"),
        ),
      );
    if (own !== undefined) {
      await using store = new Handle(this.#share.another(rowsService), own[1], rowsService);
      await this.#addTables(store, privateFolder);
      await this.#addChildren(own[0].id, { folder: privateFolder, tablesId: store.id });
      for (const { id, name, type } of roots)
        if (type !== rowsService.type && id !== own[0].id)
          this.#leftOut.push(`the store "${name}" of type ${type}`);
    }
    const summary = {
      name: status!.name,
      devices: status!.devices.map(({ name }) => name),
      teams,
      leftOut: this.#leftOut,
    };
    this.#zip.add(summaryPath).push(utf8(`${JSON.stringify(summary, null, 2)}\n`), true);
    return this.#zip.end();
  }

  async #addTeam(root: StoreHandle<RowsClient>, listed: TeamInfo | undefined): Promise<object> {
    const { signal } = this.#options;
    const folder = this.#zip.reserve(root.name);
    const members = (await root.members({ signal })).map(({ key, name, role }) => ({ key, name, role }));
    const tables = await tablesStoreOf(root, { signal });
    try {
      await this.#addTables(tables, folder);
      await this.#addChildren(root.id, { folder, tablesId: tables.id });
    } finally {
      if (tables !== root) await tables.close();
    }
    return { id: root.id, name: root.name, role: listed?.role, folder, members };
  }

  /** A store of another type does not stop the export, because trying again would not help. */
  async #addChildren(
    id: string,
    place: { readonly folder: string; readonly tablesId: string },
  ): Promise<void> {
    const { types = [], signal } = this.#options;
    const { folder } = place;
    for (const info of this.#stores.filter(({ parent }) => parent === id)) {
      const what = `the store "${info.name}" of type ${info.type} in ${folder}`;
      const type = types.filter(isJsonStoreType).find((each) => each.type === info.type);
      if (type !== undefined) {
        await using store = new Handle(this.#share.another(type), info, type);
        const reply = await this.#sync(store, `some writes of ${what}`)
          .then(() => store.client.read({}, signal && { signal }))
          .catch((error: unknown) => this.#leaveOut(what, error));
        if (reply)
          this.#zip
            .add(this.#zip.reserve(`${info.name}.json`, { folder }))
            .push(utf8(`${reply.value}\n`), true);
      } else if (info.id !== place.tablesId) this.#leftOut.push(what);
      await this.#addChildren(info.id, place);
    }
  }

  async #sync(store: Pick<StoreHandle<unknown>, "synced" | "status">, missing: string): Promise<void> {
    const { signal } = this.#options;
    // Offline, the copy is all that there is.
    await store.synced({ wait: false, signal }).catch(async (error: unknown) => {
      if ((await store.status({ signal })).isFetching) this.#leaveOut(missing, error);
    });
  }

  async #addTables(store: StoreHandle<RowsClient>, folder: string): Promise<void> {
    const { signal } = this.#options;
    await this.#sync(store, `some rows in ${folder}`);
    const how = signal && { signal };
    const files: [string, rowsV1.FileField][] = [];
    for (const { name: table } of (await store.client.tables({}, how)).tables) {
      const entry = this.#zip.add(this.#zip.reserve(`${table}.jsonl`, { folder }));
      for (
        let cursor: Uint8Array = new Uint8Array(0), isDone = false;
        !isDone;
        isDone = cursor.length === 0
      ) {
        const { rows, next } = await store.client.list({ table, cursor }, how);
        entry.push(utf8(rows.map((row) => this.#lineOf(row, folder, files)).join("")));
        cursor = next;
      }
      entry.push(new Uint8Array(0), true);
    }
    for (const [path, file] of files) await this.#addFile(store, path, file);
  }

  /** Adds the row's new files to `files`. */
  #lineOf(row: rowsV1.Row, folder: string, files: [string, rowsV1.FileField][]): string {
    const fileOf = (file: rowsV1.FileField): object => {
      const own = `${folder}/files/${toHex(file.hash).slice(0, 16)}`;
      const wanted = `${own}/${file.name}`;
      if (!this.#filePaths.has(wanted)) {
        this.#filePaths.set(wanted, this.#zip.reserve(file.name, { folder: own }));
        files.push([this.#filePaths.get(wanted)!, file]);
      }
      return { name: file.name, type: file.type, path: this.#filePaths.get(wanted) };
    };
    const valueOf = ({ file, value }: rowsV1.Version): unknown =>
      file ? fileOf(file) : JSON.parse(value || "null");
    const rivals = row.conflicts.map(
      ({ field, versions }) => [field, versions.slice(1).map(valueOf)] as const,
    );
    return `${JSON.stringify({
      id: row.id,
      $author: toHex(row.author),
      $created: row.createdMs,
      $updated: row.updatedMs,
      ...(JSON.parse(row.fields || "{}") as object),
      ...Object.fromEntries(row.files.map((file) => [file.field, fileOf(file)])),
      ...(rivals.length > 0 && { $conflicts: Object.fromEntries(rivals) }),
    })}\n`;
  }

  async #addFile(
    store: StoreHandle<RowsClient>,
    path: string,
    { size, hash }: rowsV1.FileField,
  ): Promise<void> {
    const { signal } = this.#options;
    const content = await store
      .downloadFile({ size, hash }, { signal })
      .catch((error: unknown) => this.#leaveOut(path, error));
    if (content === undefined) return;
    const entry = this.#zip.add(path, { compress: false });
    const reader = content.stream().getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) entry.push(part.value);
    entry.push(new Uint8Array(0), true);
  }

  #leaveOut(what: string, cause: unknown): undefined {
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
