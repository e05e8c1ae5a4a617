/**
 * Answers the channels that peers open for a sync session. It reads the hello, which names a store, and then
 * decides.
 *
 * A member or keeper of that store gets a session, which `Connector` runs. Another peer may have sent an *appeal*:
 * proof that this node has missed its admission. It then gets a one-way session (`AppealSessions`). A former member
 * may also ask for a *handover* of its last writes, which a feature answers. All others are refused.
 */
import { equalBytes, type Clock, type Hash, type PubKey } from "@lattice/model";
import type { Store } from "@lattice/kernel";
import type { Channel } from "@lattice/net";
import type { sync } from "@lattice/proto";
import { acceptSession } from "@lattice/sync";
import type { Features } from "../feature.ts";
import { AppealSessions, type AppealOptions, type Greeted } from "./appeal-sessions.ts";
import type { PeeringsOptions } from "./peerings.ts";

export interface AcceptPolicy
  extends Pick<PeeringsOptions, "stores" | "peersOf">, Pick<AppealOptions, "keeping"> {
  /** See `AcceptOptions.whyRemoved`. */
  readonly whyRemoved?: (store: Store, peer: PubKey, appeal: sync.Batch | undefined) => string | undefined;
  /** Returns a promise if the peer's session should wait for a store that is opening, or whose files are being switched. */
  readonly whenOpen?: (genesisHash: Hash, peer: PubKey) => Promise<void> | undefined;
}

interface AcceptorOptions extends AcceptPolicy {
  readonly clock: Clock;
  readonly features: Features;
}

export class Acceptor {
  readonly #options: AcceptorOptions;
  readonly #appeals: AppealSessions;
  /** The channels whose hello has not come yet. They belong to no session, so `close` must abort them. */
  readonly #silent = new Set<Channel>();
  #isClosed = false;

  constructor(options: AcceptorOptions) {
    this.#options = options;
    this.#appeals = new AppealSessions(options);
  }

  /** Calls `start` if the peer is a member of the store that its hello names. */
  accept(channel: Channel, start: (store: Store, greeted: Greeted) => void): Promise<void> {
    const { clock, stores, whenOpen, whyRemoved } = this.#options;
    this.#silent.add(channel);
    if (this.#isClosed) channel.abort();
    const storeOf = (hello: sync.Hello): Store | undefined =>
      stores().find(({ genesisHash }) => equalBytes(genesisHash, hello.genesisHash));
    return acceptSession(channel, {
      clock,
      whenReady: (hello) => whenOpen?.(hello.genesisHash as Hash, channel.peer),
      whyRemoved: (hello) => {
        const store = storeOf(hello);
        return store && whyRemoved?.(store, channel.peer, hello.appeal);
      },
      admit: (hello, rest) => {
        this.#silent.delete(channel);
        const store = storeOf(hello);
        if (store === undefined || this.#isClosed) return false;
        const greeted = { channel, hello, ...rest };
        if (hello.handover === true) return this.#beginHandover(store, greeted);
        if (!this.#isPeer(store, channel.peer)) return this.#appeals.begin(store, greeted);
        start(store, greeted);
        return true;
      },
    }).finally(() => this.#silent.delete(channel));
  }

  /** Ends the one-way sessions of peers that are members again. */
  evaluate(): void {
    void this.#appeals.end((store, peer) => this.#isPeer(store, peer));
  }

  drop(store: Store): Promise<void> {
    return this.#appeals.end((each) => each === store);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    for (const channel of this.#silent) channel.abort();
    return this.#appeals.end(() => true);
  }

  #beginHandover(root: Store, { channel, frames }: Greeted): boolean {
    if (root.parent !== undefined || !root.system.isFormerMember(channel.peer)) return false;
    void this.#options.features.emit("onHandover", root, channel, frames);
    return true;
  }

  #isPeer(store: Store, peer: PubKey): boolean {
    return this.#options.peersOf(store).some((each) => equalBytes(each, peer));
  }
}
