export const NAME_BYTES_MAX = 256;
export const ELEMENT_BYTES_MAX = 1024;
/** In one write, which then stays below 1 MiB. */
export const ELEMENT_COUNT_MAX = 1000;
export const PAGE_COUNT = 1000;
