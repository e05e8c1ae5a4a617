/** How an app shows unread rows, and how its bot asks for changes. */
import type { Changes, Fields, Table } from "@lattice/app";
import type { ShownNews } from "./edge.ts";

/** Each row has a text of its own, and so is a group of its own. */
export async function withUnread<Own extends Fields>(
  rows: Table<Own>,
  use: (shown: ShownNews) => Promise<void>,
): Promise<void> {
  const live = rows.unread({ by: "text" as never });
  const unsubscribe = live.subscribe(() => undefined);
  try {
    const { has, total } = await live.ready();
    const all = (await rows.list()) as unknown as { id: string; text: string }[];
    await use({
      ids: all.map(({ id }) => id),
      unreadIds: all.filter(has).map(({ id }) => id),
      total,
      markRead: (id) =>
        id === undefined ? live.markRead() : live.markRead(all.find((row) => row.id === id)!.text as never),
    });
  } finally {
    unsubscribe();
  }
}

export async function changesOf<Own extends Fields>(
  rows: Table<Own>,
  since: string | undefined,
): Promise<Changes<Own>[]> {
  const pages: Changes<Own>[] = [];
  for await (const page of rows.changes({ since })) pages.push(page);
  return pages;
}
