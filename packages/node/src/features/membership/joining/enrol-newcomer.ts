/**
 * The member's side of an *enrolment* (people.md §3, §4). A node that wants to join, the *newcomer*, signs its own
 * admission. It signs with the key of its invite, a *ticket*, or with the *recovery key* that its phrase opens. The
 * signed writes are called *intentions*. That takes two requests:
 *
 * 1. The first has no enrolment. The member answers with an *offer*: the person, the role, and where in the log the
 *    enrolment goes.
 * 2. The second has the signed intentions. The member checks them, and takes them into its log.
 */
import { ID_BYTES, type IntentionId, type PubKey } from "@lattice/model";
import type { sync, weaver } from "@lattice/proto";
import { LINK_HEADS_MAX } from "@lattice/systemstore";
import { assertMayDateChain, chainEndOf, ingestChain } from "../people/key-chain.ts";
import type { JoinAttempt } from "./join-attempt.ts";
import { refusal } from "./refusals.ts";
import { isValidEnrolment } from "./valid-enrolment.ts";

const NOTHING = new Uint8Array(0);

/**
 * Resolves with the offer, or with undefined once the enrolment is on disk. `key` is the invite or the recovery key,
 * and `consent` is its signed agreement to belong to its person.
 */
export async function enrolNewcomer(
  attempt: JoinAttempt,
  key: PubKey,
  consent: weaver.Consent,
): Promise<sync.Enrol | undefined> {
  const { store, request, clock, peer, assertMayEnrol } = attempt;
  // The offer dates the enrolment by this node's clock, and nobody can correct that date later. So this refuses if that
  // clock is far ahead.
  assertMayDateChain(store);
  const intentions = request.enrolment?.intentions;
  if (intentions === undefined) return offerOf(attempt, key, consent);

  if (!isValidEnrolment(store, intentions, { key, person: consent.person, peer, nowMs: clock.now() }))
    throw refusal("enrolment");
  // Only a *keeper*, a server that stores a team's encrypted writes, has this check of its quota and rate limits. The
  // check also counts the enrolment against those limits, so it comes after the check of validity.
  assertMayEnrol?.(store, key);
  await ingestChain(store, intentions);
  return undefined;
}

function offerOf({ store, request, clock }: JoinAttempt, key: PubKey, consent: weaver.Consent): sync.Enrol {
  const { system, history } = store;
  const isTicket = system.isTicket(key);
  // The newcomer refuses an offer with `lacksHeads`, because this copy may then lack a removal.
  const lacksHeads = headsIn(request).some((id) => !history.has(id));

  return {
    person: consent.person,
    consent: consent.signature,
    role: system.roleNow(key),
    end: chainEndOf(store, key, clock.now()),
    // The caller fills these two in for a recovery: the encrypted secret of the recovery key, and the earlier removals
    // of the newcomer that its admission undoes.
    sealed: NOTHING,
    after: NOTHING,
    ...(isTicket && { isTicket }),
    ...(lacksHeads && { lacksHeads }),
  };
}

/**
 * The *heads* are the latest admissions and removals that the maker of the newcomer's link knew. The request has their
 * ids in one string of bytes. It is untrusted, so a partial id, and any beyond the limit of a link, are ignored.
 */
function headsIn({ heads = NOTHING }: sync.JoinRequest): IntentionId[] {
  const length = Math.min(Math.floor(heads.length / ID_BYTES), LINK_HEADS_MAX);
  return Array.from({ length }, (_, at) => heads.slice(at * ID_BYTES, (at + 1) * ID_BYTES) as IntentionId);
}
