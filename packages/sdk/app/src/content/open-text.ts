/** Connects a Yjs document to a field of a row. Only this file imports Yjs, and it loads when the first text is opened. */
import type { LatticeError } from "@lattice/model";
import type { RowsClient, rowsV1 } from "@lattice/rows/client";
import { textClient, type TextPlace } from "@lattice/rows/text";
import type { Methods } from "@lattice/store";
import { LatticeProvider } from "@lattice/yjs/provider";
import { Doc, mergeUpdates } from "yjs";
import { TYPING_MS } from "../limits.ts";
import type { Person } from "../people/people.ts";
import type { OpenText } from "./rich-text.ts";

export interface OpenTextOptions {
  readonly client: Methods<RowsClient>;
  readonly me: Person;
  /** Called when the text gets its first unsaved edit. The returned function is called when it has none again. */
  readonly onUnsaved: () => () => void;
  readonly onError: (error: LatticeError) => void;
  readonly onClose: (text: Opened) => void;
}

export interface Opened extends OpenText {
  /** The edits that may not be on disk yet. */
  readonly unsaved: () => rowsV1.PushTextRequest;
}

export async function openText(place: TextPlace, options: OpenTextOptions): Promise<Opened> {
  const doc = new Doc();
  const client = textClient(options.client, place);
  const edits: Uint8Array[] = [];
  let noteSaved: (() => void) | undefined;
  const compare = (isOver = false): void => {
    if (provider.hasUnsavedEdits && !isOver) return void (noteSaved ??= options.onUnsaved());
    noteSaved?.();
    noteSaved = undefined;
    edits.length = 0;
  };
  const push: typeof client.push = async (request, callOptions) => {
    const reply = await client.push(request, callOptions);
    // The provider must first see the reply.
    setTimeout(compare);
    return reply;
  };
  const provider = new LatticeProvider({ ...client, push }, place.field, doc, { mergeMs: TYPING_MS });
  doc.on("update", (update, origin) => {
    if (origin !== provider) edits.push(update);
    compare();
  });
  provider.on("error", options.onError);
  provider.on("connection-error", (error) => {
    if (error.code !== "closed") return;
    // The provider would wait for the store forever.
    if (provider.hasUnsavedEdits) options.onError(error);
    provider.destroy();
  });
  provider.awareness.setLocalStateField("user", userOf(options.me));
  let closed: Promise<void> | undefined;
  const close = async (): Promise<void> => {
    try {
      if (!provider.hasUnsavedEdits) return;
      // An editor may have disconnected it.
      provider.connect();
      await provider.flush();
    } finally {
      doc.destroy();
      compare(true);
      options.onClose(text);
    }
  };
  const unsaved = (): rowsV1.PushTextRequest => ({ ...place, update: mergeUpdates(edits) });
  const text = { doc, awareness: provider.awareness, provider, unsaved, close: () => (closed ??= close()) };
  try {
    await provider.whenSynced;
    return text;
  } catch (error) {
    doc.destroy();
    throw error;
  }
}

/** Editors want colours in hex. These are dark enough for white text. */
const COLORS = ["#b42318", "#b54708", "#067647", "#0e7090", "#175cd3", "#5925dc", "#9f1ab1", "#c11574"];

function userOf({ id, name }: Person): { name: string; color: string; colorLight: string } {
  const color = COLORS[parseInt(id.slice(0, 2), 16) % COLORS.length]!;
  return { name, color, colorLight: `${color}33` };
}
