/** Which teams of this program have edits that their node lacks, such as typing that waits for its turn. */
import { Listeners } from "@lattice/store/live";

const teamIds = new Map<object, string>();
const listeners = new Listeners();

export const heldEdits = {
  teamIds: (): string[] => [...teamIds.values()],
  watch: (onChange: () => void): (() => void) => listeners.add(onChange),
  note(team: { readonly id: string }, hasEdits: boolean): void {
    if (hasEdits === teamIds.has(team)) return;
    if (hasEdits) teamIds.set(team, team.id);
    else teamIds.delete(team);
    listeners.notify();
  },
};
