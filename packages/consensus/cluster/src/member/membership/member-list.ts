/** The members of the cluster as this member has applied them, and the peer addresses that follow from them. */
import type { etcdserverpb } from "@lattice/etcd-proto";
import { isMember, maxIndex, type LogIndex, type MemberId } from "@lattice/raft";
import type { PeerAddress, PeerNetwork } from "@lattice/raft-net";
import type { EtcdMachine } from "../../machine/etcd-machine.ts";
import { isListener, type MemberRow } from "../../machine/member-rows.ts";
import type { KnownMembers } from "../start/member-file.ts";
import { parsePeerUrl } from "./peer-url.ts";

export interface MemberListOptions {
  readonly self: MemberId;
  readonly machine: Pick<EtcdMachine, "applied" | "members" | "membership">;
  /** The members that the data directory names. */
  readonly known: KnownMembers;
  readonly network: Pick<PeerNetwork, "setPeers">;
  /** Until it returns true, this member neither dials nor accepts the others. Call `changed` then. */
  readonly mayConnect: () => boolean;
}

/** An address at which a member is dialed, for as long as its row has the URLs `from`. */
export interface Redirect {
  readonly id: MemberId;
  readonly from: readonly string[];
  readonly to: string;
}

export class MemberList {
  readonly #options: MemberListOptions;
  /** Members from `cluster.json` or from another member's answer. They count for as long as the applied state is older. */
  #known: KnownMembers;
  #isLearner = false;
  #redirects: readonly Redirect[] = [];

  constructor(options: MemberListOptions) {
    this.#options = options;
    this.#known = options.known;
    this.changed();
  }

  /** Without members that are about to be added. */
  get rows(): MemberRow[] {
    const { membership, members } = this.#options.machine;
    return members.filter(({ id }) => isMember(membership, id));
  }

  get others(): MemberRow[] {
    return this.rows.filter(({ id }) => id !== this.#options.self);
  }

  /** The newest committed rows that this member knows, whether it has applied them or not. */
  get recorded(): MemberRow[] {
    const { applied, members } = this.#options.machine;
    const known = this.#known;
    // The later row of a member is the newer one.
    const rows = applied.index < known.asOf || members.length === 0 ? [...members, ...known.rows] : members;
    return [...new Map(rows.map((row) => [row.id, row])).values()];
  }

  /** The log index up to which `recorded` is current. */
  get asOf(): LogIndex {
    return maxIndex(this.#options.machine.applied.index, this.#known.asOf);
  }

  /** Whether this member was added as a learner and has not been promoted. */
  get isLearner(): boolean {
    return this.#isLearner;
  }

  toEtcd(): etcdserverpb.Member[] {
    const { membership } = this.#options.machine;
    return this.rows.map((row) => ({
      id: BigInt(row.id),
      name: row.name,
      peerURLs: [...row.peerUrls],
      clientURLs: [...row.clientUrls],
      isLearner: isListener(membership, row),
    }));
  }

  /** To be called when members were applied. */
  changed(): void {
    const { machine, self } = this.#options;
    const { applied, membership, members } = machine;
    const known = this.#known;
    // A learner that catches up has not applied its own addition yet.
    this.#isLearner =
      applied.index < known.asOf && !isMember(membership, self)
        ? known.rows.some((row) => row.id === self && row.isLearner)
        : members.some((row) => row.id === self && isListener(membership, row));
    this.#setPeers();
  }

  /** Connects to members that another member reported, and accepts them. The applied state does not change. */
  learn(known: KnownMembers): void {
    if (known.asOf <= this.asOf) return;
    this.#known = known;
    this.#setPeers();
  }

  /** Replaces all earlier redirects. */
  redirect(redirects: readonly Redirect[]): void {
    this.#redirects = redirects;
    this.#setPeers();
  }

  /** The redirects that are in effect. */
  get redirects(): Redirect[] {
    return this.#redirects.filter(({ id, from }) => this.urlsOf(id).join() === from.join());
  }

  redirectOf(member: MemberId): string | undefined {
    return this.redirects.find(({ id }) => id === member)?.to;
  }

  /** The recorded peer URLs of a member. */
  urlsOf(member: MemberId): readonly string[] {
    return this.recorded.find(({ id }) => id === member)?.peerUrls ?? [];
  }

  /** The URLs at which this member dials another. */
  dialedUrlsOf(member: MemberId): readonly string[] {
    const redirect = this.redirectOf(member);
    return redirect === undefined ? this.urlsOf(member) : [redirect];
  }

  #setPeers(): void {
    const { self, network, mayConnect } = this.#options;
    if (!mayConnect()) return;
    const peers = new Map<MemberId, PeerAddress[]>();
    for (const { id } of this.recorded) if (id !== self) peers.set(id, addressesOf(this.dialedUrlsOf(id)));
    // A new member that has yet to catch up knows from `known` that it was added. Peers may have applied less than that.
    network.setPeers(peers, this.asOf);
  }
}

function addressesOf(peerUrls: readonly string[]): PeerAddress[] {
  return peerUrls.map(parsePeerUrl).filter((address) => address !== undefined);
}
