/**
 * For the relay protocol as release 0.2 has fixed it. A relay refuses with the same code at each of its limits, and the
 * refusal has no further field, so only its text identifies a quota that is used up.
 */
export const QUOTA_SPENT = "the quota for today is used up";

export function isQuotaSpent(refusal: string): boolean {
  return refusal === QUOTA_SPENT;
}
