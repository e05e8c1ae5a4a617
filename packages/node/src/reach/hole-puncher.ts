/**
 * Connects two members that are both behind routers, which drop packets from unknown senders.
 *
 * A router does let in replies. So A learns its outside address from a member with a public address, the *observer*, and
 * sends it to B over the relay. B sends a few packets to that address. They never arrive, but B's router now takes A's
 * packets for replies: that is the *hole*. B answers with the outside address of the hole, and A dials it.
 *
 * This fails if a router uses another outside port for each destination (symmetric NAT).
 */
import { bytesKey, LatticeError, withTimeout, type Clock, type PubKey } from "@lattice/model";
import { HOUR_MS } from "@lattice/model/internal/time-units";
import {
  isForBrowsers,
  parseEndpoint,
  scopeOf,
  type Channel,
  type PeerAddress,
  type Transport,
  type Traversal,
} from "@lattice/net";
import { sync } from "@lattice/proto";
import type { AddressBook } from "./address-book.ts";
import { Allowance } from "./allowance.ts";
import type { Dialler } from "./dialler.ts";
import type { Directory } from "./directory.ts";
import { HOLES_PER_HOUR_MAX, OBSERVERS_COUNT_MAX, PUNCH_DIAL_MS, PUNCH_HOP_COUNTS } from "./limits.ts";
import { accept, ask, hangUp, readFirst, refuse } from "./requests.ts";

export const PUNCH_PROTOCOL = "/lattice/punch/1";

export interface HolePuncherOptions {
  readonly transport: Transport;
  readonly traversal: Traversal;
  readonly clock: Clock;
  readonly book: AddressBook;
  readonly directory: Directory;
  readonly dialler: Dialler;
}

export class HolePuncher {
  readonly #options: HolePuncherOptions;
  readonly #holes: Allowance;
  /** Observers are asked one at a time, because a node accepts only a few connections from each peer. */
  #observing: Promise<unknown> = Promise.resolve();

  constructor(options: HolePuncherOptions) {
    this.#options = options;
    this.#holes = new Allowance({ clock: options.clock, max: HOLES_PER_HOUR_MAX, periodMs: HOUR_MS });
  }

  /** Opens a direct channel. Rejects with the reason for people. */
  async open(peer: PubKey, protocol: string, signal: AbortSignal): Promise<Channel> {
    const { transport, clock } = this.#options;
    const address = await this.#observe((traversal, observer) => traversal.outsideAddress(observer), signal);
    for (const hopCount of PUNCH_HOP_COUNTS) {
      const addresses = [await this.#askForHole(peer, { address, hopCount }, signal)];
      const dial = (over: AbortSignal): Promise<Channel> =>
        transport.open(peer, protocol, { addresses, nameScope: "public", isDirect: true, signal: over });
      // The next hop count may work. If none does, the error below says so.
      const channel = await withTimeout({ clock, timeoutMs: PUNCH_DIAL_MS, signal }, dial).catch(
        () => undefined,
      );
      if (channel !== undefined) return channel;
    }
    throw new LatticeError(
      "unavailable",
      "the routers let no direct packet through; one of them may use symmetric NAT",
    );
  }

  /** Answers a member. Never rejects. */
  async serve(channel: Channel): Promise<void> {
    const { clock } = this.#options;
    try {
      const { address: from, hopCount } = (await readFirst(channel, sync.PunchRequest, clock)).first;
      assertPublic(from);
      this.#spend(channel.peer);
      const hole = await this.#observe((traversal, observer) =>
        channel.closed ? Promise.resolve("") : traversal.openHole({ observer, from, hopCount }),
      );
      await accept(channel, hole);
      await hangUp(channel, clock);
    } catch (error) {
      await refuse(channel, error, clock);
    }
  }

  async #askForHole(peer: PubKey, request: sync.PunchRequest, signal: AbortSignal): Promise<string> {
    const { dialler, clock } = this.#options;
    this.#spend(peer);
    const channel = await dialler.open(peer, PUNCH_PROTOCOL, { signal });
    const { answer } = await ask(channel, sync.PunchRequest.toBinary(request), { clock, signal });
    channel.abort();
    assertPublic(answer);
    return answer;
  }

  #spend(peer: PubKey): void {
    if (!this.#holes.spend(bytesKey(peer)))
      throw new LatticeError("resource-exhausted", "too many holes were requested");
  }

  #observe(
    work: (traversal: Traversal, observer: PeerAddress) => Promise<string>,
    signal?: AbortSignal,
  ): Promise<string> {
    const result = this.#observing.then(async () => {
      const observers = this.#observers();
      for (const observer of observers) {
        signal?.throwIfAborted();
        const address = await work(this.#options.traversal, observer).catch((error: unknown) => {
          if (LatticeError.from(error).code === "failed-precondition") throw error;
        });
        if (address !== undefined) return address;
      }
      throw new LatticeError(
        "unavailable",
        observers.length === 0
          ? "no connected member has a public UDP address"
          : "UDP seems to be blocked on one side",
      );
    });
    // The caller gets the error. The next observation only waits for this one to end.
    this.#observing = result.catch(() => undefined);
    return result;
  }

  /** Connected members with a public address for QUIC over IPv4, first those that have answered a dial. */
  #observers(): PeerAddress[] {
    const { book, directory } = this.#options;
    const isUsable = (address: string): boolean => isPublicQuic(address) && !address.startsWith("/ip6/");
    const isDialled = (peer: PubKey, address: string): boolean => book.contact(peer).proven.includes(address);
    return directory
      .neighbours()
      .flatMap(({ peer, route }) =>
        route?.kind === "direct" && route.scope === "public"
          ? { peer, rank: Number(isDialled(peer, route.address)) }
          : [],
      )
      .sort((a, b) => b.rank - a.rank)
      .flatMap(({ peer }) =>
        book
          .candidates(peer)
          .filter(isUsable)
          .slice(0, 1)
          .map((address) => ({ peer, address })),
      )
      .slice(0, OBSERVERS_COUNT_MAX);
  }
}

function assertPublic(address: string): void {
  if (!isPublicQuic(address))
    throw new LatticeError("invalid-argument", "a hole needs public UDP addresses on both sides");
}

/** The addresses of other transports count too. */
function isPublicQuic(address: string): boolean {
  return (
    scopeOf(address) === "public" && parseEndpoint(address)?.carrier !== "tcp" && !isForBrowsers(address)
  );
}
