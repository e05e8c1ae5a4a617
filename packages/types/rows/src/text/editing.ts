/** Everything that needs Yjs. Only load-editing.ts may import it. */
export { recreateDocument, withoutAnyText, withoutDeletedText } from "@lattice/yjs/internal/editing";
export { followText, pushText, setCursor } from "./methods.ts";
export { readText, plainTextUpdate } from "./plain-text.ts";
export { restoringUpdate } from "./restoring-update.ts";
