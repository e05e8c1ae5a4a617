/** The number of parsed keys in a cache. Stores have few members. */
export const KEY_CACHE_COUNT_MAX = 1024;
