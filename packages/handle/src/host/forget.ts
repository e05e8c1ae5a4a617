/** Deletes the copies of a device, unless something may exist only in them. */
import {
  advice,
  coded,
  idText,
  LatticeError,
  reason,
  reasonOf,
  withOutcome,
  type Reason,
} from "@lattice/model";
import { hasCircles, loadRoleChanges, risksText, type Entry, type NodeCore } from "@lattice/node";
import type { Host } from "./host.ts";

const FORCE = advice("force", "pass { force: true }");
const RETRY = advice("retry", "try again");
const ADD_DEVICE = advice("add-device", "add a device");

interface SignOutRequest {
  readonly force: boolean;
  /** The id of the team that the user means to give up. */
  readonly store?: string | undefined;
  readonly phrase?: string | undefined;
}

/**
 * For a device that gives up its identity. It pauses writes and runs every check first, so a refusal changes nothing.
 * After the last check, the device steps down where it can, and deletes its copies in any case.
 */
export async function forgetAll(host: Host, request: SignOutRequest, signal: AbortSignal): Promise<void> {
  const { node } = host;
  const { force } = request;
  const account = await node.account();
  await node.departures.whileWritesPause(async () => {
    if (!force) await assertMaySignOut(host, request, signal);

    let hasBegun = false;
    // Each team is released inside the release of the one before. So all are confirmed before the first is deleted.
    const releaseAll = async ([root, ...others]: readonly Entry[]): Promise<void> => {
      signal.throwIfAborted();
      if (root === undefined) {
        hasBegun = true;
        return force ? undefined : await account.stepDown();
      }
      // Nobody confirms a copy for a former member, so the account judges by what members have confirmed earlier.
      const isGivenUp = force || (root.store !== undefined && (await account.isGivenUp(root.store)));
      await release(host, root, { force: isGivenUp, beforeRemoval: () => releaseAll(others) });
    };
    try {
      await account.whileSigningOut(async () => {
        await releaseAll(teamsOf(node));
        // The account goes last, because it lists the teams that are left.
        await account.discard();
      });
    } catch (cause) {
      if (!hasBegun) throw cause;
      const text = reason`the sign-out has begun, and ${host.words.self} may be out of its teams; repeat it to finish: ${reasonOf(cause)}`;
      throw withOutcome(cause, "written", text);
    }
  });
}

async function assertMaySignOut(
  host: Host,
  { store: named, phrase }: SignOutRequest,
  signal: AbortSignal,
): Promise<void> {
  const { node } = host;
  const account = await node.account();
  if (node.hasAccount) {
    assertOtherKeys(host, [], named);
    await account.assertMaySignOut(signal, phrase);
  }
  for (const { store } of rootsOf(node))
    if (store !== undefined && !(await account.deliverEnding(store, signal)))
      throw endingUnheard(host, store);

  const teams = teamsOf(node);
  for (const root of teams) assertTeamOutlastsDevice(host, root);
  const isOnlyTeam = named === undefined && teams.length + node.soleKeys.forgotten().length === 1;
  if (!isOnlyTeam) assertOtherKeys(host, teams, named);
  for (const root of teams) await assertCirclesOutlastDevice(node, root, signal);
}

async function assertCirclesOutlastDevice(node: NodeCore, root: Entry, signal: AbortSignal): Promise<void> {
  if (root.store === undefined || !hasCircles(root.store) || node.lifecycle.isDestroyed(root)) return;
  const { RoleChanges } = await loadRoleChanges();
  await node.service(RoleChanges).assertCirclesOutlastDevice(root.store, signal);
}

function rootsOf(node: NodeCore): Entry[] {
  return node.entries().filter(({ row }) => row.parentHash === undefined);
}

function teamsOf(node: NodeCore): Entry[] {
  return rootsOf(node).filter((root) => !node.isOfAccount(root));
}

function endingUnheard({ node, words }: Host, root: NonNullable<Entry["store"]>): LatticeError {
  const text =
    node.departures.stateOf(root)?.kind === "leaving"
      ? reason`no member knows yet that ${words.self} leaves: wait until its membership is "left", or ${FORCE}`
      : reason`no member or keeper knows yet that "${root.system.name()}" is destroyed: ${RETRY} when one is online, or ${FORCE}`;
  return new LatticeError("failed-precondition", coded("leaving", {}, text));
}

function assertTeamOutlastsDevice({ node, words }: Host, root: Entry): void {
  if (isOnlyReader(node, root)) {
    const text = reason`only ${words.self} has the keys of its team, so no keeper could bring it back: ${ADD_DEVICE}, or ${FORCE}`;
    throw new LatticeError("failed-precondition", coded("only-here", {}, text));
  }
  if (isOnlyOwner(node, root)) {
    const team = root.store!.system.name();
    const text = reason`${words.self} is the only owner of its team, and nobody could replace it: ${ADD_DEVICE}, ${advice("hand-over", "hand the team over")}, or ${FORCE}`;
    throw new LatticeError("failed-precondition", coded("only-owner", { team }, text));
  }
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
  how: { force: boolean; beforeRemoval?: () => Promise<void> },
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
    ? reason`a member${node.keepersOf(store).length > 0 ? " or a keeper" : ""} must be online to confirm its copy; ${RETRY} then`
    : "stop all writing and await confirmed()";
}
