/** Gives an open store the face of a `Team`. */
import type { Device, StoreHandle } from "@lattice/handle";
import { didYouMean, LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { liveOf } from "@lattice/store/live";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { destroy, leave } from "./account/end-team.ts";
import { copyTeam } from "./account/copy-team.ts";
import { liveActivity } from "./activity/live-activity.ts";
import { storedFileOf } from "./content/stored-file.ts";
import { pageAddress } from "./devices/page-address.ts";
import { PREVIEW_HEAD_START_MS } from "./limits.ts";
import type { Person } from "./people/people.ts";
import { Presence } from "./people/presence.ts";
import { openingHandle } from "./preview/opening-handle.ts";
import { keepPreview, type PreviewPlace, type SavedPreview } from "./preview/saved-preview.ts";
import { derived } from "./reading/derived.ts";
import { rowsService } from "./rows-service.ts";
import { invalid, type TableSchema } from "./schema/table-schema.ts";
import { tableOf, type Table } from "./tables/table.ts";
import { tablesStoreOf } from "./tables-store.ts";
import { saveEdits, TeamParts } from "./team-parts.ts";
import type { AppSchema, Team } from "./team.ts";
import { keepUnsavedTyping } from "./writing/unsaved-typing.ts";

export interface TeamOptions {
  readonly device: Device;
  readonly schemas: readonly TableSchema[];
  readonly presence: StandardSchemaV1 | undefined;
  readonly window: AppSchema["window"];
  readonly keeperToken?: AppSchema["keeperToken"];
  readonly signal: AbortSignal | undefined;
  readonly previews: PreviewPlace | undefined;
  /** Set for an app with store types of its own. */
  readonly addStores?: ((parts: TeamParts) => Promise<void>) | undefined;
  readonly isForAccount?: boolean;
  /** Set for a join, which must not end with tables that have not arrived. */
  readonly join?: { readonly isFirst: boolean } | undefined;
}

type Stores = Pick<TeamParts, "store" | "tablesStore">;

/** Closes the store if it fails. */
export async function openTeam(store: StoreHandle<RowsClient>, options: TeamOptions): Promise<Team> {
  return await teamOver(await storesOf(store, options), options);
}

/** Returns before the node has started. If that does not find the team, the team counts as closed. */
export function previewTeam(saved: SavedPreview, options: TeamOptions): Promise<Team> {
  const opening = new Promise((resolve) => setTimeout(resolve, PREVIEW_HEAD_START_MS))
    .then(() => options.device.open(saved.store.id, { type: rowsService }))
    .then((store) => storesOf(store, { ...options, signal: undefined }))
    .catch((cause: unknown) => {
      options.previews?.write();
      const { code, message } = LatticeError.from(cause);
      throw new LatticeError("closed", `the team could not be opened: ${message}`, {
        cause,
        details: { opening: code },
      });
    });
  const [store, tablesStore] = (["store", "tablesStore"] as const).map((name) =>
    openingHandle(
      opening.then((stores) => stores[name]),
      saved[name],
      saved,
    ),
  );
  // The tables may have moved to a child meanwhile, so these are two even if the saved ones are one.
  return teamOver({ store: store!, tablesStore: tablesStore! }, options, saved);
}

async function storesOf(store: StoreHandle<RowsClient>, options: TeamOptions): Promise<Stores> {
  const tablesStore = await tablesStoreOf(store, options).catch(async (error: unknown) => {
    await store.close();
    throw error;
  });
  if (options.keeperToken !== undefined) store.renewKeepersWith(options.keeperToken);
  return { store, tablesStore };
}

export async function teamOver(stores: Stores, options: TeamOptions, preview?: SavedPreview): Promise<Team> {
  const { store, tablesStore } = stores;
  const parts = new TeamParts(stores, options.schemas, preview);
  try {
    if (options.join !== undefined && tablesStore !== store) await fetchTables(tablesStore, options);
    // So that the first rows have the names of their authors, and do not pass for unsaved.
    await Promise.all([liveOf(parts.members).ready(), liveOf(parts.holdings).ready()]);
    await keepUnsavedTyping({
      owner: `${tablesStore.id}:${parts.people.me().key}`,
      client: tablesStore.client,
      unsaved: () => ({ changes: parts.writer.unsavedTyping, texts: parts.texts.unsavedEdits }),
      flush: () => parts.flush(),
      closed: parts.closed,
    });
    const creating = options.addStores?.(parts);
    if (preview === undefined) await creating;
    if (options.previews !== undefined) followWithPreview(parts, options.previews);
    checkInDevelopment(parts, options.schemas);
    return teamOf(parts, options);
  } catch (error) {
    await parts.close();
    throw error;
  }
}

function checkInDevelopment(parts: TeamParts, schemas: readonly TableSchema[]): void {
  try {
    // Bundlers replace this expression, and leave the check out of a build.
    if (process.env.NODE_ENV === "development")
      void import("./schema/mismatches.ts").then(({ warnOfMismatches }) => warnOfMismatches(parts, schemas));
  } catch {
    // A page without a bundler has no `process`.
  }
}

function followWithPreview(parts: TeamParts, place: PreviewPlace): void {
  const { store, tablesStore, follower, members, holdings } = parts;
  const onChange = keepPreview(
    place,
    () => ({
      store,
      tablesStore,
      members: members.read().value,
      holdings: holdings.read().value,
      position: follower.position,
      slices: (follower.error ?? members.read().error) === undefined ? follower.slices : undefined,
    }),
    parts.closed,
  );
  parts.steps.add(onChange);
  members.watch(onChange);
}

async function fetchTables(
  tablesStore: StoreHandle<RowsClient>,
  { join, signal }: TeamOptions,
): Promise<void> {
  if (!join!.isFirst && (await tablesStore.status({ signal })).isFetching !== true) return;
  await tablesStore.synced({ wait: false, signal }).catch((cause: unknown) => {
    const { code } = LatticeError.from(cause);
    // The tab that runs the node has an older release.
    if (code === "unimplemented") return;
    if (code !== "unavailable") throw cause;
    const text =
      "joined, but the tables have not arrived: join again when a member or a keeper that has them is online";
    throw new LatticeError(code, text, { cause });
  });
}

function teamOf(parts: TeamParts, given: TeamOptions): Team {
  const { device, schemas, presence: schema, previews } = given;
  const { store, tablesStore, people, members, status, writer, texts, closed, errorListeners } = parts;
  const { client } = tablesStore;
  const { deleted, relations } = parts;
  const own = { watch: (onChange: () => void) => parts.listeners.add(onChange) };
  const presence = new Presence({ client, schema, people, names: members, closed });
  const tables = schemas.map((each) =>
    tableOf(each, {
      client,
      writer,
      people,
      deleted,
      relations,
      reads: parts.reads,
      queries: parts.queries.get(each.storedName)!,
    }),
  );
  const live = <Value>(sources: Parameters<typeof derived>[0], compute: () => Value) =>
    liveOf(derived(sources, compute));
  const keyOf = (named: { readonly key: string } | string): string =>
    typeof named === "string" ? named : named.key;
  return Object.freeze<Team>({
    id: store.id,
    name: store.name,
    isEncrypted: store.isEncrypted,
    tables: tablesByName(tables),
    storeOf(type) {
      const own = parts.ownStores.get(type.type);
      if (own) return own.face as never;
      throw invalid(`the app has no JSON store type ${type.type}: pass it in the option types of defineApp`);
    },
    transaction: (write) => writer.transaction(write),
    undo: () => writer.move("undo"),
    redo: () => writer.move("redo"),
    history: live([members, own], () => writer.history.state),
    activity: ((query) =>
      liveActivity({ client, people, schemas, reads: parts.reads }, query)) as Team["activity"],
    orphans: deleted.orphans,
    emptyTrash: async (options) =>
      await (await import("./deleting/empty-trash.ts")).emptyTrash(parts, options),
    async upload(content, { name = (content as Partial<File> | undefined)?.name ?? "", ...options } = {}) {
      return storedFileOf(
        { ...(await tablesStore.uploadFile(content, options)), name, type: content.type },
        parts.download,
      );
    },
    onError(listener) {
      const each = (error: LatticeError): void => listener(error);
      errorListeners.add(each);
      return () => void errorListeners.delete(each);
    },
    me: live([members, status], () => people.me(status.read().value.membership === "member")),
    members: live([members], () => people.members),
    formerMembers: live([members], () => people.former),
    presence: liveOf(presence.source),
    setPresence: (state) => presence.set(state),
    invite: (options) => store.invite({ page: pageAddress(), ...options }),
    invites: () => store.invites(),
    // `invites.map(team.uninvite)` passes an index.
    uninvite: ((invite, options) =>
      store.uninvite(
        typeof invite === "string" ? invite : invite.id,
        typeof options === "number" ? {} : options,
      )) as Team["uninvite"],
    setPhrase: (phrase, options) => store.setPhrase(phrase, options),
    setRole: ((member, role, options) => store.setRole(keyOf(member), role, options)) as Team["setRole"],
    remove: ((member, options) => store.remove(keyOf(member), options)) as Team["remove"],
    handOver: (member, options) => store.handOver(keyOf(member), options),
    async readmit(member, options) {
      // A person from a row has the key of any device, even a stolen one.
      const key = typeof member === "string" ? member : await readmitKeyOf(store, member);
      return (await store.operations.readmit({ ...options, member: key })).warnings;
    },
    rename: (name) => store.renamePerson(name),
    addDevice: (options) => store.addDevice({ page: pageAddress(), ...options }),
    removeDevice: (async (removed, options) =>
      await store.removeDevice(keyOf(removed), {
        ...options,
        keep: options?.keep?.map(keyOf),
      })) as Team["removeDevice"],
    keepWrites: (member) => store.keepWrites(keyOf(member)),
    link: () => store.link(),
    leave: async (options) => await leave({ device, parts, previews }, options),
    destroy: async () => await destroy({ device, parts, previews }),
    copy: async (options) =>
      await openTeam(await copyTeam(parts, given, options), { ...given, signal: undefined, join: undefined }),
    status: live([status, own, { watch: deleted.orphans.subscribe }], () => parts.teamStatus),
    flush: () => parts.flush(),
    async confirmed(options) {
      await Promise.all([parts.flush(), texts.save()]);
      await store.confirmed(options);
    },
    async synced(options) {
      await store.synced(options);
      await parts.inOwnStores("flush");
      await new Promise<void>((resolve) => parts.follower.whenCurrent(resolve));
    },
    store,
    tablesStore,
    async signOut(options) {
      await saveEdits(options);
      await device.signOut({ ...options, store: store.id });
      await parts.close();
      previews?.write();
    },
    close: () => parts.close(),
  });
}

async function readmitKeyOf(store: StoreHandle<RowsClient>, { id, name }: Person): Promise<string> {
  const own = (await store.members()).find(
    ({ person, role, readmitKey }) => person.id === id && (role ?? readmitKey),
  );
  if (own === undefined) throw invalid(`${name} is not a former member: pass one of team.formerMembers`);
  return own.readmitKey ?? own.key;
}

/** The functions of a table that the app lacks throw, and say more than "undefined has no property insert" would. */
function tablesByName(tables: readonly Table[]): Readonly<Record<string, Table>> {
  const names = tables.map(({ name }) => name);
  return new Proxy(Object.freeze(Object.fromEntries(tables.map((table) => [table.name, table]))), {
    get(target, name): unknown {
      // Frameworks and printers look for their own marks on any object.
      if (typeof name === "symbol" || name in target || /^[$_@]/.test(name)) return Reflect.get(target, name);
      const refuse = (): never => {
        throw invalid(
          `the app has no table "${name}"${didYouMean(name, names) || `; it has ${names.join(", ")}`}`,
        );
      };
      return { ...Object.fromEntries(Object.keys(tables[0] ?? {}).map((method) => [method, refuse])), name };
    },
  });
}
