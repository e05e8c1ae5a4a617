/**
 * Finds out who can let the holder of a new invite in.
 *
 * A token names its inviter, the keepers and some other members. Each of them admits the newcomer, but only after the invite has
 * reached its log. Nobody can connect to a page, and a team has a keeper so that its devices need not be online. So both need
 * such an *admitter*.
 */
import type { Store } from "@lattice/kernel";
import { advice, equalBytes, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { InviteWithdrawal, type MadeInvite, type NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { WithReasons } from "@lattice/rpc";
import { keeperLacks } from "../keepers/holders.ts";
import { INVITE_WAIT_MS, INVITE_WAIT_MS_MAX } from "../limits.ts";
import type { Caller } from "../operations/operation.ts";

const REACH_NAMES = { machine: "machine", private: "network", public: "internet" } as const;

interface Invite {
  readonly store: Store;
  readonly made: MadeInvite;
}

/** Refuses before an invite is written that `deliverInvite` would have to withdraw. */
export async function assertOnline(node: NodeCore, store: Store, caller: Caller): Promise<void> {
  if (!needsAdmitter(node, store, caller)) return;
  if (caller.isOffline?.() !== true) await node.whenOnline(store, caller.signal);
  if (node.livePeers(store).length === 0) await refuseWithoutAdmitter(node, store);
}

/** Withdraws the invite if it is of no use to the caller. */
export async function deliverInvite(
  node: NodeCore,
  invite: Invite,
  caller: Caller,
): Promise<WithReasons<daemon.InviteReply>> {
  const { store, made } = invite;
  const holders = await passOn(node, invite, caller).catch(async (error: unknown) => {
    // Nobody has the secret, so an invite that cannot be withdrawn only stays in the list until it expires.
    await Promise.allSettled([
      node.service(InviteWithdrawal).run(store, made.secretHash, { isUnshared: true }),
    ]);
    throw error;
  });
  const keepers = await node.keepers();
  const obstacleOf = (keeper: PubKey): Reason[] => {
    const text = "cannot let the newcomer in, because it has not confirmed the invite";
    const outdated = keepers.outdated(store, keeper);
    if (outdated.length > 0 || has(holders, keeper)) return outdated;
    const obstacle = keepers.obstacle(store, keeper);
    if (obstacle !== undefined) return [reason`no keeper can let the newcomer in, because ${obstacle}`];
    return [keeperLacks(node.labelOf(store, keeper), text)];
  };
  const obstacles = node.keepersOf(store).map(obstacleOf);
  const throughKeeper = obstacles.some(({ length }) => length === 0);
  return {
    token: made.token,
    expiresMs: BigInt(made.expiresMs),
    invite: made.secretHash,
    local: made.isLocal,
    ...(made.scope && { reach: REACH_NAMES[made.scope] }),
    ...(throughKeeper && { throughKeeper }),
    forPages: made.isForPages,
    warnings: throughKeeper ? [] : obstacles.flat(),
  };
}

/** Returns the admitters that have confirmed the invite. It waits for a keeper that is connected, and for others only if it must. */
async function passOn(node: NodeCore, { store, made }: Invite, caller: Caller): Promise<PubKey[]> {
  const { signal, pageCanDial } = caller;
  const isNeeded = needsAdmitter(node, store, caller);
  if (
    pageCanDial &&
    ![...node.addresses(), ...made.helpers.flatMap((each) => each.addresses)].some(pageCanDial)
  )
    throw new LatticeError(
      "failed-precondition",
      reason`no member has a lasting address for pages: ${advice("admit-pages", "set the option browsers on a node")}`,
    );
  const admitters = made.helpers
    .filter(({ addresses }) => addresses.some(pageCanDial ?? Boolean))
    .map(({ peer }) => peer);
  if (isNeeded && admitters.length === 0) await refuseWithoutAdmitter(node, store);
  const waitFor = async (wanted: readonly PubKey[], timeoutMs: number): Promise<PubKey[]> => {
    const among = (holders: readonly PubKey[]): PubKey[] => holders.filter((each) => has(wanted, each));
    return among(await node.holdings.wait(store, (all) => among(all).length > 0, { timeoutMs, signal }));
  };
  const keepers = admitters.filter((each) => node.isKeeper(store, each) && has(node.livePeers(store), each));
  const first = keepers.length > 0 ? await waitFor(keepers, INVITE_WAIT_MS) : [];
  if (first.length > 0 || !isNeeded) return first;
  const holders = await waitFor(admitters, INVITE_WAIT_MS_MAX);
  if (holders.length === 0) await refuseWithoutAdmitter(node, store);
  return holders;
}

function needsAdmitter(node: NodeCore, store: Store, caller: Caller): boolean {
  return caller.needsAdmitter === true && (caller.isPage === true || node.keepersOf(store).length > 0);
}

async function refuseWithoutAdmitter(node: NodeCore, store: Store): Promise<never> {
  // The keeper may have answered during the wait, and refused this node as removed.
  node.departures.assertInside(store);
  const retry = advice("retry", "try again");
  if (node.keepersOf(store).length === 0) {
    const text = reason`a page invites through a node, and reaches none: ${retry} when one is online`;
    throw new LatticeError("unavailable", text);
  }
  const keepers = await node.keepers();
  const text = reason`an invite needs the team's keeper, which is unreachable: ${retry} when it is online`;
  throw keepers.notSynced(store, text);
}

function has(keys: readonly PubKey[], key: PubKey): boolean {
  return keys.some((each) => equalBytes(each, key));
}
