/** The times and sizes of push. They are apart from the others, which a first visit loads. */

/** A push must have room for the fallback and a notice. */
export const FALLBACK_BYTES_MAX = 200;
/** An open page checks its subscription and its teams' keepers this often. It asks a keeper only if something differs. */
export const PUSH_CHECK_MS = 30_000;
/** An open page waits this long for the keeper with its subscription, which may only be restarting, before it turns to another. */
export const PUSH_MOVE_MS = 120_000;
/** A browser that cannot reach its push service may never answer. */
export const SUBSCRIBE_MS = 30_000;
/** The service worker shows the fallback if the database takes longer. */
export const PUSH_READ_MS = 8_000;
/** After a click on a notification, the service worker loads the link in a page that has not answered by then. */
export const LINK_ANSWER_MS = 3_000;
/** A page loads that link again if the app has not rendered it by then. */
export const LINK_RENDER_MS = 2_000;
