/**
 * Builds the `Team` object that an app gets, once the team is open. `team.ts` documents each of its members.
 *
 * The state is in `TeamParts`, and most calls about members go straight to the handle of the root store. So this file
 * only adapts: it accepts a person or a device where the handle takes a key, and makes live values of the parts' state.
 * Apps destructure a team and pass its functions around, so none of them uses `this`.
 */
import type { StoreHandle } from "@lattice/handle";
import { checkCalls, type LatticeError } from "@lattice/model";
import type { RowsClient } from "@lattice/rows/client";
import { liveOf } from "@lattice/store/live";
import { copyTeam } from "./account/copy-team.ts";
import { destroy, leave } from "./account/end-team.ts";
import { whileEnding } from "./account/team-ending.ts";
import { liveActivity } from "./activity/live-activity.ts";
import { TEAM_RULES } from "./app-rules.ts";
import { NO_CIRCLES } from "./circles/no-circles.ts";
import { storedFileOf } from "./content/stored-file.ts";
import { pageAddress } from "./devices/page-address.ts";
import { withTeam } from "./devices/team-address.ts";
import { saveLeftMarks } from "./news/table-news.ts";
import { notify } from "./notices/notify.ts";
import { onNoticeOf } from "./notices/on-notice.ts";
import { openTeamsOf, saveEdits } from "./open-teams.ts";
import type { Person } from "./people/people.ts";
import { Presence } from "./people/presence.ts";
import { previewedLiveOf } from "./preview/previewed-live.ts";
import { teamPush } from "./push/team-push.ts";
import { derived } from "./reading/derived.ts";
import { invalid } from "./schema/table-schema.ts";
import { tablesOf } from "./tables/tables-of.ts";
import type { TeamOptions } from "./team-options.ts";
import type { TeamParts } from "./team-parts.ts";
import type { Team } from "./team.ts";
import { undoScopesOf } from "./writing/undo-scope.ts";

/** `openTeam` opens the result of `team.copy`. It is a parameter, because its own file imports this one. */
export function teamOf(
  parts: TeamParts,
  teamOptions: TeamOptions,
  openTeam: (store: StoreHandle<RowsClient>, options: TeamOptions) => Promise<Team>,
): Team {
  const { device, schemas, previews } = teamOptions;
  const { store, tablesStore, people, members, status, writer, closed } = parts;
  const { deleted, reads } = parts.tables;
  const { client } = tablesStore;
  const presence = new Presence({ client, schema: teamOptions.presence, people, names: members, closed });
  const localChanges = { watch: (onChange: () => void) => parts.listeners.add(onChange) };
  // The state of a value that needs no node: ready at once, and failed when the team is.
  const whileOpen = {
    read: () => ({ value: undefined, isReady: true, error: members.read().error }),
    watch: (onChange: () => void) => members.watch(onChange),
  };
  const tables = tablesOf(parts.tables, parts, teamOptions);
  const undoScope = undoScopesOf(writer, (compute) => live([whileOpen, localChanges], compute));

  const team: Team = {
    id: store.id,
    // A preview may have an earlier name.
    get name() {
      return store.name;
    },
    isEncrypted: store.isEncrypted,
    url: (path) => withTeam(path, store.id),

    // Data.
    tables,
    ...(teamOptions.addCircles?.(parts, teamOptions) ?? NO_CIRCLES),
    storeOf(type) {
      const ownStore = parts.ownStores.get(type.type);
      if (ownStore) return ownStore.api as never;
      throw invalid(`the app has no JSON store type ${type.type}: pass it in the option types of defineApp`);
    },
    transaction: (write, options) => writer.transaction(write, options?.name),
    ...undoScope(tables),
    undoScope,
    activity: ((query) => liveActivity({ client, people, schemas, reads }, query)) as Team["activity"],
    orphans: deleted.orphans,
    async emptyTrash(options) {
      // A page loads this code only at the first call, which keeps it out of the page's first script.
      const { emptyTrash } = await import("./deleting/empty-trash.ts");
      return await emptyTrash(parts, options);
    },
    async moveOldRows(options) {
      const { moveOldRows } = await import("./moving/move-old-rows.ts");
      return await moveOldRows(parts, options);
    },
    async upload(content, { name = fileNameOf(content), ...options } = {}) {
      const uploaded = await tablesStore.uploadFile(content, options);
      return storedFileOf({ ...uploaded, name, type: content.type }, parts.download);
    },
    onError(listener) {
      // The wrapper gives each call its own entry in the set. So if a function is added twice, ending one leaves the
      // other.
      const wrapper = (error: LatticeError): void => listener(error);
      parts.errorListeners.add(wrapper);
      return () => void parts.errorListeners.delete(wrapper);
    },

    // People. The casts are for the overloads with `dryRun`, which the handle has too. `me` also needs the status: a
    // device may hear of its removal only there, while its copy of the members still lists it.
    me: live([members, status], () => people.me(status.read().value.membership === "member")),
    people: live([members], () => people.all),
    members: live([members], () => people.members),
    membersWithoutDevice: live([members], () => people.withoutDevice),
    formerMembers: live([members], () => people.former),
    presence: liveOf(presence.source),
    setPresence: (state) => presence.set(state),
    push: teamPush(parts, device),
    notify: (to, text) => notify(parts, to, text),
    onNotice: onNoticeOf(parts),
    // In a page, `page` makes the invite a link to that page. The app's options may name another.
    invite: (options) => store.invite({ page: pageAddress(), ...options }),
    invites: () => store.invites(),
    uninvite: ((invite, options) => {
      const id = (invite as { readonly id?: string } | undefined)?.id ?? (invite as string);
      return store.uninvite(id, options);
    }) as Team["uninvite"],
    setPhrase: (phrase, options) => store.setPhrase(phrase, options),
    setRole: ((member, role, options) => store.setRole(keyOf(member), role, options)) as Team["setRole"],
    remove: ((member, options) => store.remove(keyOf(member), options)) as Team["remove"],
    handOver: (member, options) => store.handOver(keyOf(member), options),
    async readmit(member, options) {
      const key = (member as Partial<Person> | undefined)?.id
        ? await readmitKeyOf(store, member as Person)
        : (member as string);
      // The handle has no method for this call, so it goes through `operations`.
      const { warnings } = await store.operations.readmit({ ...options, member: key });
      return warnings;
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

    // The team as a whole.
    leave: async (options) => await leave({ device, parts, previews }, options),
    destroy: async () => await destroy({ device, parts, previews }),
    async copy(options) {
      const copied = await copyTeam(parts, teamOptions, options);
      // The signal belongs to the call that has opened this team.
      return await openTeam(copied, { ...teamOptions, signal: undefined });
    },

    // Saving and syncing. The status warns of orphans and old rows, so it watches them too.
    status: live(
      [status, localChanges, { watch: deleted.orphans.subscribe }, parts.oldTables],
      () => parts.teamStatus,
    ),
    end: live([parts.ending, localChanges], () => parts.ending.end),
    flush: () => parts.flush(),
    async confirmed(options) {
      // `flush` never rejects. `save` does if a rich text's edits are refused, since no member could then confirm them.
      await Promise.all([parts.flush(), parts.texts.save()]);
      // The root store answers for its children too, such as that of the tables. The same holds for `synced`.
      await store.confirmed(options);
      await Promise.all(Array.from(parts.confirmingSteps, (step) => step(options?.signal)));
      options?.signal?.throwIfAborted();
    },
    async synced(options) {
      await store.synced(options);
      // The node has the writes now, but the live values may not show them yet.
      await parts.inOwnStores("flush");
      await parts.catchUp();
    },
    store,
    tablesStore,
    async signOut(options) {
      // A sign-out ends all teams of the device, so it saves the edits of all.
      await saveEdits(options);
      await saveLeftMarks(device);
      // `store` names the team that the user means to give up. The call may refuse, so the team closes only after it.
      await whileEnding(openTeamsOf(teamOptions), () => device.signOut({ ...options, store: store.id }));
      await parts.close();
      // Without an argument, `write` removes the rows that the page has saved for a reload. It comes last, because an
      // open team could save them again.
      previews?.write();
    },
    async close() {
      await parts.close();
      // Without a preview, `resume` would have thrown this error, so the program must not end as if all were well.
      if (previews?.failsWithCause) await parts.opened;
    },
  };
  return Object.freeze(checkCalls("team.", team, TEAM_RULES));
}

/** Returns a live value that is computed again when a source changes. It is ready, and fails, with the first source. */
function live<Value>(sources: Parameters<typeof derived>[0], compute: () => Value) {
  return previewedLiveOf(derived(sources, compute));
}

/** Anything without a key passes unchanged, so that the handle refuses it if it is not a string. */
function keyOf(named: { readonly key: string } | string): string {
  return (named as { readonly key?: string } | undefined)?.key ?? (named as string);
}

/** Only a `File` has a name. Content that is not a blob at all must get as far as the check in the upload. */
function fileNameOf(content: Blob): string {
  return (content as Partial<File> | undefined)?.name ?? "";
}

/**
 * A `Person` from a row has the key of the device that wrote it, which may be a stolen device that must stay out. So
 * this asks the node for a key that brings the whole person back.
 */
async function readmitKeyOf(store: StoreHandle<RowsClient>, { id, name }: Person): Promise<string> {
  const devices = await store.members();
  // A device has a `role` if it is still a member, and a `readmitKey` if its whole person is out. A person who is still
  // a member is passed on too, so that the node gives its error for that case.
  const found = devices.find(({ person, role, readmitKey }) => person.id === id && (role ?? readmitKey));
  if (found === undefined) throw invalid(`${name} is not a former member: pass one of team.formerMembers`);
  return found.readmitKey ?? found.key;
}
