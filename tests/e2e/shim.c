/* What a test cannot wait for, put before libc (LD_PRELOAD):
   SHIM_CLOCK=FILE   the wall clock is off by the seconds that FILE says
   SHIM_FILE=PATH    once a first part of this file was read, it is changed:
   SHIM_CHANGE=cut   half of it goes; otherwise its last byte becomes another
   SHIM_SYNCS=FILE   each sync adds its name to FILE, and does nothing else
   SHIM_SYNC_FAILS   if it is set, syncfs fails */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t id, struct timespec *out) {
  static int (*real)(clockid_t, struct timespec *);
  if (!real)
    *(void **)&real = dlsym(RTLD_NEXT, "clock_gettime");
  int done = real(id, out);
  const char *path = getenv("SHIM_CLOCK");
  if (id != CLOCK_REALTIME || !path)
    return done;
  char text[32] = {0};
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd >= 0) {
    static ssize_t (*plain)(int, void *, size_t);
    if (!plain)
      *(void **)&plain = dlsym(RTLD_NEXT, "read");
    if (plain(fd, text, sizeof text - 1) > 0)
      out->tv_sec += atoll(text);
    close(fd);
  }
  return done;
}

static int logged_sync(const char *name, int fd) {
  const char *path = getenv("SHIM_SYNCS");
  if (!path) {
    int (*real)(int);
    *(void **)&real = dlsym(RTLD_NEXT, name);
    return real(fd);
  }
  int log = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  dprintf(log, "%s\n", name);
  close(log);
  return 0;
}

int fsync(int fd) {
  return logged_sync("fsync", fd);
}

int fdatasync(int fd) {
  return logged_sync("fdatasync", fd);
}

int syncfs(int fd) {
  if (!getenv("SHIM_SYNC_FAILS"))
    return logged_sync("syncfs", fd);
  errno = EIO;
  return -1;
}

static void change_after_reading(int fd, ssize_t got) {
  static atomic_int changed;
  const char *path = getenv("SHIM_FILE"), *how = getenv("SHIM_CHANGE");
  char link[64], name[4096];
  if (!path || got <= 0)
    return;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t n = readlink(link, name, sizeof name - 1);
  if (n < 0 || (name[n] = 0, strcmp(name, path) != 0) || atomic_exchange(&changed, 1))
    return;
  struct stat info;
  int out = open(path, O_WRONLY | O_CLOEXEC);
  if (out < 0 || fstat(out, &info) != 0)
    abort();
  if (how && strcmp(how, "cut") == 0 ? ftruncate(out, info.st_size / 2) != 0
                                     : pwrite(out, "!", 1, info.st_size - 1) != 1)
    abort();
  close(out);
}

ssize_t read(int fd, void *to, size_t size) {
  static ssize_t (*real)(int, void *, size_t);
  if (!real)
    *(void **)&real = dlsym(RTLD_NEXT, "read");
  ssize_t got = real(fd, to, size);
  change_after_reading(fd, got);
  return got;
}

ssize_t pread64(int fd, void *to, size_t size, off64_t at) {
  static ssize_t (*real)(int, void *, size_t, off64_t);
  if (!real)
    *(void **)&real = dlsym(RTLD_NEXT, "pread64");
  ssize_t got = real(fd, to, size, at);
  change_after_reading(fd, got);
  return got;
}

ssize_t pread(int fd, void *to, size_t size, off_t at) {
  return pread64(fd, to, size, at);
}

ssize_t preadv2(int fd, const struct iovec *to, int parts, off_t at, int flags) {
  static ssize_t (*real)(int, const struct iovec *, int, off_t, int);
  if (!real)
    *(void **)&real = dlsym(RTLD_NEXT, "preadv2");
  ssize_t got = real(fd, to, parts, at, flags);
  change_after_reading(fd, got);
  return got;
}
