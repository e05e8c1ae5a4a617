/** A page cannot send functions to its worker. So its bundler replaces this module with the one that exports the app's store types. */
export const none = undefined;
