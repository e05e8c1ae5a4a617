/** Limits of bbolt files, in bytes unless stated otherwise. */

/** bbolt uses the page size of the system that creates the file. */
export const PAGE_BYTES_DEFAULT = 4_096;
export const PAGE_BYTES_MIN = 512;
export const PAGE_BYTES_MAX = 16 << 20;
/** As in bbolt. */
export const KEY_BYTES_MAX = 32_768;
/** The count of a page has 16 bits. */
export const ELEMENTS_MAX = 0xffff;
/** A page is read whole, with its overflow. bbolt keeps up to four rows together, however large they are. */
export const NODE_BYTES_MAX = 256 << 20;
/** This much may be read before the size of a page is known. */
export const LIKELY_BYTES_MAX = 64 << 10;
/** Levels of a tree. A branch has at least two children, so no real file comes near this. */
export const DEPTH_MAX = 64;
/** A leaf that is less full than this takes the next row too, and overflows. */
export const LEAF_FILL_MIN = 0.85;
/** Pages are collected up to this size before they are yielded. */
export const PIECE_BYTES_MIN = 160 << 10;
