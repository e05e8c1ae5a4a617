/** The rows that all libraries hold, and the list that they show: the open issues with the highest rank. */

export const STATUSES = ["todo", "doing", "done"] as const;
export const LIST_COUNT = 50;

export interface Issue {
  readonly id: string;
  readonly title: string;
  readonly status: (typeof STATUSES)[number];
  readonly priority: number;
  readonly assignee: string;
  readonly rank: number;
}

export function makeIssues(count: number): Issue[] {
  return Array.from({ length: count }, (_, at) => ({
    id: `issue-${at}`,
    title: `Issue ${at}: the list does not show what it should`,
    status: STATUSES[at % STATUSES.length]!,
    priority: at % 5,
    assignee: `person-${at % 20}`,
    // The ranks differ, and are not in the order of the ids.
    rank: (at * 7_919) % 1_000_003,
  }));
}

export function listedIds(count: number): string[] {
  return makeIssues(count)
    .filter(({ status }) => status === "todo")
    .toSorted((a, b) => b.rank - a.rank)
    .slice(0, LIST_COUNT)
    .map(({ id }) => id);
}
