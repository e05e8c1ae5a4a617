/** `#on-disk` in browsers, which have no files. */
export type {};
