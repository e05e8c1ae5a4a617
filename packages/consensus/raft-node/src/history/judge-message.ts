/** Finds messages of a leader that Raft's guarantees rule out. They prove that some member has lost durable data. */
import { equalBytes } from "@lattice/model";
import type { Append, EntryId, Message, Raft } from "@lattice/raft";

/**
 * - `rolled-back`: this member lacks entries that it has acknowledged.
 * - `forked`: the sender has committed other entries than this member.
 */
export type HistoryFault = "rolled-back" | "forked";

type Core = Pick<Raft, "log" | "commit">;

export function judgeMessage(raft: Core, message: Message): HistoryFault | undefined {
  switch (message.type) {
    case "heartbeat":
      // The leader names only committed entries that this member has acknowledged.
      return message.commit > raft.log.lastIndex ? "rolled-back" : undefined;
    case "append":
      return hasConflict(raft, message) ? "forked" : undefined;
    case "snapshot":
      return conflicts(raft, message.snapshot) ? "forked" : undefined;
    default:
      return undefined;
  }
}

/** Only committed entries count, because a deposed leader may have any others. */
function hasConflict(raft: Core, { prevIndex, prevTerm, entries, commit }: Append): boolean {
  if (prevIndex <= commit && conflicts(raft, { index: prevIndex, term: prevTerm })) return true;
  for (const entry of entries) {
    if (entry.index > Math.min(commit, raft.commit)) break;
    // Members that have forgotten their terms use them again, so equal ids prove nothing.
    const own = raft.log.at(entry.index);
    if (own !== undefined && (own.term !== entry.term || !equalBytes(own.data, entry.data))) return true;
  }
  return false;
}

function conflicts({ log, commit }: Core, { index, term }: EntryId): boolean {
  return index <= commit ? (log.termAt(index) ?? term) !== term : term < log.termAt(commit)!;
}
