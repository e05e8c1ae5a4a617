/**
 * The last resort of a join with a recovery phrase: no member has let this node in, but it has a copy of the store,
 * such as an imported backup (people.md §4). The phrase then admits this node in that copy. The join has begun with a
 * *link*, a token that names members to ask, and admits nobody.
 *
 * If that fails too, the user must hear the true cause. The copy may be too old, or show that they have left. The
 * phrase may be wrong. Otherwise the error from asking the members is reported.
 */
import type { Store } from "@lattice/kernel";
import {
  advice,
  coded,
  codeIn,
  equalBytes,
  LatticeError,
  reason,
  reasonOf,
  type Clock,
} from "@lattice/model";
import { isOnlyImported } from "../../../stores/store-catalog.ts";
import type { Newcomer } from "../people/enrolment.ts";
import { keysOfPhrase } from "../people/phrase/phrase.ts";
import { formerPhraseWith } from "../people/readmissions.ts";
import { recoverFromCopy } from "../people/recover-from-copy.ts";
import { boxTag, recoveryKeysWith } from "../people/recovery-keys.ts";
import { LACKS_HEADS } from "./credentials.ts";
import type { Recovering } from "./join-method.ts";
import type { Copy } from "./open-copy.ts";

export interface FailedRecovery {
  readonly copy: Copy;
  readonly recovery: Recovering;
  /** Why no member has admitted this node. */
  readonly error: unknown;
}

export async function recoverAlone(
  attempt: FailedRecovery,
  { newcomer, clock }: { readonly newcomer: Newcomer; readonly clock: Clock },
): Promise<void> {
  const { copy, recovery, error } = attempt;
  const { store } = copy;
  if (!hasHeads(store, recovery)) {
    const text = reason`no member has let this node in, and its own copy does not help: ${LACKS_HEADS}`;
    throw new LatticeError("unavailable", text, { cause: error });
  }

  const isRecovered = await recoverFromCopy(store, recovery.phrase, { ...newcomer, clock });
  if (isRecovered) return;

  if (isOfFormerMember(store, recovery)) {
    const text = reason`this node's copy of the store shows that you have left or were removed: ${advice("ask-readmission", "ask an admin to readmit you")}, and then ${advice("join-team", "join")} with the phrase and the link of a member that is online`;
    throw new LatticeError("permission-denied", coded("awaiting-admin", {}, text), { cause: error });
  }
  if (isPhraseAtFault(attempt, newcomer)) {
    const text = reason`no member has this recovery phrase in this node's copy of the store: give the one that you had when the copy was made; with a newer one, ${advice("recover-account", "recover")} from a keeper, or ${advice("join-team", "join")} with the link of a member that is online`;
    throw new LatticeError("permission-denied", coded("phrase-wrong", {}, text), { cause: error });
  }
  throw error;
}

/** Whether the copy has the latest changes of the members that the link knows. Without them, it may hide a removal. */
export function hasHeads({ history }: Store, { heads }: Recovering): boolean {
  return heads.every((id) => history.has(id));
}

/** The log knows a phrase by its `boxTag`, a hash of the phrase's public key. */
function isOfFormerMember({ system, genesisHash }: Store, { phrase }: Recovering): boolean {
  return formerPhraseWith(system, boxTag(keysOfPhrase(phrase).publicKey, genesisHash)) !== undefined;
}

/**
 * Whether to blame the phrase for a failed recovery, and not the silence of the members. That is so if nobody has
 * answered, and the copy does not know the phrase. The exception is this node's own phrase in a store that it has
 * joined: nodes add their phrase to their stores, so the copy may just be too old. An imported copy may be anybody's.
 */
function isPhraseAtFault({ copy, recovery, error }: FailedRecovery, newcomer: Newcomer): boolean {
  const { system, genesisHash } = copy.store;
  const { publicKey } = keysOfPhrase(recovery.phrase);
  const problem = codeIn(reasonOf(error))?.code;
  const isUnanswered = problem === "nobody-reachable" || problem === "link-needed";
  const isOwn = newcomer.phraseKey !== undefined && equalBytes(newcomer.phraseKey, publicKey);
  const isPresumedRight = isOwn && !isOnlyImported(copy);
  return (
    isUnanswered && !isPresumedRight && recoveryKeysWith(system, boxTag(publicKey, genesisHash)).length === 0
  );
}
