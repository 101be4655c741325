#pragma once
// What a file has besides its bytes, mode and time: owner, extended attributes (including ACLs), hard links and holes.
// An entry keeps them as one line of ASCII text (docs/reference/names.md).
#include "messages/types/result.hpp"
#include "storage/unixfs/data.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <sys/stat.h>

namespace weir {

inline constexpr std::string_view extra_attributes_header = "x-amz-meta-weir-attributes";
inline constexpr std::size_t max_extra_attributes_size = 6144;

struct extra_attributes {
  std::optional<std::uint32_t> uid{}, gid{};
  std::optional<std::uint64_t> inode{}; ///< only of a file with several names
  /// With `inode`, tells the file systems and subvolumes of a source apart. The source's own has none.
  std::optional<std::uint32_t> volume{};
  bool is_sparse = false;
  std::map<std::string, std::string> xattrs{};
  unixfs::attributes top{}; ///< only of the top folder, which has no entry for its mode and time

  /// Equal attributes have equal texts.
  std::string text() const;
  /// Skips words that a later release may add. errc::invalid_argument.
  static result<extra_attributes> parse(std::string_view text);
};

struct found_attributes {
  std::string text;
  std::vector<std::string> dropped; ///< the names of extended attributes that are unreadable or do not fit
  bool has_xattrs = false;
};

/// `about` is the `lstat` of `path`. It does not follow a link.
found_attributes read_extra_attributes(const std::string& path, const struct stat& about,
                                       std::optional<std::uint32_t> volume = {});
/// Follows a link, and includes the mode and the time. The text is empty if the folder cannot be read.
found_attributes read_top_attributes(const std::string& folder);

} // namespace weir
