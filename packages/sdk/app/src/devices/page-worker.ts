/**
 * The entry of the worker in which an app's page runs its node, away from the main thread.
 *
 * Vite puts shared code into the entry of a worker, and WebKit runs that entry again when a later chunk imports it. So
 * this file has no code to share, and imports the rest dynamically. If that cannot load, `reportError` raises the
 * worker's `error` event, and the page runs the node itself.
 */
import("./serve-once.ts").then(({ serveOnce }) => serveOnce()).catch((error: unknown) => reportError(error));
