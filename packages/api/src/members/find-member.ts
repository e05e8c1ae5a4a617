import { advice, didYouMean, LatticeError, reason, toHex, type PubKey } from "@lattice/model";
import type { Member } from "@lattice/systemstore";

const KEY_DIGITS_MIN = 4;

/** Members choose their own names, so a name must not take precedence over the key of another member. */
export function findMember(word: string, members: readonly Member[], purpose: string): Member {
  const isKeyOf = (key: PubKey): boolean =>
    word.length >= KEY_DIGITS_MIN && toHex(key).startsWith(word.toLowerCase());
  const found = members.filter(({ name, key }) => (name !== "" && name === word) || isKeyOf(key));
  if (found.length === 1) return found[0]!;
  if (found.length > 1) {
    const keys = found.map(({ key }) => toHex(key).slice(0, 16)).join(", ");
    throw new LatticeError("ambiguous", `several members match "${word}"; use one of their keys: ${keys}`);
  }
  const hint =
    didYouMean(word, members.map(memberLabel)) ||
    reason`; ${advice("list-members", "see the list of members")}`;
  throw new LatticeError("not-found", reason`cannot ${purpose} "${word}": no such member${hint}`);
}

export function memberLabel({ name, key }: Pick<Member, "name" | "key">): string {
  return name || toHex(key).slice(0, 8);
}
