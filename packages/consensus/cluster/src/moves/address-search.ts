/** Looks for the other members at the listed addresses, and decides which of them this member dials there. */
import type { MemberId } from "@lattice/raft";
import type { MemberRow } from "../machine/member-rows.ts";
import type { MemberList, Redirect } from "../member/membership/member-list.ts";
import { shareAddress, shareUrl } from "../member/membership/peer-url.ts";
import type { AddressProbe, Answer } from "./address-probe.ts";
import type { Move } from "./move.ts";
import { isTrusted } from "./trusted-answer.ts";

export interface AddressSearchOptions {
  readonly self: MemberId;
  readonly members: MemberList;
  readonly listed: readonly string[];
  readonly probe: AddressProbe;
  /** The members that this one is connected to. */
  readonly connected: () => readonly MemberId[];
}

export class AddressSearch {
  readonly #options: AddressSearchOptions;
  #elsewhere: readonly Redirect[] = [];
  #failures: readonly string[] = [];
  #removedAt: string | undefined;

  constructor(options: AddressSearchOptions) {
    this.#options = options;
  }

  /** The members that answered at a listed address, and at none of their recorded ones. */
  get elsewhere(): readonly Redirect[] {
    const { members } = this.#options;
    return this.#elsewhere.filter(({ id, from }) => members.urlsOf(id).join() === from.join());
  }

  /** Why listed addresses failed in the last round. */
  get failures(): readonly string[] {
    return this.#failures;
  }

  /** A listed address whose member has newer rows, which lack this member. It may belong to a copy of the cluster. */
  get removedAt(): string | undefined {
    return this.#removedAt;
  }

  /** `move` is this member's own. The cluster can record it at any time, even during the round. */
  async round(move: Move | undefined): Promise<void> {
    const isMoving = move !== undefined;
    const { self, members, listed, probe } = this.#options;
    const probed = await probe.ask([...new Set([...listed, ...this.#recordedWithTls(move)])]);
    this.#failures = probed.failures;
    const { recorded } = members;
    const newer = probed.answers.filter(
      ({ asOf, member }) => asOf > members.asOf && recorded.some(({ id }) => id === member),
    );
    this.#removedAt = newer.find(({ rows }) => rows.every(({ id }) => id !== self))?.url;
    const answers = probed.answers.filter((answer) => isTrusted(answer, { self, recorded, isMoving }));
    for (const answer of answers) members.learn(answer);
    const others = members.recorded.filter(({ id }) => id !== self);
    const [mayRedirect, found] = await Promise.all([
      isMoving && this.#hasLeftRecordedAddress(),
      Promise.all(others.map((row) => this.#findElsewhere(row, answers))),
    ]);
    this.#elsewhere = found.filter((each) => each !== undefined);
    // A member that is recorded first keeps its redirects, because the others still need its vote.
    const isRecorded = move === undefined || (await shareAddress(members.urlsOf(self), move.to));
    const isKept = ({ id, to }: Redirect): boolean => isRecorded && members.redirectOf(id) === to;
    members.redirect(this.#elsewhere.filter((each) => mayRedirect || isKept(each)));
  }

  /**
   * If this member has only turned on TLS, the others may have done the same, so it needs no list to find them. That
   * happens after a restore, which records `http` for an address without a scheme.
   */
  #recordedWithTls(move: Move | undefined): string[] {
    if (move === undefined || !shareUrl(withTls(move.from), move.to)) return [];
    const { self, members } = this.#options;
    return withTls(members.recorded.filter(({ id }) => id !== self).flatMap(({ peerUrls }) => peerUrls));
  }

  /** The recorded address may lead to this process after all, or the original may be back. */
  async #hasLeftRecordedAddress(): Promise<boolean> {
    const { self, members, probe } = this.#options;
    return (await probe.find(self, members.urlsOf(self))) === undefined;
  }

  async #findElsewhere(
    { id, peerUrls }: MemberRow,
    answers: readonly Answer[],
  ): Promise<Redirect | undefined> {
    const { connected, members, probe } = this.#options;
    const to = answers.find(({ member }) => member === id)?.url ?? members.redirectOf(id);
    if (to === undefined || shareUrl(peerUrls, [to])) return undefined;
    if ((await probe.find(id, peerUrls)) !== undefined) return undefined;
    // A busy member can miss the probe's timeout and still keep its connection.
    if (connected().includes(id) && members.redirectOf(id) === undefined) return undefined;
    return { id, from: peerUrls, to };
  }
}

function withTls(urls: readonly string[]): string[] {
  return urls.map((url) => url.replace(/^http:/, "https:"));
}
