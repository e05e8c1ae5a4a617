/** The members' side of joining: makes invites and links, and answers newcomers (weaver.md §7). Service. */
import {
  bytesKey,
  coded,
  compareBytes,
  equalBytes,
  idTimestamp,
  type PubKey,
  type Random,
  type Reason,
} from "@lattice/model";
import type { Store } from "@lattice/kernel";
import { changesMembers } from "@lattice/kernel/internal";
import { isForBrowsers, parseBrowserEndpoint, scopeOf, SCOPES, type Transport } from "@lattice/net";
import { JOIN_PROTOCOL } from "@lattice/sync";
import { encodeStoreLink } from "@lattice/systemstore";
import { bindRetiredPhrases } from "../people/bind-phrases.ts";
import { answerJoins, type AnswerPorts } from "./answer-joins.ts";
import { createInvite } from "./create-invite.ts";
import type { MadeInvite, NewInvite } from "../people/invite-types.ts";
import { secondUses } from "./invites.ts";
import { Returners } from "./returners.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Startup } from "../../../stores/startup.ts";
import type { Named } from "../../../reach/dialler.ts";
import {
  INVITE_ADDRESSES_MAX,
  INVITE_BROWSER_ADDRESSES_MAX,
  INVITE_RELAYS_MAX,
} from "../../../reach/limits.ts";
import type { LastSeen } from "../../../sessions/last-seen.ts";
import type { NodeFeature } from "../../../feature.ts";

export interface AdmissionsOptions extends AnswerPorts {
  readonly transport: Transport;
  readonly random: Random;
  readonly membership: Membership;
  readonly lastSeen: LastSeen;
  readonly startup: Startup;
}

export class Admissions implements NodeFeature {
  readonly #options: AdmissionsOptions;
  readonly #returners: Returners;

  constructor(options: AdmissionsOptions) {
    this.#options = options;
    this.#returners = new Returners(options.clock);
    const answer = answerJoins(options, this.#returners);
    options.transport.handle(
      JOIN_PROTOCOL,
      (channel) => void (options.startup.whenRootsOpen()?.then(() => answer(channel)) ?? answer(channel)),
    );
  }

  findings(store: Store): Reason[] {
    const doubts = secondUses(store).map(({ member, invite }) => {
      const names = [invite.usedBy as PubKey, member].map((key) =>
        this.#options.membership.labelOf(store, key),
      );
      const text =
        (invite.uses ?? 1) > 1
          ? `${names[1]!} has joined with an invite that was used up; check that it belongs here`
          : `${names.join(" and ")} have joined with the same invite; check that both belong here`;
      return coded("member-doubtful", { member: names[1]! }, text);
    });
    return [...doubts, ...this.#returners.findings(store)];
  }

  async invite(store: Store, invite: NewInvite): Promise<MadeInvite> {
    const { transport, reach, features, random } = this.#options;
    // A binding is a removal, so a later one would end an invite for a group.
    if ((invite.uses ?? 1) > 1 && store.parent === undefined && !store.gate.check("automatic-write"))
      await bindRetiredPhrases(store, random);
    return await createInvite(store, invite, {
      ...this.#options,
      contacts: async ({ membersAdmit }) => {
        await features.emit("onInvited", store);
        const helpers = this.#contacts(store)
          // Nobody can dial a page, and it would take the place of a node.
          .filter(({ peer }) => !reach.book.isPage(peer))
          .map((contact) => ({
            ...contact,
            admits: contact.isKeeper === true || store.roster.canGrant(contact.peer, invite.role),
          }))
          .filter(
            ({ admits, peer }, at) =>
              admits || at < INVITE_RELAYS_MAX || (membersAdmit && store.roster.can(peer, "write")),
          );
        await transport.traversal?.mapPort();
        return { addresses: reach.own.list(), helpers };
      },
    });
  }

  /** Returns the link to a store's root. */
  link(store: Store): string {
    const { catalog, reach } = this.#options;
    const root = catalog.openRootOf(store);
    const { intention, signature } = root.history.genesis;
    return encodeStoreLink({
      genesis: { body: intention.body, signature },
      members: [{ peer: root.author, addresses: reach.own.list() }, ...this.#contacts(root)],
      heads: headsOf(root),
    });
  }

  /** The keepers, the members that are easiest to reach, then those that were seen last. */
  #contacts(store: Store): Named[] {
    const {
      membership,
      reach: { book },
      lastSeen,
    } = this.#options;
    const nearness = (address: string): number => SCOPES.indexOf(scopeOf(address));
    return membership
      .peersOf(store)
      .map((peer) => ({
        peer,
        isKeeper: membership.isKeeper(store, peer),
        isPublic: book.contact(peer).proven.some((address) => scopeOf(address) === "public"),
        seenMs: lastSeen.heardMs(peer),
      }))
      .sort(
        (a, b) =>
          Number(b.isKeeper) - Number(a.isKeeper) ||
          Number(b.isPublic) - Number(a.isPublic) ||
          b.seenMs - a.seenMs,
      )
      .map(({ peer, isKeeper }) => {
        const all = [...book.candidates(peer), ...book.addresses(peer)].sort(
          (a, b) => nearness(a) - nearness(b),
        );
        const best = [...new Set([...book.contact(peer).proven.slice(0, 1), ...all])];
        const forNodes = best.filter((address) => !isForBrowsers(address)).slice(0, INVITE_ADDRESSES_MAX);
        return {
          peer,
          ...(isKeeper && { isKeeper }),
          addresses: [...forNodes, ...best.filter(isLasting).slice(0, INVITE_BROWSER_ADDRESSES_MAX)],
        };
      });
  }
}

/** The latest change of the members by each author: first by those with the highest role that have removed somebody, then the newest. */
function headsOf({ system, history, author: self }: Store): Uint8Array[] {
  const latest = new Map<string, { id: Uint8Array; weight: number }>();
  for (const { id, author, op, void: reason } of system.ops()) {
    // A write from a clock that is ahead may still get another id.
    if (
      !changesMembers(op) ||
      reason !== "" ||
      (equalBytes(author, self) && history.unsent.waitMs(idTimestamp(id)) > 0)
    )
      continue;
    const removes =
      op.op.oneofKind === "revoke" && system.inviteTermOf(op.op.revoke.member as PubKey) === undefined;
    const weight = removes ? system.highestRole(author) : (latest.get(bytesKey(author))?.weight ?? 0);
    latest.set(bytesKey(author), { id: id.slice(), weight });
  }
  return [...latest.values()]
    .sort((a, b) => b.weight - a.weight || compareBytes(b.id, a.id))
    .map(({ id }) => id);
}

/** An address for pages that does not expire, and is short. */
function isLasting(address: string): boolean {
  const carrier = parseBrowserEndpoint(address)?.carrier;
  return carrier === "webrtc" || carrier === "websocket";
}
