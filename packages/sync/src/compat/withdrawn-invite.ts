/**
 * For the join protocol as release 0.2 has fixed it. The refusal of a withdrawn invite shares its code with others and has
 * no further field, so only its text identifies it. Newcomers of that release compare the text, so it must not change.
 */
export const INVITE_WITHDRAWN = "the invite was withdrawn: ask for a new one";

export function isInviteWithdrawn(refusal: string): boolean {
  return refusal === INVITE_WITHDRAWN;
}
