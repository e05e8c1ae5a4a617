// LMDB asks only for the size of a page.
#define sysconf(name) 16384
