import type { StoreMethods } from "../data/store-methods.ts";
import type { Head } from "./kv-messages.ts";

/** The key that the page shows. */
export interface OpenKey {
  /** The id of the store. */
  readonly id: string;
  readonly methods: StoreMethods;
  readonly key: Uint8Array;
  /** The current versions, as the user sees them. Readers get the first one. */
  readonly heads: readonly Head[];
  readonly mayWrite: boolean;
  /** Moves the focus to the title, after an action whose button disappears. */
  readonly focusTitle: () => void;
}
