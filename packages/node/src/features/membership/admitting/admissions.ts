/**
 * The members' side of joining: it makes the tokens that users share, and answers the nodes that arrive with one
 * (weaver.md §7). Service.
 *
 * An *invite* admits a newcomer. A *link* only leads a member, or the holder of a recovery phrase, back to a store.
 * Both are for a *root*, a team's top store, which holds the members. The `findings` are warnings in a store's status:
 * that an invite was used too often, or that a former member asks an admin for a role again, a *readmission*.
 */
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
import type { Transport } from "@lattice/net";
import { JOIN_PROTOCOL, type SessionExtension, type SessionPort } from "@lattice/sync";
import { encodeStoreLink, Role } from "@lattice/systemstore";
import { revokeRetiredPhrases } from "../people/revoke-retired-phrases.ts";
import { hasDeletedAccount } from "../people/former-keys.ts";
import { answerJoins, type AnswerPorts } from "./answer-joins.ts";
import { createInvite } from "./create-invite.ts";
import type { MadeInvite, NewInvite } from "../people/invite-types.ts";
import type { People } from "../people/people.ts";
import { secondUses, type SecondUse } from "./invite-uses.ts";
import { ReadmissionRequests } from "./readmission-requests.ts";
import { contactsOf, helpersOfInvite } from "./token-contacts.ts";
import type { Inventory } from "../../../stores/inventory.ts";
import type { Membership } from "../../../stores/membership.ts";
import type { Startup } from "../../../stores/startup.ts";
import type { LastSeen } from "../../../sessions/last-seen.ts";
import type { NodeFeature } from "../../../feature.ts";

export interface AdmissionsOptions extends AnswerPorts {
  readonly transport: Transport;
  readonly random: Random;
  readonly people: Pick<People, "name">;
  readonly inventory: Inventory;
  readonly membership: Membership;
  readonly lastSeen: LastSeen;
  readonly startup: Startup;
}

export class Admissions implements NodeFeature {
  readonly #options: AdmissionsOptions;
  readonly #readmissionRequests: ReadmissionRequests;

  constructor(options: AdmissionsOptions) {
    this.#options = options;
    this.#readmissionRequests = new ReadmissionRequests(options);

    const answer = answerJoins(options, this.#readmissionRequests);
    options.transport.handle(JOIN_PROTOCOL, (channel) => {
      // A starting node may have left some roots for later. The invite to one of those would be refused as unknown. So
      // the request waits until they are open. `answer` never rejects.
      const opening = options.startup.whenRootsOpen();
      if (opening === undefined) void answer(channel);
      else void opening.then(() => answer(channel));
    });
  }

  findings(store: Store): Reason[] {
    const warnings = secondUses(store).map((use) => this.#warnOfSecondUse(store, use));
    return [...warnings, ...this.#readmissionRequests.findings(store)];
  }

  extend(session: SessionPort): SessionExtension[] {
    return session.store.parent === undefined ? [this.#readmissionRequests.extend(session)] : [];
  }

  /**
   * Whether a readmission would add a member who cannot sign in, because they have deleted their account. A thief may
   * have done that, so this is false if the person asks to come back.
   */
  cannotReturn(root: Store, member: PubKey): boolean {
    return hasDeletedAccount(root.system, member) && !this.#readmissionRequests.isAsking(root, member);
  }

  /** Writes an invite, and returns its token. */
  async invite(store: Store, invite: NewInvite): Promise<MadeInvite> {
    const { transport, reach, features, random } = this.#options;
    // Any later removal ends an invite for a group, or the removed member could return with it. Nodes revoke replaced
    // recovery phrases by themselves, and that counts as a removal. So `revokeRetiredPhrases` does it before the invite
    // exists. It is skipped if this node may not write unasked now, and in a child store, for which `createInvite`
    // throws.
    const isForGroup = (invite.uses ?? 1) > 1;
    if (isForGroup && store.parent === undefined && !store.gate.check("automatic-write"))
      await revokeRetiredPhrases(store, random);

    return await createInvite(store, invite, {
      ...this.#options,
      // This is called once the invite is in the log, and returns the addresses for its token. A newcomer may meet only
      // a keeper, so `onInvited` first gives the keepers the invite and an encryption key for it.
      contacts: async () => {
        await features.emit("onInvited", store);
        const helpers = helpersOfInvite(store, invite.role, this.#options);
        // A port that the router maps gives this node a public address for the token.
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
      // This node comes first, because a join takes the first member for the maker of the link.
      members: [{ peer: root.author, addresses: reach.own.list() }, ...contactsOf(root, this.#options)],
      heads: headsOf(root),
    });
  }

  /** The `member` has joined with an invite that was used up already. */
  #warnOfSecondUse(store: Store, { member, invite }: SecondUse): Reason {
    const { membership } = this.#options;
    // `usedBy` is the key of the invite's first user.
    const first = membership.labelOf(store, invite.usedBy as PubKey);
    const second = membership.labelOf(store, member);
    const isForGroup = (invite.uses ?? 1) > 1;
    const text = isForGroup
      ? `${second} has joined with an invite that was used up; check that it belongs here`
      : `${first} and ${second} have joined with the same invite; check that both belong here`;
    return coded("member-doubtful", { member: second }, text);
  }
}

interface Head {
  /** The id of an author's latest change of the members. Ids sort by time. */
  readonly id: Uint8Array;
  /** The highest role that its author has had, if the author has ever revoked somebody. */
  readonly removerRole: Role;
}

/**
 * The *heads* of a link: the latest change of the members by each author. A device that recovers with the link refuses
 * a copy without them, so no member can hide a removal from it. A link has room for only a few. So authors that have
 * revoked somebody come first, by their role, then the newest. `encodeStoreLink` keeps the first ones.
 */
function headsOf({ system, history, author: self }: Store): Uint8Array[] {
  const headByAuthor = new Map<string, Head>();
  for (const { id, author, op, void: voidReason } of system.ops()) {
    const hasEffect = voidReason === "";
    if (!changesMembers(op) || !hasEffect) continue;
    // This node holds back its own writes that are dated too far ahead. It may still correct their dates, which changes
    // their ids.
    if (equalBytes(author, self) && history.unsent.waitMs(idTimestamp(id)) > 0) continue;

    // An invite is a key too, but revoking it only ends the invite, and removes no member.
    const isRemoval =
      op.op.oneofKind === "revoke" && system.inviteTermOf(op.op.revoke.member as PubKey) === undefined;
    // The ops come in the order of time, so a later change replaces the author's head, but keeps the role of its
    // removal.
    const earlierRole = headByAuthor.get(bytesKey(author))?.removerRole ?? Role.UNSPECIFIED;
    const removerRole = isRemoval ? system.highestRole(author) : earlierRole;
    // `id` belongs to the storage, so the result gets a copy.
    headByAuthor.set(bytesKey(author), { id: id.slice(), removerRole });
  }

  return [...headByAuthor.values()]
    .sort((a, b) => b.removerRole - a.removerRole || compareBytes(b.id, a.id))
    .map(({ id }) => id);
}
