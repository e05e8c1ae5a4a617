import { equalBytes, LatticeError, reason, reasonOf, type Reason } from "@lattice/model";
import { knowsInvite, whyInviteAdmitsNobody, type Entry, type NodeCore } from "@lattice/node";
import type { JoinEvent, JoinRequest } from "../calls.ts";
import { JOIN_CHILD_COUNT_MAX } from "../limits.ts";
import { problemIn } from "../problem-of.ts";
import { assertType, infoOf, openedStore } from "./find-store.ts";
import type { Host } from "./host.ts";
import { fetchData } from "./team-data.ts";
import { waitUntil } from "./waits/wait-until.ts";
import { joinWithPhrase } from "./with-phrase.ts";

/** Joins unless the device is a member already. The last step has the store. */
export async function* joinOnce(
  host: Host,
  { invite, type, name, phrase }: JoinRequest,
  { signal, isForAccount = false }: { signal: AbortSignal; isForAccount?: boolean },
): AsyncIterable<JoinEvent> {
  const { node } = host;
  const known = node.storeOfInvite(invite);
  const isJoining = (await membershipOf(host, invite, signal)) !== "member";
  let warnings: readonly Reason[] = [];
  try {
    if (isJoining) {
      const choices = { signal, name, phrase, sparesInvite: true };
      const steps = isForAccount
        ? (await node.account()).joinTeam(invite, choices)
        : joinWithPhrase(node, invite, choices);
      for await (const step of steps)
        if (step.stage === "done") warnings = step.warnings ?? [];
        else yield { stage: step.stage, writeCount: step.intentionCount };
    }
  } catch (error) {
    throw withRemoval(node, known, LatticeError.from(error));
  } finally {
    // A wrong type explains every other error.
    const entry = node.storeOfInvite(invite);
    if (entry !== undefined) assertType(entry, type);
  }
  const store = infoOf(node, node.storeOfInvite(invite)!);
  const opened = openedStore(host, store.id);
  // The caller may list the children next.
  if (isJoining && opened.system.children().length <= JOIN_CHILD_COUNT_MAX) await node.adoptChildren(opened);
  if (isForAccount && !isJoining) await (await node.account()).relist(opened);
  const unused = whyInviteAdmitsNobody(opened, invite);
  const oldName = opened.system.revocationsOf(node.self) && opened.system.deviceName(node.self);
  // A device that already has a name keeps it, because the new one may be that of the next person who uses it.
  if (!unused && !oldName && name !== undefined && name !== node.name) await node.setName(name);
  const isOtherBack = isJoining && oldName !== undefined && oldName !== name;
  const why = unused || (isOtherBack ? `the invite has brought the former member "${oldName}" back` : "");
  if (phrase !== undefined && !isJoining)
    warnings = ["this device is a member already, so the recovery phrase was not used"];
  const warning = why && `${why}; to join as somebody else, sign out first`;
  const problems = warnings.filter((said) => said !== unused).map((said) => problemIn(said));
  const advice = problems.map(({ text }) => text);
  const writeCount = opened.history.local.summary().count;
  await fetchData(host, store.id, { isNewMember: isJoining, signal });
  yield {
    stage: "done",
    writeCount,
    store: { ...store, warning, isInviteUnused: unused !== undefined, advice, problems },
  };
}

export async function findInvited(
  host: Host,
  invite: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { node } = host;
  if ((await membershipOf(host, invite, signal)) === "none") return undefined;
  const { id } = infoOf(node, node.storeOfInvite(invite)!);
  if (node.hasAccount) await (await node.account()).relist(openedStore(host, id));
  return id;
}

/**
 * Somebody with a new invite may have been removed, which a device learns only from a member. Its membership is
 * `unproven` until it has synced that invite.
 */
export async function membershipOf(
  host: Pick<Host, "node" | "isOffline">,
  invite: string,
  signal: AbortSignal,
): Promise<"member" | "unproven" | "none"> {
  const { node } = host;
  const copy = node.storeOfInvite(invite)?.store;
  const isNewInvite = copy !== undefined && whyInviteAdmitsNobody(copy, invite) !== undefined;
  // The members may have moved. A device that is offline must not wait for them.
  if (copy !== undefined && node.livePeers(copy).length === 0) void node.findByLink(invite);
  if (isNewInvite && host.isOffline?.() !== true) {
    const isInSync = (): boolean => node.custody.isInSync(copy) && knowsInvite(copy, invite);
    await waitUntil(() => !copy.isOpen || isInSync() || node.departures.isConfirmedOutside(copy), signal);
  }

  const known = node.storeOfInvite(invite);
  if (known === undefined || !isMember(node, known)) return "none";
  return isNewInvite && copy.isOpen && !knowsInvite(copy, invite) ? "unproven" : "member";
}

/** An earlier attempt may have been interrupted, and a device that was removed can be invited again. */
function isMember(node: NodeCore, { store, row }: Entry): boolean {
  if (store === undefined) return true;
  const isStranded =
    row.isReturning === true && store.system.memberCount() + node.keepersOf(store).length === 1;
  const isListed = store.system.members().some(({ key }) => equalBytes(key, node.self));
  // The keys of an invite were only in memory.
  if (store.gate.find("locked")?.authors.length === 0) return false;
  return isListed && !isStranded && !row.removal && !row.leaving && !node.departures.isOutside(store);
}

/** A device that joins with the same invite at each start must learn why that no longer works. */
export function withRemoval(node: NodeCore, known: Entry | undefined, error: LatticeError): LatticeError {
  const state = known?.store?.isOpen === true ? node.departures.stateOf(known.store) : undefined;
  if (state === undefined) return error;
  return new LatticeError(error.code, reason`${state.text}; it cannot join again: ${reasonOf(error)}`, {
    cause: error,
  });
}
