/**
 * Opens a rich text: a Yjs document that stays in sync with one field of a row. `Texts` calls this for each `open()` of
 * an app. Only this file and `text-history.ts` import Yjs, and they load when the first text is opened.
 *
 * A `LatticeProvider` exchanges the updates with the node. This file adds what the team needs to know: whether the text
 * has edits that are not on disk, for its status, and which ones, for a page that closes before they are written.
 */
import type { LatticeError } from "@lattice/model";
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import { textClient, type TextPlace } from "@lattice/rows/text";
import type { Methods } from "@lattice/store";
import { LatticeProvider } from "@lattice/yjs/provider";
import { Doc, mergeUpdates } from "yjs";
import { TYPING_MS } from "../limits.ts";
import type { Person } from "../people/people.ts";
import type { OpenText } from "./rich-text.ts";

export { TextHistory } from "./text-history.ts";

export interface OpenTextOptions {
  readonly client: Methods<RowsClient>;
  /** The refs that cascade. With them, the node refuses edits of a row that a deleted parent hides. */
  readonly relations: rowsV1.Relation[];
  /** The person whose name the other members see at the cursor. */
  readonly me: Person;
  /** Is called when the text gets its first unsaved edit. The returned function is called when it has none again. */
  readonly onUnsaved: () => () => void;
  /** Is called with the id of each write of the edits. */
  readonly onWritten: (id: Uint8Array | undefined) => void;
  readonly onError: (error: LatticeError) => void;
  readonly onClose: (text: TrackedText) => void;
}

/** An open text as the team sees it. */
export interface TrackedText extends OpenText {
  readonly place: TextPlace;
  /** Resolves when all edits so far are on disk, and rejects if they are refused. */
  readonly save: () => Promise<void>;
  /** Returns one request with all edits that may not be on disk yet. */
  readonly unsaved: () => rowsV1.PushTextRequest;
}

/** Resolves when the document has the content that the node has. */
export async function openText(place: TextPlace, options: OpenTextOptions): Promise<TrackedText> {
  const doc = new Doc();
  const { relations } = options;
  const client = textClient(options.client, place, relations);
  /**
   * The local updates since the text was last saved completely. Some may be on disk already, which does no harm,
   * because Yjs can apply an update twice.
   */
  const edits: Uint8Array[] = [];
  /** Set while the team counts this text as unsaved. */
  let reportSaved: (() => void) | undefined;

  const endUnsaved = (): void => {
    reportSaved?.();
    reportSaved = undefined;
    edits.length = 0;
  };
  const checkSaved = (): void => {
    if (provider.hasUnsavedEdits) reportSaved ??= options.onUnsaved();
    else endUnsaved();
  };
  // The provider has no event for a finished write, so this wraps the call with which it writes.
  const push: typeof client.push = async (request, callOptions) => {
    const reply = await client.push(request, callOptions);
    options.onWritten((reply as rowsV1.PushTextReply).write);
    // The provider counts the edits as unsaved until it has seen this reply, so the check runs in a later task. After a
    // failed write they stay unsaved, and need no check.
    setTimeout(checkSaved);
    return reply;
  };

  // With `mergeMs`, the keystrokes within that time become one write.
  const provider = new LatticeProvider({ ...client, push }, place.field, doc, { mergeMs: TYPING_MS });
  // This listener must come after the provider's own, so that `hasUnsavedEdits` already includes the update.
  doc.on("update", (update, origin) => {
    const isLocal = origin !== provider;
    if (isLocal) edits.push(update);
    checkSaved();
  });
  reportErrors(provider, options);
  provider.awareness.setLocalStateField("user", userOf(options.me));

  const save = async (): Promise<void> => {
    if (!provider.hasUnsavedEdits) return;
    // An editor may have disconnected the provider, and `flush` would then wait forever.
    provider.connect();
    await provider.flush();
  };
  /** Rejects if the edits are refused. The text closes in that case too, and those edits are lost. */
  const saveAndClose = async (): Promise<void> => {
    try {
      // A text without edits closes in the same turn.
      if (provider.hasUnsavedEdits) await save();
    } finally {
      // The provider ends with its document.
      doc.destroy();
      endUnsaved();
      options.onClose(text);
    }
  };
  let closing: Promise<void> | undefined;
  const text: TrackedText = {
    doc,
    awareness: provider.awareness,
    provider,
    place,
    save,
    unsaved: () => ({ ...place, relations, update: mergeUpdates(edits) }),
    close: () => (closing ??= saveAndClose()),
  };

  try {
    await provider.whenSynced;
    return text;
  } catch (error) {
    doc.destroy();
    throw error;
  }
}

function reportErrors(provider: LatticeProvider, options: Pick<OpenTextOptions, "onError">): void {
  provider.on("error", options.onError);
  // The provider retries after a lost connection. But a closed store never comes back, so the provider would wait
  // forever. Destroying the provider rejects the calls that wait. The app hears of the close only if that loses edits.
  provider.on("connection-error", (error) => {
    if (error.code !== "closed") return;
    if (provider.hasUnsavedEdits) options.onError(error);
    provider.destroy();
  });
}

/** Editors want colours in hex. These are dark enough for white text. */
const COLORS = ["#b42318", "#b54708", "#067647", "#0e7090", "#175cd3", "#5925dc", "#9f1ab1", "#c11574"];

/** Returns what editors show at a person's cursor. The colour follows from the id, so it is the same on all devices. */
function userOf({ id, name }: Person): { name: string; color: string; colorLight: string } {
  const firstByte = parseInt(id.slice(0, 2), 16);
  const color = COLORS[firstByte % COLORS.length]!;
  // Editors mark a selection with the light colour, whose suffix means an opacity of 20%.
  return { name, color, colorLight: `${color}33` };
}
