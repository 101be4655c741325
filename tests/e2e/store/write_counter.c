/* Counts a process's syncs and the rows that it writes to any LevelDB. Load it with LD_PRELOAD.
   WRITE_COUNTS names a file of two 64-bit numbers, in that order. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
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

#define COUNTED(name)                                   \
  int name(int fd) {                                    \
    ++counts[syncs];                                    \
    return ((int (*)(int))dlsym(RTLD_NEXT, #name))(fd); \
  }

COUNTED(fsync)
COUNTED(fdatasync)
COUNTED(syncfs)

/* LevelDB inserts a batch with leveldb::WriteBatch::Iterate. The program calls that too, when it copies a batch.
   A batch is a std::string of a sequence number, the count of its rows, and the rows. */
#define ITERATE _ZNK7leveldb10WriteBatch7IterateEPNS0_7HandlerE
#define QUOTED(name) #name
#define NEXT(name) dlsym(RTLD_NEXT, QUOTED(name))

/* Large enough to be returned through a pointer, like leveldb::Status. The call fills in the caller's own. */
typedef struct {
  void *words[3];
} status;

status ITERATE(const char *const *batch, void *handler) {
  Dl_info caller;
  if (dladdr(__builtin_return_address(0), &caller) && strstr(caller.dli_fname, "libleveldb")) {
    uint32_t count;
    memcpy(&count, *batch + sizeof(uint64_t), sizeof count);
    counts[rows] += count;
  }
  return ((status(*)(const char *const *, void *))NEXT(ITERATE))(batch, handler);
}
