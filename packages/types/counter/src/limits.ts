export const NAME_BYTES_MAX = 256;
export const PAGE_COUNT = 1000;
