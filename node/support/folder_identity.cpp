#include "node/support/folder_identity.hpp"

#include <cerrno>
#include <fstream>

#include <sys/stat.h>

namespace weir {

std::string folder_identity(const std::string& path) {
  std::string boot;
  std::ifstream{"/proc/sys/kernel/random/boot_id"} >> boot;
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0)
    return errno == EACCES ? boot + ":" : boot + ":missing:";
  return boot + ":" + std::to_string(about.st_dev) + ":" + std::to_string(about.st_ino) + ":";
}

} // namespace weir
