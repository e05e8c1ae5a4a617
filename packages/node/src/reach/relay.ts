/**
 * Passes frames between two members that cannot reach each other. They run an encrypted connection inside, so the relay can
 * neither read nor change it. There are no reservations: a relay reaches every member that is connected to it.
 *
 * Invariants
 *  1. Both ends are members of one store of the relay, or one has an open invite to it and the other is an admin.
 *  2. Both directions count against the quota of the member that has asked, so others can still reach a member whose quota
 *     is used up. Newcomers with the same invite share one.
 *  3. A tunnel never runs inside another one.
 */
import {
  bytesKey,
  equalBytes,
  isHash,
  isIdentityKey,
  LatticeError,
  type Clock,
  type PubKey,
} from "@lattice/model";
import type { Channel, Transport } from "@lattice/net";
import { sync } from "@lattice/proto";
import { REFUSAL_TEXTS } from "@lattice/sync";
import { conditionOf } from "../stores/invite-condition.ts";
import { Allowance } from "./allowance.ts";
import { RELAY_PERIOD_MS, TUNNELS_COUNT_MAX } from "./limits.ts";
import { accept, hangUp, readFirst, refuse } from "./requests.ts";
import { shareStore, type RootStores } from "../sessions/root-stores.ts";

/** The channel from a member to its relay. */
export const RELAY_PROTOCOL = "/lattice/relay/1";
/** The channel from the relay to the target. */
export const TUNNEL_PROTOCOL = "/lattice/tunnel/1";

export interface RelayOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly rootStores: RootStores;
  /** For each member and day. With 0, this node does not relay. */
  readonly quotaBytes: number;
}

export class Relay {
  readonly #options: RelayOptions;
  readonly #quota: Allowance;
  readonly #tunnelCounts = new Map<string, number>();

  constructor(options: RelayOptions) {
    this.#options = options;
    this.#quota = new Allowance({ clock: options.clock, max: options.quotaBytes, periodMs: RELAY_PERIOD_MS });
  }

  usage(member: PubKey): { usedBytes: number; quotaBytes: number } {
    return { usedBytes: this.#quota.spent(bytesKey(member)), quotaBytes: this.#options.quotaBytes };
  }

  /** Resolves when the tunnel has ended. Never rejects. */
  async serve(channel: Channel): Promise<void> {
    const { clock } = this.#options;
    try {
      const { first: request, rest } = await readFirst(channel, sync.RelayRequest, clock);
      const user = this.#authorize(channel, request);
      this.#count(user, 1);
      await this.#run(rest, user, request.target as PubKey).finally(() => this.#count(user, -1));
    } catch (error) {
      await refuse(channel, error, clock);
    }
  }

  /** Returns whose quota pays for the tunnel. */
  #authorize({ peer, route }: Channel, request: sync.RelayRequest): string {
    const { rootStores, quotaBytes } = this.#options;
    const isMember = shareStore(rootStores, peer, request.target);
    const isSoundTunnel = route?.kind !== "relayed" && !equalBytes(peer, request.target);
    const isAllowed = isSoundTunnel && (isMember || this.#isInvited(request));
    if (!isAllowed)
      throw new LatticeError(
        "permission-denied",
        "it relays only for members and open invites that it knows",
      );
    if (quotaBytes === 0) throw new LatticeError("permission-denied", "it does not relay");
    const user = bytesKey(isMember ? peer : request.secretHash);
    if (this.#quota.spent(user) >= quotaBytes)
      throw new LatticeError("resource-exhausted", REFUSAL_TEXTS.quota, { details: { refusal: "quota" } });
    if ((this.#tunnelCounts.get(user) ?? 0) >= TUNNELS_COUNT_MAX)
      throw new LatticeError("resource-exhausted", "too many tunnels are open");
    return user;
  }

  #isInvited({ secretHash, target }: sync.RelayRequest): boolean {
    if (!isHash(secretHash) || !isIdentityKey(target)) return false;
    return this.#options.rootStores.roots().some(({ system, roster }) => {
      const invite = system.invite(secretHash);
      // Only a ticket has a number of uses.
      return (
        invite?.uses !== undefined &&
        conditionOf(invite, this.#options.clock.now()) === "open" &&
        roster.can(target, "read")
      );
    });
  }

  async #run(near: Channel, user: string, target: PubKey): Promise<void> {
    const far = await this.#options.transport
      .open(target, TUNNEL_PROTOCOL, { isDirect: true })
      .catch((cause: unknown) => {
        throw new LatticeError("unavailable", "the member is not connected to it", { cause });
      });
    try {
      await accept(near);
      await Promise.all([this.#pass(near, far, user), this.#pass(far, near, user)]);
    } catch {
      // One side is gone, or the quota is used up. Both ends see their channel break.
      near.abort();
      far.abort();
    }
  }

  async #pass(from: Channel, to: Channel, user: string): Promise<void> {
    for await (const frame of from.frames) {
      if (!this.#quota.spend(user, frame.length))
        throw new LatticeError("resource-exhausted", "the quota is used up");
      await to.send(frame);
    }
    await hangUp(to, this.#options.clock);
  }

  #count(user: string, change: 1 | -1): void {
    this.#tunnelCounts.set(user, (this.#tunnelCounts.get(user) ?? 0) + change);
  }
}
