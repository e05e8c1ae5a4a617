/** Deletes the copies of a device, unless something may exist only in them. */
import { advice, coded, idText, LatticeError, reason, type Reason } from "@lattice/model";
import { risksText, type Entry, type NodeCore } from "@lattice/node";
import type { Host } from "./host.ts";

const FORCE = advice("force", "pass { force: true }");
const ADD_DEVICE = advice("add-device", "add a device");

/** For a device that gives up its identity. It checks all root stores before it deletes one. */
export async function forgetAll(
  host: Host,
  {
    force,
    store: named,
    phrase,
  }: { force: boolean; store?: string | undefined; phrase?: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  const { node, words } = host;
  if (!force && node.hasAccount) {
    // The account judges the copies that are here, and then leaves their teams. A refusal must come before that.
    assertOtherKeys(host, [], named);
    await (await node.account()).signOut(signal, phrase);
  }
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
  const teams = roots.filter((each) => !node.isOfAccount(each));
  if (!force) {
    const isOnlyTeam = named === undefined && roots.length + node.soleKeys.forgotten().length === 1;
    if (!isOnlyTeam) assertOtherKeys(host, roots, named);
    // The first one is checked as it goes.
    for (const root of teams.slice(1)) await release(host, root, { force, isDryRun: true });
    signal.throwIfAborted();
  }
  for (const root of teams) {
    await release(host, root, { force });
    signal.throwIfAborted();
  }
  if (node.hasAccount) await (await node.account()).discard();
}

/** The user knows that they give up the team that the call names, but may not think of the others. */
function assertOtherKeys({ node, words }: Host, roots: readonly Entry[], named: string | undefined): void {
  const forgotten = node.soleKeys.forgotten().filter((id) => id !== named);
  const held = roots.filter((root) => idText(root.row.id) !== named && node.soleKeys.isOnlyKey(root));
  if (held.length + forgotten.length === 0) return;
  const names = [...held.map((root) => node.storeName(root)), ...forgotten];
  const team = names.join(", ");
  const remedy =
    held.length === 0
      ? reason`${advice("make-link", "ask a member for a link")} and join again`
      : reason`${ADD_DEVICE}, ${advice("create-phrase", "set a recovery phrase")}, ${advice("leave-team", "leave the team", names[0])}`;
  const text = reason`${words.self} has your only key to ${names.map((name) => `"${name}"`).join(", ")}: ${remedy}, or ${FORCE}`;
  throw new LatticeError("failed-precondition", coded("only-key", { team }, text));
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

export async function forget(host: Host, root: Entry, force: boolean): Promise<void> {
  if (root.row.parentHash !== undefined)
    throw new LatticeError("failed-precondition", "a child store comes with its root: forget the root");
  const isOnlyKey = host.node.soleKeys.isOnlyKey(root);
  await release(host, root, { force });
  if (isOnlyKey) await host.node.soleKeys.noteForgotten(root);
}

async function release(
  { node, words }: Host,
  root: Entry,
  how: { force: boolean; isDryRun?: boolean },
): Promise<void> {
  const risks = await node.forget(root, how);
  if (risks.length === 0) return;
  const text = reason`${risksText(risks)} may exist only ${words.here}: ${whyUnconfirmed(node, root)}, or ${FORCE}`;
  throw new LatticeError("failed-precondition", coded("only-here", {}, text));
}

function whyUnconfirmed(node: NodeCore, { store }: Entry): Reason {
  if (store === undefined || node.familyOf(store).closed.length > 0)
    return "some stores are not open; pass their store types in the option types";
  if (node.departures.isOutside(store)) return "nobody confirms for a former member; save what you need";
  return node.livePeers(store).length === 0
    ? reason`a member${node.keepersOf(store).length > 0 ? " or a keeper" : ""} must be online to confirm its copy; ${advice("retry", "try again")} then`
    : "stop all writing and await confirmed()";
}
