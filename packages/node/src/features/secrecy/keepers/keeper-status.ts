/** Asks the keepers what they hold of a root and all stores below it. */
import type { Store } from "@lattice/kernel";
import { equalBytes, nextAbort, withTimeout } from "@lattice/model";
import { OUTDATED, peerDigest, type SyncSession } from "@lattice/sync";
import { KEEPER_WAIT_MS, SYNC_ATTEMPTS_MAX } from "../../../limits.ts";
import type { Custody } from "../../copies/custody/custody.ts";
import type { CopyStatus } from "../../copies/custody/copy-status.ts";
import type { NamedKeeper } from "../../../stores/keeper-list.ts";
import type { Quotas } from "./quotas.ts";
import type { SessionPorts } from "../../../sessions/session-ports.ts";

export interface KeeperStatus extends NamedKeeper {
  readonly isOnline: boolean;
  /** It answers, but syncs again only after its update. */
  readonly isOutdated: boolean;
  /** Undefined while it is offline. It covers all teams of the customer. */
  readonly quota:
    | { readonly usedBytes: number; readonly quotaBytes: number; readonly isFull: boolean }
    | undefined;
  readonly copyStatus: CopyStatus;
  /** The writes on this node that it has not confirmed. */
  readonly lackedWriteCount: number;
  /** The files in this node's states that it is not known to hold. */
  readonly lackedFileCount: number;
}

export interface KeeperStatusPorts extends SessionPorts {
  readonly custody: Custody;
}

/** A session in which frames of the keeper have arrived since this node has asked. */
interface Contact {
  readonly session: SyncSession;
  /** This can still become true after the wait for the answer. */
  hasAnswered: boolean;
}

export async function keeperStatuses(
  root: Store,
  keepers: readonly NamedKeeper[],
  { clock, catalog, connector, custody, quotas }: KeeperStatusPorts & { readonly quotas: Quotas },
): Promise<KeeperStatus[]> {
  const limit = { clock, timeoutMs: KEEPER_WAIT_MS };
  const reach = async ({ identity }: NamedKeeper): Promise<Contact | undefined> => {
    const connect = (store: Store, signal: AbortSignal): Promise<SyncSession | undefined> => {
      connector.retrySoon(store);
      return connector.attempt(store, identity, signal);
    };
    const contact = await withTimeout(limit, (over) => ask(() => connect(root, over), over));
    if (contact !== undefined)
      await Promise.all(
        catalog.below(root).map((child) => withTimeout(limit, (over) => connect(child, over))),
      );
    return contact;
  };
  const contacts = await Promise.all(keepers.map(reach));
  await custody.refresh(root);
  const { copyStatuses, parts } = await custody.report(root);
  return keepers.flatMap((keeper, at) => {
    const copyStatus = copyStatuses.find(({ key }) => equalBytes(key, keeper.identity));
    if (copyStatus === undefined) return [];
    const { isFull, unheldCount: lackedWriteCount, lackedFileCount } = copyStatus;
    const latest = quotas
      .of(
        parts.map(({ store }) => store),
        keeper.identity,
      )
      .at(-1);
    const quota = latest && { usedBytes: latest.usedBytes, quotaBytes: latest.quotaBytes, isFull };
    const contact = contacts[at];
    const { identity, addresses } = keeper;
    return {
      identity,
      addresses,
      isOnline: contact !== undefined && isOnline(contact, copyStatus),
      isOutdated: connector.refusalCode(root, identity) === OUTDATED,
      quota,
      copyStatus,
      lackedWriteCount,
      lackedFileCount,
    };
  });
}

/** A session outlasts a crash of its peer by some seconds, so this asks the keeper to say something now. */
async function ask(
  connect: () => Promise<SyncSession | undefined>,
  signal: AbortSignal,
): Promise<Contact | undefined> {
  for (let attempt = 1; attempt <= SYNC_ATTEMPTS_MAX && !signal.aborted; attempt++) {
    const session = await connect();
    if (session === undefined || signal.aborted) break;
    const { lastHeardMs } = session;
    const contact = { session, hasAnswered: false };
    const answer = peerDigest(session).then(() => (contact.hasAnswered = true));
    // The request fails only if the session ends, and `end` says why.
    await Promise.race([answer.catch(() => undefined), nextAbort(signal)]);
    const isHeard = contact.hasAnswered || session.lastHeardMs !== lastHeardMs;
    if (session.end === undefined ? isHeard : session.end.kind === "refused") return contact;
  }
  return undefined;
}

function isOnline({ session, hasAnswered }: Contact, copyStatus: CopyStatus): boolean {
  // A keeper that refuses the root has answered too.
  if (session.end?.kind === "refused") return true;
  // The answer can wait behind a long transfer. Without one, the frames may be the last ones before a crash.
  const isTransferring =
    copyStatus.verdict === "behind" || copyStatus.verdict === "unknown" || copyStatus.isAhead;
  // The session may have ended during the refresh.
  return copyStatus.isOnline && (hasAnswered || isTransferring);
}
