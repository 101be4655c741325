// Makes a preloaded program see the folders named `disk` as exFAT: no links, no special renames, no unnamed files, some
// characters refused, and names in any case. Unlike exFAT it stores them in lower case.
// With EXFAT_GONE_AFTER=N, nothing can be created once N files have got their names.
#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static atomic_int renamed;

static int refuse(int code) {
  errno = code;
  return -1;
}

static const char* on_disk(int folder, const char* path) {
  return folder != AT_FDCWD ? path : strstr(path, "/disk/");
}

static const char* folded(int folder, const char* path, char* buffer) {
  const char* start = on_disk(folder, path);
  if (start == NULL || strlen(path) >= PATH_MAX)
    return path;
  strcpy(buffer, path);
  for (char* c = buffer + (start - path); *c != '\0'; ++c)
    *c = (char)tolower((unsigned char)*c);
  return buffer;
}
#define FOLDED(folder, path) folded(folder, path, (char[PATH_MAX]){0})

static int creation_error(int folder, const char* path) {
  const char *start = on_disk(folder, path), *limit = getenv("EXFAT_GONE_AFTER");
  if (start == NULL)
    return 0;
  if (limit != NULL && renamed >= atoi(limit))
    return EIO;
  for (; *start != '\0'; ++start)
    if (strchr("\"*:<>?\\|\xff", *start) != NULL)
      return EINVAL;
  return 0;
}

static int open_in(int folder, const char* path, int flags, mode_t mode) {
  if ((flags & O_TMPFILE) == O_TMPFILE)
    return refuse(EOPNOTSUPP);
  const int code = (flags & O_CREAT) != 0 ? creation_error(folder, path) : 0;
  return code != 0 ? refuse(code) : (int)syscall(SYS_openat, folder, FOLDED(folder, path), flags, mode);
}

int openat(int folder, const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const mode_t mode = (flags & O_CREAT) != 0 ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return open_in(folder, path, flags, mode);
}

int open(const char* path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  const mode_t mode = (flags & O_CREAT) != 0 ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return open_in(AT_FDCWD, path, flags, mode);
}

int fstatat(int folder, const char* path, struct stat* about, int flags) {
  return (int)syscall(SYS_newfstatat, folder, FOLDED(folder, path), about, flags);
}

int stat(const char* path, struct stat* about) {
  return fstatat(AT_FDCWD, path, about, 0);
}

int lstat(const char* path, struct stat* about) {
  return fstatat(AT_FDCWD, path, about, AT_SYMLINK_NOFOLLOW);
}

// A libstdc++ that was built for a glibc before 2.33 calls these two.
int __xstat(int version, const char* path, struct stat* about) {
  return stat(path, about);
}

int __lxstat(int version, const char* path, struct stat* about) {
  return lstat(path, about);
}

int faccessat(int folder, const char* path, int mode, int flags) {
  return (int)syscall(SYS_faccessat, folder, FOLDED(folder, path), mode);
}

int mkdirat(int folder, const char* path, mode_t mode) {
  const int code = creation_error(folder, path);
  return code != 0 ? refuse(code) : (int)syscall(SYS_mkdirat, folder, FOLDED(folder, path), mode);
}

int mkdir(const char* path, mode_t mode) {
  return mkdirat(AT_FDCWD, path, mode);
}

int unlinkat(int folder, const char* path, int flags) {
  return (int)syscall(SYS_unlinkat, folder, FOLDED(folder, path), flags);
}

int rmdir(const char* path) {
  return unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}

int renameat2(int from, const char* old, int to, const char* path, unsigned flags) {
  const int code = flags != 0 ? EINVAL : creation_error(to, path);
  if (code != 0)
    return refuse(code);
  ++renamed;
  return (int)syscall(SYS_renameat2, from, FOLDED(from, old), to, FOLDED(to, path), 0);
}

int renameat(int from, const char* old, int to, const char* path) {
  return renameat2(from, old, to, path, 0);
}

int linkat(int from, const char* old, int to, const char* path, int flags) {
  return refuse(EPERM);
}

int symlinkat(const char* target, int folder, const char* path) {
  return refuse(EPERM);
}

int fchmod(int file, mode_t mode) {
  return refuse(EPERM);
}
