/** The entry `@lattice/store/internal/feed`: the change feed that tables and logs share. */
export { cursorAt, fitted } from "./applied-cursor.ts";
export {
  assertSameStore,
  decodeFeedCursor,
  encodeFeedCursor,
  ID_START_BYTES,
  storeTagOf,
} from "./feed-cursor.ts";
export type { CursorTip, FeedCursor, FeedSubject } from "./feed-cursor.ts";
export type { FeedPage, FeedSource, FeedView, Step, StepSpan } from "./feed-source.ts";
export { Feed } from "./feed.ts";
