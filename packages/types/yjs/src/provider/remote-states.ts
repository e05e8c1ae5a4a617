/**
 * Puts the editors that the store lists into an `Awareness`. Other providers may share it, so a later state of theirs stays,
 * and every client in an event has a clock, which they pass on.
 */
import { createEncoder, toUint8Array, writeVarString, writeVarUint } from "lib0/encoding";
import { applyAwarenessUpdate, removeAwarenessStates, type Awareness } from "y-protocols/awareness";
import type { Editor } from "../gen/lattice/yjs/v1/yjs.ts";

export class RemoteStates {
  readonly #awareness: Awareness;
  readonly #origin: unknown;
  #listed = new Map<number, Editor>();

  constructor(awareness: Awareness, origin: unknown) {
    this.#awareness = awareness;
    this.#origin = origin;
  }

  replace(editors: readonly Editor[]): void {
    const before = this.#listed;
    const listed = (this.#listed = new Map(editors.map((editor) => [editor.client, editor])));
    const gone = [...before.values()]
      .filter((editor) => !continues(editor, listed.get(editor.client)) && this.#isLatest(editor))
      .map(({ client }) => client);
    removeAwarenessStates(this.#awareness, gone, this.#origin);
    for (const editor of editors)
      if (!continues(before.get(editor.client), editor) || this.#isLatest(editor)) this.#readmit(editor);
    applyAwarenessUpdate(this.#awareness, encodeEditors(editors), this.#origin);
  }

  /** Brings back those of the clients that the store still lists. */
  restore(clients: readonly number[]): void {
    const editors = clients
      .flatMap((client) => this.#listed.get(client) ?? [])
      .filter((editor) => this.#isLatest(editor));
    for (const editor of editors) this.#readmit(editor);
    applyAwarenessUpdate(this.#awareness, encodeEditors(editors), this.#origin);
  }

  /** Awareness remembers the clock of an editor that has left, and would ignore it until it has a higher one. */
  #readmit({ client }: Editor): void {
    if (!this.#awareness.states.has(client)) this.#awareness.meta.delete(client);
  }

  #isLatest({ client, clock }: Editor): boolean {
    return clock >= (this.#awareness.meta.get(client)?.clock ?? 0);
  }
}

/** A new `Awareness` of the same document has the same client, and counts from 0 again. */
function continues(before: Editor | undefined, after: Editor | undefined): boolean {
  if (before === undefined || after === undefined) return false;
  return after.clock > before.clock || (after.clock === before.clock && after.state === before.state);
}

function encodeEditors(editors: readonly Editor[]): Uint8Array {
  const encoder = createEncoder();
  writeVarUint(encoder, editors.length);
  for (const { client, clock, state } of editors) {
    writeVarUint(encoder, client);
    writeVarUint(encoder, clock);
    writeVarString(encoder, state);
  }
  return toUint8Array(encoder);
}
