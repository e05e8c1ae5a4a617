/** Formats changes as sentences. */
import type { daemon } from "@lattice/proto";
import type { Paint } from "./paint.ts";
import { escapeText } from "./text.ts";
import { peerName } from "./value.ts";

export function activityLines(changes: readonly daemon.Change[], paint: Paint): string[] {
  return changes.map(({ timeMs, author, authorName, text, moreCount, cut }) => {
    const time = paint("faint", new Date(Number(timeMs)).toISOString());
    const more = moreCount > 0 ? `, and ${moreCount.toLocaleString("en")} more` : "";
    const note = cut
      ? ` ${paint("warning", "(no effect: its author's role was revoked, or does not allow it)")}`
      : "";
    return `${time}  ${peerName({ name: authorName, peer: author })} ${escapeText(text)}${more}${note}`;
  });
}
