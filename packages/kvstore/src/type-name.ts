/** It has a file of its own, so that a page can name the type without loading its code. */
export const KVSTORE_TYPE = "core:kvstore";
