/** Finds the stores of a device, and says what to do if one is missing or has another type. */
import { toStore, untilFirstSync } from "@lattice/api/internal";
import type { Store } from "@lattice/kernel";
import { coded, idText, LatticeError, reason, type Reason } from "@lattice/model";
import type { Entry, NodeCore } from "@lattice/node";
import type { ChildRequest, Listed } from "../calls.ts";
import type { StoreInfo } from "../types.ts";
import type { Host } from "./host.ts";
import { isUntouched } from "./is-untouched.ts";
import { assertMember } from "./members.ts";
import { waitUntil } from "./waits/wait-until.ts";

export function infoOf(node: NodeCore, entry: Entry): StoreInfo {
  const { id, name, type, parentId, status } = toStore(node, entry);
  const info = { id: idText(id), name, type, parent: parentId.length > 0 ? idText(parentId) : undefined };
  return {
    ...info,
    ...(status === "destroyed" && { isDestroyed: true }),
    ...(entry.row.isEncrypted === true && { isEncrypted: true }),
  };
}

export function listOf(node: NodeCore): Listed[] {
  return node.entries().map((entry) => {
    const { id, parentHash } = entry.row;
    const isInner = parentHash === undefined ? node.isOfAccount(entry) : node.teamOfData(id) !== undefined;
    return { ...infoOf(node, entry), ...(isInner && { isInner }) };
  });
}

type Wanted = { store: string | undefined; type: string };

const ACCOUNT_UNCHECKED =
  "this device has no team, and cannot check whether its account has one: try again when a keeper or another device is online";

/** Like `findStore`, but throws `unavailable` in place of `not-found` if the device's account may still bring the store. */
export async function findArrivedStore(host: Host, wanted: Wanted, signal: AbortSignal): Promise<Entry> {
  const { node } = host;
  try {
    return findStore(host, wanted);
  } catch (error) {
    if (!node.hasAccount || LatticeError.from(error).code !== "not-found") throw error;
  }
  const account = await node.account();
  // Since the last run, another device may have added a team, or an admin may have let this one back in.
  const asked = [...(account.root === undefined ? [] : [account.root]), ...rootsThatRemoved(node)];
  await Promise.all(asked.map(async (root) => await untilFirstSync(node, root)));
  if (account.whyTeamIsAwaited(wanted.store) !== undefined) await account.fetchBriefly(signal);
  try {
    return findStore(host, wanted);
  } catch (cause) {
    if (LatticeError.from(cause).code !== "not-found") throw cause;
    const { root } = account;
    const isUnchecked = wanted.store === undefined && root !== undefined && node.hasMissedPeers(root);
    const why = account.whyTeamIsAwaited(wanted.store) ?? (isUnchecked && ACCOUNT_UNCHECKED);
    throw why ? new LatticeError("unavailable", why, { cause, details: { cause: "arriving" } }) : cause;
  }
}

function rootsThatRemoved(node: NodeCore): Store[] {
  return node
    .entries()
    .flatMap(({ row, store }) => (row.parentHash === undefined && store !== undefined ? [store] : []))
    .filter((root) => node.departures.stateOf(root)?.kind === "removed");
}

/** `store` is a name, a path, an id or the start of an id. Without it, finds the only root store of the type. */
export function findStore(host: Host, { store, type }: Wanted): Entry {
  const { node, words } = host;
  const all = node
    .entries()
    .filter((entry) => entry.row.parentHash === undefined && !node.isOfAccount(entry));
  if (store !== undefined) {
    const named = all.filter((entry) => node.storeName(entry) === store);
    const meant = withoutStandIns(node, named);
    return meant.length === 1 && named.length > 1 ? meant[0]! : resolve(host, store);
  }
  const alive = all.filter((entry) => !node.lifecycle.isDestroyed(entry) && !node.lifecycle.hasMoved(entry));
  // An account lists its other teams, which may have ended or be on their way.
  const isUsable = ({ store: root }: Entry): boolean =>
    root === undefined ||
    (root.system.isMember(node.self) &&
      !node.departures.stateOf(root) &&
      root.gate.find("locked")?.authors.length !== 0);
  const roots = node.hasAccount ? alive.filter(isUsable) : alive.length > 0 ? alive : all;
  const [first, ...others] =
    roots.length === 1
      ? roots
      : withoutStandIns(
          node,
          roots.filter(({ row }) => row.type === type),
        );
  if (first === undefined)
    throw new LatticeError("not-found", `${words.self} has no ${type} yet: join one with an invite`);
  if (others.length === 0) return first;
  throw new LatticeError(
    "ambiguous",
    `${words.self} has ${others.length + 1} stores: pass the name or id of one to open`,
  );
}

/** A program that starts without its invite makes a store. While that is untouched, it gives way to a joined one of its name. */
function withoutStandIns(node: NodeCore, roots: readonly Entry[]): Entry[] {
  const joined = roots.filter(({ row }) => row.inviter !== undefined);
  const hasTwin = (entry: Entry): boolean =>
    joined.some((other) => ["", node.storeName(other)].includes(node.storeName(entry)));
  return roots.filter((entry) => !hasTwin(entry) || !isUntouched(node, entry));
}

/** A child arrives a moment after its parent. While other members are connected, this waits a little for it, and then for its first sync. */
export async function findChild(
  node: NodeCore,
  parent: Store,
  name: string,
  signal: AbortSignal,
): Promise<Entry> {
  const find = (): Entry | undefined => node.resolveBelow(node.entryOf(parent), name);
  const first = find()?.store;
  const isNew = first === undefined || node.holdings.isBehind(first);
  // The successor of a destroyed child may be on its way too.
  const hasArrived = (): boolean => {
    const found = find();
    return found !== undefined && !node.lifecycle.isDestroyed(found);
  };
  if (node.livePeers(parent).length > 0) await waitUntil(hasArrived, signal);
  const arriving = isNew && node.livePeers(parent).length > 0 ? find()?.store : undefined;
  if (arriving !== undefined && !node.custody.isInSync(arriving))
    await node.custody.catchUp(arriving, signal);
  await node.whenAllSwitched();
  const child = find();
  if (child !== undefined) return child;
  throw new LatticeError(
    "not-found",
    `the store has no child "${name}" here: children() lists those that it has`,
  );
}

/** Like `findChild`, but creates a missing child. It does not wait for one that another admin creates, because that is the same store. */
export async function ensureChild(
  node: NodeCore,
  parent: Store,
  { name, type, windowMs }: ChildRequest,
  signal: AbortSignal,
): Promise<Entry> {
  if (name.trim() === "" || name.includes("/"))
    throw new LatticeError("invalid-argument", "to create a child, give it a name without a slash");
  const isHere = (): boolean => {
    const found = node.resolveBelow(node.entryOf(parent), name);
    return found !== undefined && !node.lifecycle.isDestroyed(found);
  };
  // The parent may list it already, with another window than a new one would get.
  if (!isHere()) await node.adoptChildren(parent);
  // Others can only wait for it.
  if (!parent.roster.can(node.self, "admin") && node.livePeers(parent).length > 0)
    await waitUntil(isHere, signal);
  if (isHere()) return await findChild(node, parent, name, signal);
  assertMember(node, parent);
  return await node.ensureChild({ name, type, parent, windowMs });
}

export function assertType({ row }: Entry, type: string): void {
  if (row.type === type) return;
  throw new LatticeError(
    "failed-precondition",
    `the store is a ${row.type}, not a ${type}: pass its store type as the option type`,
    { details: { storeType: row.type } },
  );
}

/** A handle names a store that this device has had. */
const GONE = coded("team-closed", {}, "it was deleted or has given way to a joined one, so open it again");

export function openedStore(host: Host, text: string): Store {
  const { node, words } = host;
  const { store, row, problem, isDeleting } = resolve(host, text, GONE);
  if (store !== undefined) return store;
  if (isDeleting) throw new LatticeError("closed", "the store is being forgotten");
  const why = node.types.some(({ type }) => type === row.type) ? problem : words.unknownType(row.type);
  throw new LatticeError("failed-precondition", reason`the store is not open: ${why}`);
}

/** Also true while the copy is being deleted, when the store is still open, but has lost its root and its entry. */
export function isForgotten(node: NodeCore, id: string): boolean {
  return !node.entries().some(({ row, isDeleting }) => idText(row.id) === id && isDeleting !== true);
}

export function resolve(
  { node, words }: Host,
  text: string,
  whatToDo: Reason = "join it with an invite",
): Entry {
  try {
    return node.resolve(text);
  } catch (error) {
    if (LatticeError.from(error).code !== "not-found") throw error;
    throw new LatticeError("not-found", reason`${words.self} has no store "${text}": ${whatToDo}`, {
      cause: error,
    });
  }
}
