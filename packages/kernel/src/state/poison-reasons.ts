/**
 * Why an op of a store type has no effect. The texts are part of the state and covered by its digest, so they
 * must never change: see `VoidReason`.
 */
export const PoisonReason = {
  undecodable: "undecodable",
  secondGenesis: "a second genesis",
  schemaAboveAgreed: "schema above the agreed one",
  refused: "refused",
  cut: "cut",
  locked: "locked",
} as const;

/** Includes the message of the store type's `Refusal`. */
export function refusedBecause(words: string): string {
  return `${PoisonReason.refused}: ${words}`;
}

const DESCRIPTIONS = new Map<string, string>([
  [PoisonReason.undecodable, "it cannot be decoded"],
  [PoisonReason.cut, "its author's role was revoked"],
  [PoisonReason.locked, "this node lacks its key"],
  [PoisonReason.secondGenesis, "a store has only one genesis"],
  [PoisonReason.schemaAboveAgreed, "it needs a newer schema than the store had agreed on"],
]);

/** Returns a text for people; `reason` is the stored one. */
export function describePoison(reason: string): string {
  return DESCRIPTIONS.get(reason) ?? reason;
}
