/**
 * Opens a `Team` for an app, given its root store. It finds the store with the tables, which may be a child, starts the
 * parts behind the team, and waits until they are ready for the first query.
 *
 * There are two ways in. `openTeam` takes an open store. `previewTeam` takes the *preview* that an app has saved, a
 * copy of its last rows, and returns a team that shows those while the store is still opening.
 */
import type { StoreHandle } from "@lattice/handle";
import { LatticeError, reason, reasonOf } from "@lattice/model";
import { foregroundTimers, pause } from "@lattice/model/internal/waiting";
import type { RowsClient } from "@lattice/rows/client";
import { liveOf } from "@lattice/store/live";
import { storeRelations } from "./deleting/store-relations.ts";
import { PREVIEW_HEAD_START_MS } from "./limits.ts";
import { openingHandle } from "./preview/opening-handle.ts";
import { keepPreview, type PreviewPlace, type SavedPreview } from "./preview/saved-preview.ts";
import { rowsService } from "./rows-service.ts";
import type { TableSchema } from "./schema/table-schema.ts";
import { tablesStoreOf } from "./tables-store.ts";
import { teamOf } from "./team-calls.ts";
import type { TeamOptions } from "./team-options.ts";
import { TeamParts, type TeamStores } from "./team-parts.ts";
import type { Team } from "./team.ts";
import { keepUnsavedTyping } from "./writing/unsaved-typing.ts";

/** The team takes over the store, and closes it. If the opening fails, the store is closed too. Queries continue from the rows of `preview`. */
export async function openTeam(
  store: StoreHandle<RowsClient>,
  options: TeamOptions,
  preview?: SavedPreview,
): Promise<Team> {
  const stores = await storesOf(store, options);
  return await teamOver(
    stores,
    options,
    preview?.tablesStore.id === stores.tablesStore.id ? preview : undefined,
  );
}

/**
 * Returns before the node has started. If the node then cannot open the team, its calls and live values fail with
 * `closed`, or with the cause if `previews.failsWithCause` is set.
 */
export function previewTeam(preview: SavedPreview, options: TeamOptions): Promise<Team> {
  // The pause lets the page draw the saved rows before the node starts. `foregroundTimers` is a plain `setTimeout`.
  const opening = pause(foregroundTimers, options.previews?.headStartMs ?? PREVIEW_HEAD_START_MS)
    .then(() => options.device.open(preview.store.id, { type: rowsService }))
    // The caller has its team by now, so its signal no longer counts.
    .then((store) => storesOf(store, { ...options, signal: undefined }))
    .catch((cause: unknown) => {
      // Without an argument, this removes the preview, so that the next `resume` asks the node and gets its answer.
      options.previews?.write();
      const error = LatticeError.from(cause);
      if (options.previews?.failsWithCause) throw error;
      // Live values retry after every error except `closed`. The real code goes into `details.opening`, from which the
      // provider for React learns whether the device simply no longer has the team.
      throw new LatticeError("closed", reason`the team could not be opened: ${reasonOf(error)}`, {
        cause,
        details: { opening: error.code },
      });
    });

  const people = Promise.withResolvers<void>();
  // A stand-in is a handle that has the saved details of its store at once, and whose calls wait for the real one.
  const standIn = (name: keyof TeamStores): StoreHandle<RowsClient> => {
    const handle = opening.then((stores) => stores[name]);
    return openingHandle(handle, preview[name], people.promise);
  };
  // The tables may have moved to a child meanwhile, so there are two handles even if the saved stores are one.
  return teamOver({ store: standIn("store"), tablesStore: standIn("tablesStore") }, options, preview, {
    stores: opening,
    onPeopleLoaded: people.resolve,
  });
}

/** The start of a team that shows a preview. */
interface Opening {
  readonly stores: Promise<unknown>;
  /** Is called when the node's members and holdings have replaced the saved ones, or have failed. */
  readonly onPeopleLoaded: () => void;
}

/** Makes a team of its two stores. If that fails, it closes them. `opening` is for stores that are stand-ins. */
export async function teamOver(
  stores: TeamStores,
  options: TeamOptions,
  preview?: SavedPreview,
  opening?: Opening,
): Promise<Team> {
  const { tablesStore } = stores;
  const parts = new TeamParts(stores, options, preview, opening?.stores);
  if (opening && options.previews?.failsWithCause) closeIfStartFails(parts);
  try {
    // The *holdings* say which writes each other member has confirmed. Without them and the members, the first rows
    // would pass for unsaved, and lack the names of their authors. A preview has saved values for both.
    const people = [liveOf(parts.members).ready(), liveOf(parts.holdings).ready()];
    if (opening) void Promise.allSettled(people).then(opening.onPeopleLoaded);
    else await Promise.all(people);

    // A page that closes leaves its unwritten typing in `localStorage`. This call writes the typing of earlier pages,
    // and arranges to leave that of this page. It is awaited even with a preview, but waits for the node only if such
    // typing exists.
    await keepUnsavedTyping({
      // This key keeps another team or device of the same site from writing the typing. A sign-out removes the
      // entries that have its device's key.
      owner: `${tablesStore.id}:${parts.people.me().key}`,
      client: tablesStore.client,
      unsaved: () => ({ changes: parts.writer.unsavedTyping, texts: parts.texts.unsavedEdits }),
      flush: () => parts.flush(),
      closed: parts.closed,
    });

    // This adds the stores of the app's own JSON types at once. Its promise only waits until an admin's node has
    // created them, and never rejects. So a team with a preview, which must not wait for the node, can drop it.
    const creatingOwnStores = options.addStores?.(parts);
    if (preview === undefined || preview.isForListsOnly) await creatingOwnStores;

    const { previews } = options;
    if (previews?.keep) previews.keep(parts);
    else if (previews) savePreviews(parts, previews);
    checkSchemaInDevelopment(parts, options.schemas);
    // `team.copy` needs `openTeam`, which `teamOf` cannot import without a cycle.
    const team = teamOf(parts, options, openTeam);

    // This needs the circles, which `teamOf` has added. A team with a preview must not wait for the node here either.
    const storingRelations = storeRelations(parts);
    if (preview === undefined) await storingRelations;
    return team;
  } catch (error) {
    await parts.close();
    throw error;
  }
}

/** Live values would otherwise retry after the error for ever. */
function closeIfStartFails(parts: TeamParts): void {
  parts.opened
    .catch((cause: unknown) => {
      const error = LatticeError.from(cause);
      // oxlint-disable-next-line no-console -- The program may make no further call that could fail.
      console.warn(`Lattice: the team could not be opened: ${error.message}`);
      return parts.close(error);
    })
    // Whoever closes the team later gets any error of the closing.
    .catch(() => undefined);
}

async function storesOf(store: StoreHandle<RowsClient>, options: TeamOptions): Promise<TeamStores> {
  const tablesStore = await tablesStoreOf(store, options).catch(async (error: unknown) => {
    await store.close();
    throw error;
  });
  // While the store is open, this gets a new token for each team that its keeper has lost, as after a restore.
  if (options.keeperToken !== undefined) store.renewKeepersWith(options.keeperToken);
  return { store, tablesStore };
}

/** Saves a new preview after each change of the loaded rows or of the members, until the team closes. */
function savePreviews(parts: TeamParts, place: PreviewPlace): void {
  const { store, tablesStore, members, holdings } = parts;
  const { follower } = parts.tables;
  const currentState = () => {
    const error = follower.error ?? members.read().error;
    const isMember = parts.people.me().role !== undefined;
    return {
      store,
      tablesStore,
      members: members.read().value,
      holdings: holdings.read().value,
      position: follower.position,
      // A *slice* is the first rows of one query. After an error they may be outdated, and the team gets no preview.
      // Nor does a former member, who would hear of no erasure.
      slices: error === undefined && isMember ? follower.slices : undefined,
    };
  };
  const onChange = keepPreview(place, currentState, parts.closed);
  // `steps` reports each change that the node has sent for the slices. Both listeners end with the team.
  parts.steps.add(() => {
    place.noteRows?.();
    onChange();
  });
  members.watch(onChange);
}

/** Warns a developer of tables and fields that the data has and the schema lacks. */
function checkSchemaInDevelopment(parts: TeamParts, schemas: readonly TableSchema[]): void {
  try {
    // Bundlers replace this expression, and leave the check out of a build.
    if (process.env.NODE_ENV === "development")
      void import("./schema/mismatches.ts").then(({ warnOfMismatches }) => warnOfMismatches(parts, schemas));
  } catch {
    // A page without a bundler has no `process`.
  }
}
