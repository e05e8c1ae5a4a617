/** Everything that needs Yjs. Only load-editing.ts may import it. */
export { recreateDocument, withoutAnyText, withoutDeletedText } from "@lattice/yjs/internal/editing";
export { followText, pushText, setCursor } from "./methods.ts";
export { readText, replacement } from "./plain-text.ts";
export { reversal } from "./reversal.ts";
