/** Implements `table.unread` and `table.changes`. It checks their input, and loads the rest at the first use. */
import type { Device } from "@lattice/handle";
import { retryableImport } from "@lattice/model";
import type { Live } from "@lattice/store/live";
import { isScalar } from "../reading/selection.ts";
import { invalid } from "../schema/table-schema.ts";
import type { TeamOptions } from "../team-options.ts";
import type { NewsSource } from "./news-source.ts";
import type { Changes, ChangesOptions, LiveUnread, UnreadRows } from "./news-types.ts";
import type { MarkableRows } from "./unread-set.ts";

const importChanges = retryableImport(() => import("./read-changes.ts"));
const importUnread = retryableImport(() => import("./follow-unread.ts"));
const importLeftMarks = retryableImport(() => import("./left-marks.ts"));

const NOTHING_UNREAD: UnreadRows = Object.freeze({ total: 0, count: () => 0, has: () => false });
/** Equal calls share a live value, and so they return the same object. */
const unreadByLive = new WeakMap<Live<UnreadRows>, LiveUnread>();

export function tableNews(source: NewsSource, { device, isForAccount }: TeamOptions) {
  const { schema, group } = source;
  return {
    unread(options: { readonly by?: string | undefined } = {}): LiveUnread {
      const what = `${schema.name}.unread`;
      if (options.by !== undefined && schema.queriedField(options.by).kind !== "value")
        throw invalid(`${what} cannot group by ${options.by}: name a plain field or a ref`);
      if (!isForAccount)
        throw invalid(`${what} keeps its marks in the person's account: give defineApp the option account`);

      const by = schema.storedField(options.by ?? "");
      const live = group.reads.streamed({
        key: JSON.stringify([what, by]),
        empty: NOTHING_UNREAD,
        run: async (show, signal) =>
          await (await importUnread()).followUnread({ ...source, by, device }, show, signal),
      });
      if (!unreadByLive.has(live)) unreadByLive.set(live, withMarkRead(live));
      return unreadByLive.get(live)!;
    },

    changes(options: ChangesOptions = {}): AsyncIterable<Changes> {
      return (async function* () {
        yield* (await importChanges()).readChanges(source, options);
      })();
    },
  };
}

/** Call this before a sign-out, which removes the marks that a site's pages have left. It never rejects. */
export async function saveLeftMarks(device: Device): Promise<void> {
  try {
    if ("document" in globalThis) await (await importLeftMarks()).writeLeftMarks(device);
  } catch {
    // A few rows then count as unread again, which must not stop a sign-out.
  }
}

function withMarkRead(live: Live<UnreadRows>): LiveUnread {
  const mark = async (group: readonly unknown[]): Promise<void> => {
    // A value that is ready must change before the call returns, and `await` would delay that.
    const { value, isReady, error } = live.getSnapshot();
    const rows = isReady && error === undefined ? value : await live.ready();
    (rows as MarkableRows).mark(...group);
  };
  return Object.freeze<LiveUnread>({
    ...live,
    markRead(...given) {
      // An argument that is undefined, such as a room that is not chosen yet, must not mark all rows.
      const group = given.slice(0, 1).map((each) => each ?? null);
      if (!group.every(isScalar))
        throw invalid("markRead takes a value of the field that `by` names, or no argument for all rows");
      const marked = mark(group);
      // The live value has the same error, so a caller need not wait for this.
      marked.catch(() => undefined);
      return marked;
    },
  });
}
