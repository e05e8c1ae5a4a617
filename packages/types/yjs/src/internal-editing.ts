/** What `core:rows` needs to read and edit documents. It loads Yjs. It is not published and promises nothing. */
export { setAwareness } from "./audience.ts";
export { withoutAnyText, withoutDeletedText } from "./forget.ts";
export { readDocument } from "./open-document.ts";
export { recreateDocument } from "./recreate.ts";
export { watch } from "./watch.ts";
export { push } from "./write.ts";
