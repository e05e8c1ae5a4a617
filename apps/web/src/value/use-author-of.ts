import { equalBytes, toHex } from "@lattice/model/internal/bytes";
import { shortHex } from "@lattice/model/internal/short-form";
import { useMemberNames, useNodeStatus } from "../data/queries.ts";
import type { Head } from "./kv-messages.ts";

/** Longer names would push the rest of a sentence or a button away. */
const NAME_LENGTH_MAX = 32;

export interface Author {
  readonly isSelf: boolean;
  /** "You" for this device. */
  readonly name: string;
}

export function useAuthorOf(id: string): (version: Head) => Author {
  const names = useMemberNames(id);
  const self = useNodeStatus().data?.publicKey;
  return ({ author }) => {
    if (self !== undefined && equalBytes(self, author)) return { isSelf: true, name: "You" };
    const letters = Array.from(names.get(toHex(author)) || shortHex(author));
    const name = letters.slice(0, NAME_LENGTH_MAX).join("") + (letters.length > NAME_LENGTH_MAX ? "…" : "");
    return { isSelf: false, name };
  };
}
