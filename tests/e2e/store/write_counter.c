/* Counts a process's syncs and the rows that it writes to any LevelDB. Load it with LD_PRELOAD.
   WRITE_COUNTS names a file of two 64-bit numbers, in that order. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum { syncs, rows };
static _Atomic uint64_t *counts;

__attribute__((constructor)) static void map_counts(void) {
  const int fd = open(getenv("WRITE_COUNTS"), O_RDWR | O_CLOEXEC);
  counts = mmap(NULL, 2 * sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (counts == MAP_FAILED)
    abort();
  close(fd);
}

#define COUNTED(counter, type, name, parameters, arguments)       \
  type name parameters {                                          \
    ++counts[counter];                                            \
    return ((type(*) parameters)dlsym(RTLD_NEXT, #name))arguments; \
  }

COUNTED(syncs, int, fsync, (int fd), (fd))
COUNTED(syncs, int, fdatasync, (int fd), (fd))
COUNTED(syncs, int, syncfs, (int fd), (fd))
/* leveldb::WriteBatch::Put and Delete */
COUNTED(rows, void, _ZN7leveldb10WriteBatch3PutERKNS_5SliceES3_, (void *batch, void *key, void *value), (batch, key, value))
COUNTED(rows, void, _ZN7leveldb10WriteBatch6DeleteERKNS_5SliceE, (void *batch, void *key), (batch, key))
