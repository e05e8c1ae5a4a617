/** Keeps a Yjs `Awareness` and the presence of the store in step. */
import { LatticeError } from "@lattice/store";
import { createEncoder, toUint8Array, writeVarString, writeVarUint } from "lib0/encoding";
import { applyAwarenessUpdate, removeAwarenessStates, type Awareness } from "y-protocols/awareness";
import type { Editor } from "../gen/lattice/yjs/v1/yjs.ts";
import { Pacer } from "./pacer.ts";

export interface AwarenessLinkOptions {
  readonly awareness: Awareness;
  readonly mergeMs: number;
  /** The origin of the changes that the link makes. */
  readonly origin: unknown;
  readonly set: (own: Omit<Editor, "author">) => Promise<unknown>;
  readonly onError: (error: LatticeError) => void;
}

export class AwarenessLink {
  readonly #options: AwarenessLinkOptions;
  readonly #pacer = new Pacer(() => this.#send());
  #others = new Set<number>();
  #isOpen = false;
  #isShown = false;

  constructor(options: AwarenessLinkOptions) {
    this.#options = options;
  }

  open(): void {
    if (this.#isOpen) return;
    this.#isOpen = true;
    this.#options.awareness.on("update", this.#onUpdate);
    this.#pacer.request();
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#options.awareness.off("update", this.#onUpdate);
    this.#pacer.hurry();
    this.show([]);
  }

  show(editors: readonly Editor[]): void {
    const { awareness, origin } = this.#options;
    const others = editors.filter(({ client }) => client !== awareness.clientID);
    const before = this.#others;
    this.#others = new Set(others.map(({ client }) => client));
    const gone = [...before].filter((client) => !this.#others.has(client));
    // Otherwise an editor that comes back with the same clock would be ignored.
    for (const client of gone) awareness.meta.delete(client);
    removeAwarenessStates(awareness, gone, origin);
    applyAwarenessUpdate(awareness, encodeEditors(others), origin);
  }

  /** Awareness renews its own state every 15 seconds, which also keeps the presence alive. */
  readonly #onUpdate = (changes: Record<"added" | "updated" | "removed", number[]>): void => {
    if (Object.values(changes).flat().includes(this.#options.awareness.clientID)) this.#pacer.request();
  };

  async #send(): Promise<number> {
    const { awareness, set, mergeMs, onError } = this.#options;
    const state = this.#isOpen ? awareness.getLocalState() : null;
    if (state === null && !this.#isShown) return 0;
    this.#isShown = state !== null;
    const client = awareness.clientID;
    // Awareness ignores the clock 0.
    const clock = (awareness.meta.get(client)?.clock ?? 0) + 1;
    try {
      await set({ client, clock, state: state === null ? "" : JSON.stringify(state) });
    } catch (caught) {
      const error = LatticeError.from(caught);
      if (error.code === "too-large") queueMicrotask(() => onError(error));
    }
    return this.#isOpen ? mergeMs : 0;
  }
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
