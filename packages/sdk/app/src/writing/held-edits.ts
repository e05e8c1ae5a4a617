/**
 * Tracks which open teams of this program have edits that their node lacks, such as typing that is written with a
 * delay.
 *
 * The node cannot know of such edits, so its status of the account would call those teams saved. Each open team reports
 * here, and the account watches the list to correct its status. Teams and the account know nothing of each other, so
 * the list is global.
 */
import { Listeners } from "@lattice/store/live";

/** The key is the handle of the root store, because a program can open one team several times. */
const teamIdByHandle = new Map<object, string>();
const listeners = new Listeners();

export const heldEdits = {
  teamIds: (): string[] => [...teamIdByHandle.values()],

  /** Returns a function that stops watching. */
  watch: (onChange: () => void): (() => void) => listeners.add(onChange),

  note(handle: { readonly id: string }, hasEdits: boolean): void {
    const hadEdits = teamIdByHandle.has(handle);
    if (hasEdits === hadEdits) return;

    if (hasEdits) teamIdByHandle.set(handle, handle.id);
    else teamIdByHandle.delete(handle);
    listeners.notify();
  },
};
