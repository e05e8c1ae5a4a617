/** Deletes the copies of a device, unless something may exist only in them. */
import { advice, coded, LatticeError, reason } from "@lattice/model";
import { risksText, type Entry, type NodeCore } from "@lattice/node";
import type { Host } from "./host.ts";

const FORCE = advice("force", "pass { force: true }");
const ADD_DEVICE = advice("add-device", "add a device");

/** For a device that gives up its identity. Stops at the first root store that it cannot forget. */
export async function forgetAll(host: Host, force: boolean, signal: AbortSignal): Promise<void> {
  const { node, words } = host;
  if (!force && node.hasAccount) await (await node.account()).signOut(signal);
  const roots = node.entries().filter(({ row }) => row.parentHash === undefined);
  if (!force && roots.some(({ store }) => store && node.departures.stateOf(store)?.kind === "leaving"))
    throw new LatticeError(
      "failed-precondition",
      coded(
        "leaving",
        {},
        reason`no member knows yet that ${words.self} leaves: wait until its membership is "left", or ${FORCE}`,
      ),
    );
  if (!force && roots.some((root) => isOnlyReader(node, root)))
    throw new LatticeError(
      "failed-precondition",
      coded(
        "only-here",
        {},
        reason`only ${words.self} has the keys of its team, so no keeper could bring it back: ${ADD_DEVICE}, or ${FORCE}`,
      ),
    );
  const owned = roots.find((root) => isOnlyOwner(node, root));
  if (!force && owned !== undefined)
    throw new LatticeError(
      "failed-precondition",
      coded(
        "only-owner",
        { team: owned.store!.system.name() },
        reason`${words.self} is the only owner of its team, and nobody could replace it: ${ADD_DEVICE}, ${advice("hand-over", "hand the team over")}, or ${FORCE}`,
      ),
    );
  // The account goes last, because it lists the teams that are left.
  for (const root of roots.filter((each) => !node.isOfAccount(each))) {
    await forget(host, root, force);
    signal.throwIfAborted();
  }
  if (node.hasAccount) await (await node.account()).discard();
}

/** A keeper's copy is of no use without a member or a recovery phrase. */
function isOnlyReader(node: NodeCore, root: Entry): boolean {
  const { row, store } = root;
  if (row.isEncrypted !== true || store === undefined || node.lifecycle.isDestroyed(root)) return false;
  const { system } = store;
  return system.memberCount() === 1 && system.isMember(node.self) && !system.recoveryKeyOf(node.self);
}

/** An owner with a recovery phrase can return. One without other members leaves nobody behind. */
function isOnlyOwner(node: NodeCore, root: Entry): boolean {
  const { store } = root;
  if (store === undefined || node.lifecycle.isDestroyed(root) || node.departures.isOutside(store))
    return false;
  const { system, roster } = store;
  const canReturn = system.recoveryKeys().some((key) => roster.can(key, "own"));
  return roster.isLastOwner(node.self) && system.memberKeys().length > 1 && !canReturn;
}

export async function forget({ node, words }: Host, root: Entry, force: boolean): Promise<void> {
  if (root.row.parentHash !== undefined)
    throw new LatticeError("failed-precondition", "a child store comes with its root: forget the root");
  const risks = await node.forget(root, { force });
  if (risks.length === 0) return;
  const text = reason`${risksText(risks)} may exist only ${words.here}: ${whyUnconfirmed(node, root)}, or ${FORCE}`;
  throw new LatticeError("failed-precondition", coded("only-here", {}, text));
}

function whyUnconfirmed(node: NodeCore, { store }: Entry): string {
  if (store === undefined || node.familyOf(store).closed.length > 0)
    return "some stores are not open; pass their store types in the option types";
  if (node.departures.isOutside(store)) return "nobody confirms for a former member; save what you need";
  return node.livePeers(store).length === 0
    ? `a member${node.keepersOf(store).length > 0 ? " or a keeper" : ""} must be online to confirm its copy; try again then`
    : "stop all writing and await confirmed()";
}
