/** Serves the channels of newcomers, and tells the node of those that it has admitted. */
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
import { grantJoin } from "./grant-join.ts";
import { InviteRateLimiter } from "./invite-rate-limiter.ts";
import type { Returners } from "./returners.ts";

export interface AnswerPorts {
  readonly clock: Clock;
  readonly catalog: StoreCatalog;
  readonly clocks: RootClocks;
  readonly reach: Reach;
  readonly events: NodeEvents;
  readonly features: Features;
  readonly keeping?: Keeping | undefined;
}

export function answerJoins(ports: AnswerPorts, returners: Returners): (channel: Channel) => Promise<void> {
  const { catalog, clock, clocks, reach, events, features, keeping } = ports;
  const limiter = new InviteRateLimiter(clock);

  async function answer(channel: Channel, request: sync.JoinRequest): Promise<JoinGrant> {
    const { genesisHash, addresses, nodeName, timeMs } = request;
    const { peer } = channel;
    const store = catalog.open().find((candidate) => equalBytes(candidate.genesisHash, genesisHash));
    const decide = (): Promise<JoinGrant> =>
      grantJoin(store, request, {
        peer,
        clock,
        limiter,
        peers: () => reach.addressList(store!),
        onAsksBack: (root, key) => returners.note(root, key),
        assertMayEnrol: (root, key) => keeping?.assertMayEnrol(root, key),
      });
    const granting = (store && keeping?.paceJoin?.(store, decide)) ?? decide();
    const grant = await (keeping?.explainJoin?.(request, granting) ?? granting);
    if ((grant.enrol ?? grant.passkeyBox) !== undefined) return grant;
    await features.emit("onAdmitted", store!, { peer, level: request.level });
    reach.book.learn(peer, addresses, sourceOf(channel));
    if (timeMs !== undefined) clocks.checkOf(store!)?.note(peer, timeMs - clock.now());
    const text = `${nodeName || shortForm(peer)} has joined`;
    events.publish({ kind: "member-joined", text, storeId: store!.id, peer });
    return grant;
  }

  return (channel) => serveJoin(channel, { clock, grant: (request) => answer(channel, request) });
}
