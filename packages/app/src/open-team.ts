/** Gives an open store the face of a `Team`. */
import type { Device, StoreHandle } from "@lattice/handle";
import { LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { liveOf } from "@lattice/store/live";
import type { StandardSchemaV1 } from "@standard-schema/spec";
import { storedFileOf } from "./content/stored-file.ts";
import { Presence } from "./people/presence.ts";
import { derived } from "./people/watched.ts";
import type { TableSchema } from "./schema/table-schema.ts";
import { tableOf } from "./tables/table.ts";
import { tablesByName } from "./tables/tables-by-name.ts";
import { tablesStoreOf } from "./tables-store.ts";
import { TeamParts } from "./team-parts.ts";
import type { AppSchema, Team } from "./team.ts";
import { keepUnsavedTyping } from "./writing/unsaved-typing.ts";

export interface TeamOptions {
  readonly device: Device;
  readonly schemas: readonly TableSchema[];
  readonly presence: StandardSchemaV1 | undefined;
  readonly window: AppSchema["window"];
  readonly signal: AbortSignal | undefined;
  /** Set for a join, which must not end with tables that have not arrived. */
  readonly join?: { readonly isFirst: boolean } | undefined;
}

/** Closes the store if it fails. */
export async function openTeam(store: StoreHandle<RowsClient>, options: TeamOptions): Promise<Team> {
  const tablesStore = await tablesStoreOf(store, options).catch(async (error: unknown) => {
    await store.close();
    throw error;
  });
  const parts = new TeamParts({ store, tablesStore }, options.schemas);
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
    return teamOf(parts, options);
  } catch (error) {
    await parts.close();
    throw error;
  }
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

function teamOf(parts: TeamParts, { device, schemas, presence: schema }: TeamOptions): Team {
  const { store, tablesStore, people, members, status, writer, texts, closed, errorListeners } = parts;
  const { client } = tablesStore;
  const own = { watch: (onChange: () => void) => parts.listeners.add(onChange) };
  const presence = new Presence({ client, schema, people, names: members, closed });
  const tables = schemas.map((each) =>
    tableOf(each, { client, writer, queries: parts.queries.get(each.name)! }),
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
    transaction: (write) => writer.transaction(write),
    undo: () => writer.move("undo"),
    redo: () => writer.move("redo"),
    history: live([members, own], () => writer.history.state),
    async upload(content, { name = (content as Partial<File> | undefined)?.name ?? "", signal } = {}) {
      return storedFileOf(
        { ...(await tablesStore.uploadFile(content, { signal })), name, type: content.type },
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
    presence: liveOf(presence.source),
    setPresence: (state) => presence.set(state),
    invite: (options) => store.invite({ page: pageAddress(), ...options }),
    invites: () => store.invites(),
    uninvite: (invite) => store.uninvite(typeof invite === "string" ? invite : invite.id),
    setPhrase: (phrase, options) => store.setPhrase(phrase, options),
    setRole: (member, role, options) => store.setRole(keyOf(member), role, options),
    remove: (member, options) => store.remove(keyOf(member), options),
    handOver: (member, options) => store.handOver(keyOf(member), options),
    rename: (name) => store.renamePerson(name),
    addDevice: (options) => store.addDevice({ page: pageAddress(), ...options }),
    removeDevice: async (removed, options) =>
      await store.removeDevice(keyOf(removed), { ...options, keep: options?.keep?.map(keyOf) }),
    keepWrites: (member) => store.keepWrites(keyOf(member)),
    link: () => store.link(),
    status: live([status, own], () => parts.teamStatus),
    flush: () => parts.flush(),
    async confirmed(options) {
      await Promise.all([parts.flush(), texts.save()]);
      await store.confirmed(options);
    },
    async synced(options) {
      await store.synced(options);
      await new Promise<void>((resolve) => parts.follower.whenCurrent(resolve));
    },
    store,
    tablesStore,
    async signOut(options) {
      if (options?.force !== true) await texts.save();
      await parts.flush();
      await device.signOut(options);
      await parts.close();
    },
    close: () => parts.close(),
  });
}

function pageAddress(): string | undefined {
  return "document" in globalThis && /^https?:/.test(location.href)
    ? location.origin + location.pathname
    : undefined;
}
