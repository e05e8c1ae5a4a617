/**
 * Serves the channels on which newcomers ask to join a store. `grantJoin` decides each request. This file finds the
 * store for it, and tells the rest of the node when a newcomer is in. A *newcomer* is the node that asks. A *root* is a
 * store without a parent, which holds the members.
 *
 * A keeper runs this too. Only a keeper sets `keeping`. Its hooks limit and pace joins, and tell the newcomer of the
 * keeper's own faults, such as lost data.
 */
import { equalBytes, type Clock } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Channel } from "@lattice/net";
import type { sync } from "@lattice/proto";
import { serveJoin, type JoinGrant } from "@lattice/sync";
import type { NodeEvents } from "../../../events.ts";
import type { Features } from "../../../feature.ts";
import type { Keeping } from "../../../keeping.ts";
import { sourceOf } from "../../../reach/address-book.ts";
import type { Reach } from "../../../reach/reach.ts";
import type { StoreCatalog } from "../../../stores/store-catalog.ts";
import type { RootClocks } from "../../../stores/clocks/root-clocks.ts";
import type { Departures } from "../members/departures.ts";
import { grantJoin } from "./grant-join.ts";
import { InviteRateLimiter } from "./invite-rate-limiter.ts";
import type { ReadmissionRequests } from "./readmission-requests.ts";

export interface AnswerPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly departures: Departures;
  readonly reach: Reach;
  readonly events: NodeEvents;
  readonly features: Features;
  readonly keeping?: Keeping | undefined;
}

/** Returns the handler for the protocol of joins. It never rejects: the newcomer is told of an error. */
export function answerJoins(
  ports: AnswerPorts,
  readmissionRequests: ReadmissionRequests,
): (channel: Channel) => Promise<void> {
  const { catalog, clock, clocks, departures, reach, events, features, keeping } = ports;
  // All channels share this. It refuses a peer that has guessed wrong too often.
  const limiter = new InviteRateLimiter(clock);

  async function answer(channel: Channel, request: sync.JoinRequest): Promise<JoinGrant> {
    const { genesisHash, addresses, nodeName, timeMs } = request;
    const { peer } = channel;
    // An unknown store is not refused here. `grantJoin` answers as for a wrong invite, which does not reveal which
    // stores this node has.
    const store = catalog.open().find((candidate) => equalBytes(candidate.genesisHash, genesisHash));
    const decide = (): Promise<JoinGrant> =>
      grantJoin(store, request, {
        peer,
        clock,
        limiter,
        // This is called only for a newcomer that is in, so the store exists.
        peers: () => reach.addressList(store!),
        // Only an admin can let a former member back in. Admins see the noted request as a warning.
        onReadmissionRequest: (root, key) => readmissionRequests.note(root, key),
        // A removed node never gets its revocation, so its log cannot tell that an admission would reach no member.
        isOut: (root) =>
          departures.stateOf(root)?.kind === "leaving" || departures.whyOut(root) !== undefined,
        isShutOutByOthers: (root) => departures.isShutOutByOthers(root),
        assertMayEnrol: (root, key) => keeping?.assertMayEnrol(root, key),
      });
    const wasPresent = store?.system.isMember(peer) === true;
    const deciding = store && keeping?.paceJoin ? keeping.paceJoin(store, decide) : decide();
    const grant = await (keeping?.explainJoin?.(request, deciding) ?? deciding);

    // With `enrol`, the newcomer is not in yet: it must sign its own admission, and send that in a second request. With
    // `passkeyBox`, the peer has only fetched the recovery phrase that its passkey decrypts, and joins nothing.
    if (grant.enrol !== undefined || grant.passkeyBox !== undefined) return grant;

    // `grantJoin` refuses every request for a store that this node lacks.
    const root = store!;
    // The answer waits for the features, so that what they write for the newcomer is there for its first sync.
    await features.emit("onAdmitted", root);
    reach.book.learn(peer, addresses, sourceOf(channel));
    // The difference between the two clocks helps to notice a wrong one.
    if (timeMs !== undefined) clocks.checkOf(root)?.note(peer, timeMs - clock.now());
    // A present member may repeat its join, or show an invite that it does not need.
    const text = `${nodeName || shortForm(peer)} has joined`;
    if (!wasPresent) events.publish({ kind: "member-joined", text, storeId: root.id, peer });
    return grant;
  }

  return (channel) => serveJoin(channel, { clock, grant: (request) => answer(channel, request) });
}
