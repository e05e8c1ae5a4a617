/**
 * Tabs share a node only if they have the same number. It is in the names of their lock and their channel, and is the
 * version of their database and of their previews.
 *
 * Raise it if a release changes a call, a message between tabs, or what a page stores. A site cannot go back after that.
 */
export const HANDLE_VERSION: number = 3;
