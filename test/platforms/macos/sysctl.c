// The one function of macOS that Lattice calls and Linux lacks.
#include <errno.h>
#include <stdio.h>
#include <string.h>

int sysctlbyname(const char *name, char *value, size_t *bytes, void *next, size_t nextBytes) {
  if (strcmp(name, "kern.bootsessionuuid") != 0 || next != NULL || nextBytes != 0) return errno = ENOENT, -1;
  if (*bytes < 37) return errno = ENOMEM, -1;
  FILE *file = fopen("/proc/sys/kernel/random/boot_id", "r");
  *bytes = strlen(fgets(value, 37, file)) + 1;
  return fclose(file);
}
