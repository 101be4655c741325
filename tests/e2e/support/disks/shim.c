/* A failing disk, loaded before libc with LD_PRELOAD.

   SHIM_READ_ONLY=FILE   While FILE exists, every change below the folder SHIM_FOLDER fails with EROFS.
   SHIM_BAD_FILE=LINK    While the hard link LINK exists, the 4096 bytes at SHIM_BAD_OFFSET of its file cannot be read: a read fails
                         with EIO, and a mapping with SIGBUS. Writing the sector again repairs it, as on a real disk.
   SHIM_HOLD_RENAME      If it is set and the named pipe FILE.hold exists, a rename to FILE returns only when that pipe gets a writer.

   It makes the system calls itself, because the allocator maps memory before dlsym can be used. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

enum { sector_size = 4096 };

static int is_read_only(void) {
  const char *flag = getenv("SHIM_READ_ONLY");
  return flag && access(flag, F_OK) == 0;
}

/* Sets errno if it returns true. */
static int refuses(int folder, const char *name) {
  char link[64], path[8192] = {0};
  if (!is_read_only())
    return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", folder);
  if (name[0] != '/' && readlink(link, path, 4096) > 0)
    strcat(path, "/");
  strncat(path, name, 4000);
  const char *top = getenv("SHIM_FOLDER");
  const size_t size = strlen(top);
  if (strncmp(path, top, size) != 0 || (path[size] != '/' && path[size] != 0))
    return 0;
  errno = EROFS;
  return 1;
}

/* Returns the offset of the file's bad sector, or -1. */
static off_t bad_sector(int fd) {
  const char *link = fd < 0 ? NULL : getenv("SHIM_BAD_FILE");
  struct stat bad, file;
  if (!link || stat(link, &bad) != 0 || fstat(fd, &file) != 0 || bad.st_ino != file.st_ino || bad.st_dev != file.st_dev)
    return -1;
  const off_t offset = atoll(getenv("SHIM_BAD_OFFSET"));
  return offset < file.st_size ? offset : -1;
}

/* Shortens a read to the bytes before the bad sector. Returns false, and sets errno, if it begins there. */
static int limit_read(int fd, off_t at, size_t *size) {
  const off_t bad = bad_sector(fd);
  if (bad < 0 || *size == 0)
    return 1;
  if (at < 0)
    at = lseek(fd, 0, SEEK_CUR);
  if (at < bad && at + (off_t)*size > bad)
    *size = (size_t)(bad - at);
  if (at < bad || at >= bad + sector_size)
    return 1;
  errno = EIO;
  return 0;
}

static void repair_if_covered(int fd, off_t from, off_t to) {
  const off_t bad = bad_sector(fd);
  struct stat file;
  if (bad >= from && fstat(fd, &file) == 0 && (to >= bad + sector_size || to >= file.st_size))
    syscall(SYS_unlinkat, AT_FDCWD, getenv("SHIM_BAD_FILE"), 0);
}

ssize_t read(int fd, void *to, size_t size) {
  return limit_read(fd, -1, &size) ? syscall(SYS_read, fd, to, size) : -1;
}

ssize_t pread(int fd, void *to, size_t size, off_t at) {
  return limit_read(fd, at, &size) ? syscall(SYS_pread64, fd, to, size, at) : -1;
}

ssize_t preadv2(int fd, const struct iovec *to, int parts, off_t at, int flags) {
  if (parts > 0 && bad_sector(fd) >= 0)
    return pread(fd, to->iov_base, to->iov_len, at);
  return syscall(SYS_preadv2, fd, to, parts, at, 0L, flags);
}

ssize_t sendfile(int to, int from, off_t *at, size_t size) {
  return limit_read(from, at ? *at : -1, &size) && !refuses(to, "") ? syscall(SYS_sendfile, to, from, at, size) : -1;
}

ssize_t copy_file_range(int from, off_t *at, int to, off_t *to_at, size_t size, unsigned flags) {
  if (!limit_read(from, at ? *at : -1, &size) || refuses(to, ""))
    return -1;
  return syscall(SYS_copy_file_range, from, at, to, to_at, size, flags);
}

void *mmap(void *place, size_t size, int access, int flags, int fd, off_t at) {
  char *mapped = (char *)syscall(SYS_mmap, place, size, access, flags, fd, at);
  const off_t bad = mapped == MAP_FAILED ? -1 : bad_sector(fd);
  if (bad >= at && bad < at + (off_t)size) /* a page past the end of the file raises SIGBUS too */
    syscall(SYS_mmap, mapped + (bad - at), (size_t)sector_size, access, flags | MAP_FIXED, fd, (off_t)1 << 40);
  return mapped;
}

ssize_t pwrite(int fd, const void *from, size_t size, off_t at) {
  if (refuses(fd, ""))
    return -1;
  repair_if_covered(fd, at, at + (off_t)size);
  return syscall(SYS_pwrite64, fd, from, size, at);
}

ssize_t write(int fd, const void *from, size_t size) {
  return refuses(fd, "") ? -1 : syscall(SYS_write, fd, from, size);
}

int ftruncate(int fd, off_t size) {
  if (refuses(fd, ""))
    return -1;
  repair_if_covered(fd, size, (off_t)1 << 62);
  return (int)syscall(SYS_ftruncate, fd, size);
}

int fallocate(int fd, int mode, off_t at, off_t size) {
  return refuses(fd, "") ? -1 : (int)syscall(SYS_fallocate, fd, mode, at, size);
}

static int open_below(int folder, const char *path, int flags, va_list rest) {
  const int mode = va_arg(rest, int);
  if ((flags & (O_WRONLY | O_RDWR | O_CREAT)) && refuses(folder, path))
    return -1;
  const int fd = (int)syscall(SYS_openat, folder, path, flags & ~O_TRUNC, mode);
  if (fd >= 0 && (flags & O_TRUNC))
    (void)!ftruncate(fd, 0);
  return fd;
}

int openat(int folder, const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const int fd = open_below(folder, path, flags, rest);
  va_end(rest);
  return fd;
}

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const int fd = open_below(AT_FDCWD, path, flags, rest);
  va_end(rest);
  return fd;
}

int unlinkat(int folder, const char *path, int flags) {
  return refuses(folder, path) ? -1 : (int)syscall(SYS_unlinkat, folder, path, flags);
}

int unlink(const char *path) {
  return unlinkat(AT_FDCWD, path, 0);
}

int remove(const char *path) {
  return unlink(path) == 0 ? 0 : errno == EISDIR ? unlinkat(AT_FDCWD, path, AT_REMOVEDIR) : -1;
}

int rename(const char *from, const char *to) {
  if (refuses(AT_FDCWD, to) || syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0) != 0)
    return -1;
  char pipe[4096];
  if (getenv("SHIM_HOLD_RENAME") && snprintf(pipe, sizeof pipe, "%s.hold", to) < (int)sizeof pipe) {
    const long fd = syscall(SYS_openat, AT_FDCWD, pipe, O_RDONLY | O_CLOEXEC);
    if (fd >= 0)
      close((int)fd);
  }
  return 0;
}

int mkdir(const char *path, mode_t mode) {
  return access(path, F_OK) != 0 && refuses(AT_FDCWD, path) ? -1 : (int)syscall(SYS_mkdirat, AT_FDCWD, path, mode);
}

#define ALSO_FOR_LARGE_FILES(name) __asm__(".globl " #name "64\n.set " #name "64, " #name)
ALSO_FOR_LARGE_FILES(pread);
ALSO_FOR_LARGE_FILES(pwrite);
ALSO_FOR_LARGE_FILES(sendfile);
ALSO_FOR_LARGE_FILES(mmap);
ALSO_FOR_LARGE_FILES(ftruncate);
ALSO_FOR_LARGE_FILES(fallocate);
ALSO_FOR_LARGE_FILES(open);
ALSO_FOR_LARGE_FILES(openat);
