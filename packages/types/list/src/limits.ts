export const NAME_BYTES_MAX = 256;
/** The items of one write, and the size of all their values. */
export const ITEM_COUNT_MAX = 1000;
export const VALUES_BYTES_MAX = 512 << 10;
export const POSITION_BYTES_MAX = 3 << 10;
/** A page ends at one of these. */
export const PAGE_COUNT = 1000;
export const PAGE_BYTES = 1 << 20;
