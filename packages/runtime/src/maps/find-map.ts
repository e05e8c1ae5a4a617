/** Finds, creates or joins the one map of a node. */
import {
  createRoot,
  DEVICE_WORDS,
  fetchData,
  isUntouched,
  joinWithPhrase,
  membershipOf,
  usePhrase,
  withRemoval,
} from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { equalBytes, idText, LatticeError, type Reason } from "@lattice/model";
import { genesisOfInvite, type Entry, type Node } from "@lattice/node";
import type { KernelStore } from "../take-kernel-store.ts";
import { chooseRoot, rootsOf } from "./choose-root.ts";
import { giveWay } from "./give-way.ts";
import { keeperChoiceOf, unusedKeeperWarnings, type KeeperNames } from "./keeper-names.ts";
import { followMoves, unfinishedMoveWarnings } from "./moves.ts";

/** Plain data, but for the signal. See `OpenMapOptions`. */
export interface MapRequest extends KeeperNames {
  /** Only for messages. */
  readonly folder: string;
  readonly invite?: string | undefined;
  readonly phrase?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface FoundMap {
  readonly id: string;
  readonly warnings: readonly Reason[];
}

/** Throws what `findMap` would throw for this store, before a node leaves its files in the folder. */
export function checkKernelStore(store: KernelStore, request: MapRequest): void {
  const { folder, invite } = request;
  const hasKeeper = keeperChoiceOf(request) !== undefined;
  if (invite !== undefined && !equalBytes(genesisOfInvite(invite), store.genesisHash))
    throw anotherMap(folder);
  if (store.type !== kvstore.type) throw notAMap(folder, store.type);
  if (hasKeeper && store.isEncrypted !== true) throw notEncrypted(folder);
}

export async function findMap(node: Node, request: MapRequest): Promise<FoundMap> {
  const { folder, invite } = request;
  const keeper = keeperChoiceOf(request);
  const [found, ofJoin = []] =
    invite === undefined ? [await ownMap(node, request)] : await invitedMap(node, { ...request, invite });
  const entry = followMoves(node, found, folder);
  // An invite does not say which type its team has.
  if (entry.row.type !== kvstore.type) throw notAMap(folder, entry.row.type);
  const id = idText(entry.row.id);
  const warnings = [
    ...ofJoin,
    ...unfinishedCopyWarnings(node, entry),
    ...unfinishedMoveWarnings(node, entry),
  ];
  if (keeper === undefined) return { id, warnings };
  if (entry.row.isEncrypted !== true) throw notEncrypted(folder);
  return { id, warnings: [...warnings, ...unusedKeeperWarnings(node, entry, request)] };
}

async function ownMap(node: Node, request: MapRequest): Promise<Entry> {
  const { folder, phrase } = request;
  const several = (ids: readonly string[]): LatticeError =>
    new LatticeError(
      "failed-precondition",
      `${folder} has ${ids.length} maps: choose one with mapOf and methodsOfStore, or with folderDevice(folder).open(id, { type: kvstore }); their ids are ${ids.join(", ")}`,
    );
  const first = chooseRoot(node, mapsOf(node), several);
  if (first !== undefined) return first;
  assertNoOtherType(node, folder);
  const root = { name: "", type: kvstore.type };
  const keeper = keeperChoiceOf(request);
  if (keeper === undefined) return await createRoot(node, { ...root, phrase });
  await usePhrase(node, phrase);
  return await node.createTeam({ ...root, keeper: { ...keeper, signal: request.signal } });
}

/** A root without a name is the store of its folder, as one from `openStore` is. An empty map beside it would hide a mistake. */
function assertNoOtherType(node: Node, folder: string): void {
  const other = rootsOf(node).find((entry) => node.storeName(entry) === "");
  if (other !== undefined) throw notAMap(folder, other.row.type);
}

function unfinishedCopyWarnings(node: Node, { store }: Entry): Reason[] {
  if (store === undefined || store.roster.wasAdmitted(node.self)) return [];
  return [
    "this copy of the map is incomplete: pass an invite, or if this device was admitted, a member's link() as the invite",
  ];
}

async function invitedMap(
  node: Node,
  request: MapRequest & { invite: string },
): Promise<[Entry, readonly Reason[] | undefined]> {
  const { folder, invite } = request;
  const known = node.storeOfInvite(invite);
  const others = mapsOf(node).filter((map) => map.row !== known?.row && !node.lifecycle.hasMoved(map));
  const untouched = others.filter((map) => isUntouched(node, map));
  if (known === undefined && untouched.length < others.length) throw anotherMap(folder);

  const warnings = await joinUnlessMember(node, request);
  const joined = node.storeOfInvite(invite)!;
  for (const map of untouched) {
    if ((await giveWay(node, map)) || known !== undefined) continue;
    // A write that has come during the join counts like an earlier one. The new copy goes only if a member has all of it.
    await node.forget(joined);
    throw anotherMap(folder);
  }
  return [joined, warnings];
}

/** Returns the warnings of the join. */
async function joinUnlessMember(
  node: Node,
  { invite, phrase, signal = new AbortController().signal }: MapRequest & { invite: string },
): Promise<readonly Reason[] | undefined> {
  const known = node.storeOfInvite(invite);
  let warnings: readonly Reason[] | undefined;
  const isNewMember = (await membershipOf({ node }, invite, signal)) !== "member";
  try {
    if (isNewMember)
      for await (const step of joinWithPhrase(node, invite, { phrase, signal, sparesInvite: true }))
        warnings = step.warnings;
  } catch (error) {
    throw withRemoval(node, known, LatticeError.from(error));
  }
  const id = idText(node.storeOfInvite(invite)!.row.id);
  await fetchData({ node, words: DEVICE_WORDS }, id, { isNewMember, signal });
  return warnings;
}

function anotherMap(folder: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${folder} already has another map: use an empty folder for this invite`,
  );
}

function notAMap(folder: string, type: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `${folder} has a ${type}, not a map: open it with folderDevice(folder).open(undefined, { type }), or use another folder`,
  );
}

function notEncrypted(folder: string): LatticeError {
  return new LatticeError(
    "failed-precondition",
    `the map in ${folder} is not encrypted, so no keeper takes it: call moveToKeeper(folder, { keeper }) on one device of an admin, and give the others new invites; until then, omit the keeper`,
  );
}

/** The root stores that are maps. */
function mapsOf(node: Node): Entry[] {
  return rootsOf(node).filter(({ row }) => row.type === kvstore.type);
}
