/** Gives a team's first queries the rows that the app has saved when it last ran, unless those may be too old. */
import { LATE_PREVIEW_MS } from "../limits.ts";
import type { RowSlice, SavedSlice } from "../reading/row-slice.ts";
import { keyOf, savedSlice, type SavedPreview } from "./saved-preview.ts";

export class SavedRows {
  readonly #preview: SavedPreview;
  /** Each list continues from the preview only once, because the changes since then grow. */
  readonly #continuedLists = new Set<string>();
  /** When the stores were open, by `performance.now()`. */
  #openedMs: number | undefined;

  /** `opened` settles when the team's stores are open, or cannot be. */
  constructor(preview: SavedPreview, opened: Promise<unknown>) {
    this.#preview = preview;
    const noteOpened = (): void => void (this.#openedMs = performance.now());
    opened.then(noteOpened, noteOpened);
  }

  /** Returns the rows with which a new query starts. `position` is that of the tables' follower. */
  forQuery(slice: RowSlice, position: string): SavedSlice | undefined {
    // An equal position shows that the follower has seen no change. But it follows only tables with a slice, so another
    // table can lose a row unnoticed. The saved rows therefore count only for a short time once the node runs.
    const runningMs = this.#openedMs === undefined ? 0 : performance.now() - this.#openedMs;
    const isUsable = (this.#preview.position ?? "") === position && runningMs < LATE_PREVIEW_MS;
    return isUsable ? savedSlice(this.#preview, slice) : undefined;
  }

  /** Returns the rows from which a `list` continues. Nobody sees them before that, so their age does not matter. */
  forList(slice: RowSlice): SavedSlice | undefined {
    const saved = savedSlice(this.#preview, slice);
    if (saved?.position === undefined || this.#continuedLists.has(keyOf(slice))) return undefined;
    this.#continuedLists.add(keyOf(slice));
    return saved;
  }
}
