// Windows lets LMDB map more than a file has, and Wine does not. Wine's server gives a mapping the size of its file, so
// this tells it that each database is huge. Programs still see the true sizes.
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int isDatabase(int fd) {
  const off_t magicAt = 24;
  unsigned magic;
  return pread(fd, &magic, sizeof magic, magicAt) == sizeof magic && magic == 0xbeefc0de;
}

int fstat(int fd, struct stat *found) {
  if (syscall(SYS_fstat, fd, found) != 0) return -1;
  int isServer = strncmp(program_invocation_short_name, "wineserver", 10) == 0;
  if (isServer && S_ISREG(found->st_mode) && isDatabase(fd)) found->st_size = 1LL << 40;
  return 0;
}
