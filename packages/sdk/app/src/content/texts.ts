/**
 * The rich texts of one open team. A rich text is a Yjs document in a field of a row, and its edits do not go through
 * the writer of rows.
 *
 * Row objects get the value of such a field from the method `at`. This class also tracks the documents that the app has
 * opened, so that the team can save their edits when it flushes or closes, and reports those edits for undo.
 */
import { rowsV1 } from "@lattice/rows/client";
import type { TextPlace } from "@lattice/rows/text";
import { UNDO_STEP_COUNT_MAX } from "../limits.ts";
import type { Subject } from "../writing/undo-history.ts";
import type { OpenTextOptions, TrackedText } from "./open-text.ts";
import type { RichText } from "./rich-text.ts";
import type { TextEdit, TextHistory } from "./text-history.ts";

export interface TextsOptions extends Pick<OpenTextOptions, "client" | "onError"> {
  /** Returns this device's person. It is asked at each opening, because the person's name can change. */
  readonly me: () => OpenTextOptions["me"];
  readonly relations: () => OpenTextOptions["relations"];
  /** Resolves when the node has the rows that the app has inserted. */
  readonly whenWritten: () => Promise<void>;
  /** Is called when a text gets its first unsaved edit. The returned function is called when it has none again. */
  readonly onUnsaved: (place: TextPlace) => () => void;
  /** Is called for each edit that the app makes in a text. `write` takes such edits back. */
  readonly onEdit: (place: TextPlace, edit: TextEdit, write: Subject<TextEdit>["write"]) => void;
}

interface EditedText {
  readonly place: TextPlace;
  readonly history: TextHistory;
}

export class Texts {
  readonly #options: TextsOptions;
  /** The values that `at` has returned. They are small, and stay for as long as the team is open. */
  readonly #valueByPlace = new Map<string, RichText>();
  readonly #open = new Set<TrackedText>();
  /** The texts that this tab has edited, the latest last. */
  readonly #editedByPlace = new Map<string, EditedText>();

  constructor(options: TextsOptions) {
    this.#options = options;
  }

  /** One request for each open text whose edits may not be on disk, for a page that is about to close. */
  get unsavedEdits(): rowsV1.PushTextRequest[] {
    return this.#unsaved().map(({ unsaved }) => unsaved());
  }

  /** Returns the same object for a field each time, so that an app does not reopen its editor when the row changes. */
  at(place: TextPlace): RichText {
    const key = keyOf(place);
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

  /**
   * The node does not know who has written a rich text, so an undo deletes no row whose text has a write that it has not
   * seen. This lets it pass the own last write of a text that is blank again, as after an undo of the typing.
   */
  async withoutBlankTexts(changes: readonly rowsV1.Change[]): Promise<rowsV1.Change[]> {
    const prepared = [...changes];
    for (const { place, history } of [...this.#editedByPlace.values()]) {
      const at = prepared.findIndex(
        ({ kind, table, id }) =>
          kind === rowsV1.Change_Kind.DELETE && table === place.table && id === place.id,
      );
      const write = at < 0 ? undefined : await history.writeThatLeftBlank();
      if (write === undefined) continue;
      const change = prepared[at]!;
      prepared[at] = { ...change, seen: { ids: [...(change.seen?.ids ?? []), write] } };
    }
    return prepared;
  }

  #unsaved(): TrackedText[] {
    return [...this.#open].filter(({ provider }) => provider.hasUnsavedEdits);
  }

  async #openAt(place: TextPlace): Promise<TrackedText> {
    // The import is dynamic so that an app loads Yjs only when it opens a text. `whenWritten` is needed because a query
    // shows a new row before the node has it.
    const [{ TextHistory }] = await Promise.all([import("./open-text.ts"), this.#options.whenWritten()]);
    const text = await this.#connect(place, this.#options.onError);
    this.#open.add(text);

    const known = this.#editedByPlace.get(keyOf(place));
    const history = known?.history ?? new TextHistory(() => this.#openForUndo(place));
    history.track(text.doc, (edit) => this.#noteEdit({ place, history }, edit));
    return text;
  }

  async #openForUndo(place: TextPlace): Promise<TrackedText> {
    const editors = [...this.#open].filter((text) => keyOf(text.place) === keyOf(place));
    await Promise.all(editors.map(({ save }) => save()));
    // The undo rejects with the error, and reports it.
    return await this.#connect(place, () => undefined);
  }

  async #connect(place: TextPlace, onError: TextsOptions["onError"]): Promise<TrackedText> {
    const { client, relations, me, onUnsaved } = this.#options;
    const { openText } = await import("./open-text.ts");
    return await openText(place, {
      client,
      relations: relations(),
      me: me(),
      onUnsaved: () => onUnsaved(place),
      onWritten: (write) => this.#editedByPlace.get(keyOf(place))?.history.noteWrite(write),
      onError,
      onClose: (closed) => void this.#open.delete(closed),
    });
  }

  #noteEdit(edited: EditedText, edit: TextEdit): void {
    const { place, history } = edited;
    const all = this.#editedByPlace;
    all.delete(keyOf(place));
    all.set(keyOf(place), edited);
    // Each text has added a step, so the undo has forgotten those of the oldest.
    if (all.size > UNDO_STEP_COUNT_MAX) all.delete(all.keys().next().value!);
    this.#options.onEdit(place, edit, async (edits) => ({
      undo: await history.revert(edits),
      isComplete: false,
    }));
  }
}

function keyOf({ table, id, field }: TextPlace): string {
  return JSON.stringify([table, id, field]);
}
