/**
 * Lets a new device into a team, on the member or keeper that it has asked (people.md §3, §4). The caller has checked
 * the device's invite, or has found the *recovery key* that its recovery phrase should open.
 *
 * This node need not be an admin, so it does not write the admission. The new device, the *newcomer*, signs that
 * itself, with the key of the invite or the recovery key. Those signed writes are its *enrolment*. It has no copy of
 * the log yet, so it needs two requests:
 *
 * 1. It asks without an enrolment. This node answers with an *offer*: all that the newcomer needs to know to sign.
 * 2. It asks again with the enrolment. This node checks that, and adds it to its log.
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
 * Resolves with the offer, or with undefined once the enrolment is on disk. `signingKey` is the invite's key or the
 * recovery key. Its signed `consent` names the *person*, the group of one user's keys, that it belongs to.
 */
export async function enrolNewcomer(
  attempt: JoinAttempt,
  signingKey: PubKey,
  consent: weaver.Consent,
): Promise<sync.Enrol | undefined> {
  const { store, request, clock, peer, assertMayEnrol } = attempt;
  // The offer dates the enrolment by this node's clock, and nobody can correct that date later. So this refuses if that
  // clock is far ahead.
  assertMayDateChain(store);
  const writes = request.enrolment?.intentions;
  if (writes === undefined) return offerOf(attempt, signingKey, consent);

  const expected = { key: signingKey, person: consent.person, peer, nowMs: clock.now() };
  if (!isValidEnrolment(store, writes, expected)) throw refusal("enrolment");
  // Only a keeper has this check, for its quota and rate limits. It also charges the enrolment to those limits, so it
  // comes after the check of validity.
  assertMayEnrol?.(store, signingKey);
  await ingestChain(store, writes);
  return undefined;
}

function offerOf({ store, request, clock }: JoinAttempt, key: PubKey, consent: weaver.Consent): sync.Enrol {
  const { system, history } = store;
  // The protocol calls the key of an invite a *ticket*.
  const isTicket = system.isTicket(key);
  // A copy that is behind may lack a removal. The offer says so, and the newcomer then refuses it.
  const lacksHeads = requiredChangesIn(request).some((id) => !history.has(id));

  return {
    person: consent.person,
    consent: consent.signature,
    role: system.roleNow(key),
    // The enrolment must follow the last write of the signing key.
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
 * The ids of the latest admissions and removals that a recovering device knows from its token, and expects this copy to
 * have. The request has them in one string of bytes, `heads`. That is untrusted, so a partial id, and any beyond the
 * limit of a token, are ignored.
 */
function requiredChangesIn({ heads = NOTHING }: sync.JoinRequest): IntentionId[] {
  const length = Math.min(Math.floor(heads.length / ID_BYTES), LINK_HEADS_MAX);
  return Array.from({ length }, (_, at) => heads.slice(at * ID_BYTES, (at + 1) * ID_BYTES) as IntentionId);
}
