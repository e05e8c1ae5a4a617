/**
 * The listeners that get the id of a team as soon as its node has accepted a write from this program.
 *
 * An account's status says whether each team is saved, but the node updates it only a moment after a write. Open teams
 * and the account know nothing of each other, so the teams call these listeners, and the account adds one to correct
 * its status.
 */
export const afterWrites = new Set<(teamId: string) => void>();
