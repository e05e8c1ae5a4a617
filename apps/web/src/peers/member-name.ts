import { shortHex } from "@lattice/model/internal/short-form";
import { shownText } from "../text/shown-text.ts";

interface Named {
  readonly peer: Uint8Array;
  readonly name: string;
}

/** Returns the name, or the first digits of the key. */
export function memberName({ peer, name }: Named): string {
  return name === "" ? shortHex(peer) : shownText(name);
}

export function memberNames(members: readonly Named[]): string {
  return members.map(memberName).join(", ");
}
