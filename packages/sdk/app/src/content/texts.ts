/**
 * The rich texts of one open team. A rich text is a Yjs document in a field of a row, and its edits do not go through
 * the writer of rows.
 *
 * Row objects get the value of such a field from the method `at`. This class also tracks the documents that the app has
 * opened, so that the team can save their edits when it flushes or closes.
 */
import type { rowsV1 } from "@lattice/rows/client";
import type { TextPlace } from "@lattice/rows/text";
import type { OpenTextOptions, TrackedText } from "./open-text.ts";
import type { RichText } from "./rich-text.ts";

export interface TextsOptions extends Pick<OpenTextOptions, "client" | "onError"> {
  /** Returns this device's person. It is asked at each opening, because the person's name can change. */
  readonly me: () => OpenTextOptions["me"];
  /** Resolves when the node has the rows that the app has inserted. */
  readonly whenWritten: () => Promise<void>;
  /** Is called when a text gets its first unsaved edit. The returned function is called when it has none again. */
  readonly onUnsaved: (place: TextPlace) => () => void;
}

export class Texts {
  readonly #options: TextsOptions;
  /** The values that `at` has returned. They are small, and stay for as long as the team is open. */
  readonly #valueByPlace = new Map<string, RichText>();
  readonly #open = new Set<TrackedText>();

  constructor(options: TextsOptions) {
    this.#options = options;
  }

  /** One request for each open text whose edits may not be on disk, for a page that is about to close. */
  get unsavedEdits(): rowsV1.PushTextRequest[] {
    return this.#unsaved().map(({ unsaved }) => unsaved());
  }

  /** Returns the same object for a field each time, so that an app does not reopen its editor when the row changes. */
  at(place: TextPlace): RichText {
    const key = JSON.stringify([place.table, place.id, place.field]);
    if (!this.#valueByPlace.has(key))
      this.#valueByPlace.set(key, Object.freeze({ open: () => this.#openAt(place) }));
    return this.#valueByPlace.get(key)!;
  }

  /**
   * Resolves when all edits so far are on disk. Rejects if some are refused. A refused write of a row is taken back,
   * but refused edits stay in their document, where the user still sees them. So a call that would lose them, such as
   * leaving the team, uses this and not `flush`.
   */
  async save(): Promise<void> {
    await Promise.all(this.#unsaved().map(({ provider }) => provider.flush()));
  }

  /** Like `save`, but never rejects. It is for callers that only wait until the edits are written or refused. */
  async flush(): Promise<void> {
    // `onError` reports the edits that are refused.
    await Promise.allSettled(this.#unsaved().map(({ provider }) => provider.flush()));
  }

  /** Saves and closes all open texts. */
  async close(): Promise<void> {
    // `onError` reports the edits that are refused.
    await Promise.allSettled(Array.from(this.#open, ({ close }) => close()));
  }

  #unsaved(): TrackedText[] {
    return [...this.#open].filter(({ provider }) => provider.hasUnsavedEdits);
  }

  async #openAt(place: TextPlace): Promise<TrackedText> {
    const { client, me, whenWritten, onUnsaved, onError } = this.#options;
    // The import is dynamic so that an app loads Yjs only when it opens a text. `whenWritten` is needed because a query
    // shows a new row before the node has it.
    const [{ openText }] = await Promise.all([import("./open-text.ts"), whenWritten()]);

    const text = await openText(place, {
      client,
      me: me(),
      onUnsaved: () => onUnsaved(place),
      onError,
      onClose: (closed) => void this.#open.delete(closed),
    });
    this.#open.add(text);
    return text;
  }
}
