/** Joins a store with an invite (weaver.md §7), on the side of the invited node. */
import { durationText, equalBytes, LatticeError, toHex, type Clock, type PubKey } from "@lattice/model";
import { decodeInviteToken, type InviteToken } from "@lattice/systemstore";
import { askAdmins } from "./ask-admins.ts";
import type { Connector } from "./connector.ts";
import { FIRST_SYNC_TOLD_MS } from "./limits.ts";
import { syncWithPeer, type PeerSync } from "./peer-sync.ts";
import { sourceOf } from "./reach/address-book.ts";
import type { Reach } from "./reach/reach.ts";
import type { RootClocks } from "./root-clocks.ts";
import type { Entry, StoreCatalog } from "./store-catalog.ts";
import type { Stores } from "./stores.ts";

/** A stage of joining a store, with the number of intentions received so far. */
export interface JoinStep {
  readonly stage: "connecting" | "admitted" | "syncing" | "done";
  readonly entry?: Entry;
  readonly intentionCount: number;
}

export interface JoinOptions {
  readonly self: PubKey;
  readonly nodeName: string;
  readonly clock: Clock;
  readonly reach: Reach;
  readonly stores: Stores;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly connector: Connector;
  readonly signal: AbortSignal | undefined;
}

/** See `Node.join`. */
export async function* joinStore(tokenText: string, options: JoinOptions): AsyncIterable<JoinStep> {
  const { self, clock, reach, stores, catalog, clocks, connector, signal } = options;
  const token = assertCanRedeem(tokenText, { self, nowMs: clock.now() });
  yield { stage: "connecting", intentionCount: 0 };
  const { channel, grant } = await askAdmins(token, {
    ...options,
    dialler: reach.dialler,
    addresses: reach.own.list(),
  });
  const admin = channel.peer;
  for (const { peer, addresses } of grant.peers)
    reach.book.learn(peer as PubKey, addresses, sourceOf(channel));
  reach.book.trust(token.inviter, token.addresses);
  const begun = await stores.begin(grant.genesis, { inviter: admin });
  const { store, problem } = begun;
  if (store === undefined)
    throw new LatticeError("failed-precondition", `joined, but the store is not open: ${problem}`);
  const { inviterAheadMs } = grant;
  if (inviterAheadMs !== undefined) clocks.checkOf(store)?.note(admin, inviterAheadMs);
  yield { stage: "admitted", entry: begun, intentionCount: 1 };
  connector.retryNow(store);
  const work = syncWithPeer(store, admin, { clock, connector, signal });
  const now = () => ({
    entry: catalog.entryOf(store) ?? begun,
    intentionCount: store.log.head.wseq,
  });
  yield* firstSync(work, { clock, now });
}

/** Checks a token before anyone is asked. Throws `invite-expired`, `invite-invalid` or `failed-precondition`. */
function assertCanRedeem(tokenText: string, { self, nowMs }: { self: PubKey; nowMs: number }): InviteToken {
  const token = decodeInviteToken(tokenText);
  if (token.expiresMs <= nowMs)
    throw new LatticeError(
      "invite-expired",
      `the invite has expired, ${durationText(nowMs - token.expiresMs)} ago by this computer's clock: ask for a new one, or set the clock`,
    );
  if (equalBytes(token.inviter, self))
    throw new LatticeError(
      "failed-precondition",
      "this node created the invite itself: join from another node",
    );
  return token;
}

function nameOf(peer: PubKey): string {
  return toHex(peer).slice(0, 8);
}

/** Regularly reports the progress of the first sync. Throws `unavailable` if it fails. */
async function* firstSync(
  work: Promise<PeerSync>,
  { clock, now }: { clock: Clock; now: () => { entry: Entry; intentionCount: number } },
): AsyncIterable<JoinStep> {
  let isDone = false;
  void work.finally(() => (isDone = true)).catch(() => undefined);
  while (!isDone) {
    yield { stage: "syncing", ...now() };
    let cancel = () => {};
    const pause = new Promise<void>((resolve) => (cancel = clock.after(FIRST_SYNC_TOLD_MS, resolve)));
    await Promise.race([work, pause]).finally(cancel);
  }
  const { peer, error } = await work;
  if (error !== "")
    throw new LatticeError(
      "unavailable",
      `joined, but the first sync with ${nameOf(peer)} failed: ${error}; it continues automatically`,
    );
  yield { stage: "done", ...now() };
}
