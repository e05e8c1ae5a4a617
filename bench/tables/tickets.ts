/** The rows that all libraries hold: eight fields, and about 300 bytes of JSON. */
import { DAY_MS } from "@lattice/model/internal/time-units";

export const STATUSES = ["open", "waiting", "solved", "closed"] as const;
export const ASSIGNEE_COUNT = 40;
export const LIST_COUNT = 50;
const BATCH_COUNT = 500;

export interface Ticket {
  readonly id: string;
  readonly title: string;
  readonly note: string;
  readonly status: (typeof STATUSES)[number];
  readonly priority: number;
  readonly assignee: string;
  readonly amount: number;
  readonly due: string;
  readonly isPaid: boolean;
}

const WORDS =
  `the a of to and in is it for on with after before when not but invoice order customer parcel refund payment
  address delivery account password login page report export search printer network update version error warning message
  missing wrong slow broken double late empty new old first last open close send check change repeat confirm cancel replace
  today yesterday morning weekend warehouse office phone email supplier contract price discount receipt number label`.split(
    /\s+/,
  );

/** Yields the same ones each time. */
export function* makeTickets(count: number): Generator<Ticket> {
  let state = 1;
  const below = (end: number): number =>
    Math.floor(((state = (state * 48_271) % 0x7fffffff) / 0x7fffffff) * end);
  // As in a language, some words are much more common than others.
  const words = (length: number): string =>
    Array.from({ length }, () => WORDS[below(1 + below(WORDS.length))]).join(" ");
  for (let at = 0; at < count; at++)
    yield {
      id:
        at.toString(36).padStart(8, "0") + Array.from({ length: 12 }, () => below(36).toString(36)).join(""),
      title: words(4 + below(6)),
      note: words(8 + below(24)),
      status: STATUSES[below(STATUSES.length)]!,
      priority: below(5),
      assignee: `person-${below(ASSIGNEE_COUNT)}`,
      amount: below(500_000) / 100,
      due: new Date(Date.UTC(2026, 0) + below(365) * DAY_MS).toISOString().slice(0, 10),
      isPaid: below(3) > 0,
    };
}

/** Each is one transaction. Call it before measuring, or its cost would make the libraries look more alike. */
export function makeBatches(count: number): Ticket[][] {
  const all = [...makeTickets(count)];
  return Array.from({ length: Math.ceil(count / BATCH_COUNT) }, (_, at) =>
    all.slice(at * BATCH_COUNT, (at + 1) * BATCH_COUNT),
  );
}

export function idsOf(rows: readonly { readonly id: string }[]): string[] {
  return rows.map(({ id }) => id);
}

export function jsonBytes(count: number): number {
  return makeTickets(count).reduce((sum, ticket) => sum + JSON.stringify(ticket).length + 1, 0);
}
