/**
 * Why an op of a store type has no effect. The texts are part of the state and covered by its digest, so they
 * must never change: see `VoidReason`.
 */
export const PoisonReason = {
  undecodable: "undecodable",
  secondGenesis: "a second genesis",
  schemaAboveAgreed: "schema above the agreed one",
  outdated: "outdated schema",
  refused: "refused",
  cut: "cut",
  locked: "locked",
} as const;

/** Includes the message of the store type's `Refusal`. */
export function refusedBecause(words: string): string {
  return `${PoisonReason.refused}: ${words}`;
}

/** Returns a text for people; `reason` is the stored one. */
export function describePoison(reason: string): string {
  switch (reason) {
    case PoisonReason.undecodable:
      return "it cannot be decoded";
    case PoisonReason.cut:
      return "its author's role was revoked, or does not allow it";
    case PoisonReason.locked:
      return "this node lacks its key";
    case PoisonReason.secondGenesis:
      return "a store has only one genesis";
    case PoisonReason.schemaAboveAgreed:
      return "it needs a newer schema than the store had agreed on";
    case PoisonReason.outdated:
      return "it uses an older version of the type than its author had seen";
    default:
      return reason;
  }
}
