/**
 * The types with which an app uses a field of the kind `richText()`. They are apart from the code in `open-text.ts`,
 * which imports Yjs and loads only when a text is opened.
 */
import type { LatticeProvider } from "@lattice/yjs/provider";
import type { Doc } from "yjs";

/**
 * The value of a field of the kind `richText()`. It is the same object in all states of its row, and has no content
 * until it is opened.
 */
export interface RichText {
  /** Loads Yjs and the content. Each call gives a document of its own, which must be closed. */
  readonly open: () => Promise<OpenText>;
}

/**
 * A rich text that is ready for an editor. Its edits are saved automatically, and those of other members arrive in it.
 */
export interface OpenText {
  /**
   * The Yjs document to give to an editor. The command line shows its `Y.Text` named `text`, or its `Y.XmlFragment`
   * named `default`.
   */
  readonly doc: Doc;
  /**
   * Shares the cursors of those who have the text open. Its field `user` has this member's `name` and a `color`, as
   * editors expect.
   */
  readonly awareness: LatticeProvider["awareness"];
  /** The Yjs provider of the document, for editors that ask for one. */
  readonly provider: LatticeProvider;
  /** Saves the last edits, and destroys the document. It can be called twice. */
  readonly close: () => Promise<void>;
}
