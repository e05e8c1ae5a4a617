import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";

/** Such as "ann deleted customers/1003". */
export function writeSentence({ author, authorName, text, kind }: daemon.IntentionInfo): string {
  const engineText = kind === "merge" ? "merged the writes of several members" : "updated internal records";
  return `${authorName || shortHex(author)} ${text || engineText}`;
}
