#pragma once
// What an entry has besides its bytes and its HTTP metadata: a version id, a lock, tags and the mode of its file. All
// of these are stored among its headers, so they travel with an upload, whole or in parts.
#include "messages/types/entry_versions.hpp"
#include "messages/types/result.hpp"

#include <optional>

namespace weir::collections {

/// The id of a version that was written while the collection kept no versions.
inline constexpr std::string_view null_version = "null";
inline constexpr std::size_t max_entry_tags = 10, max_collection_tags = 50;

/// The value of a header; empty when there is none.
std::string_view header_of(const std::vector<entry_header>& headers, std::string_view name);
/// Whether the header holds a version id, a lock or a tag. A front end neither accepts nor returns such a header.
bool is_internal_header(const entry_header& header);

/// 16 hexadecimal digits, or `null_version`.
std::string version_id_of(const collection_entry& entry);
/// The sequence number in a version id. It is 0 for `null_version`, and nothing for a text that is no version id.
std::optional<std::uint64_t> sequence_in(std::string_view version_id);
/// The sequence number 0 gives the entry the id `null_version`.
void set_version_id(std::vector<entry_header>& headers, std::uint64_t sequence);

struct version_lock {
  lock_mode mode = lock_mode::none;
  unix_ms until{}; ///< of `mode`
  bool legal_hold = false;

  bool retains(unix_ms now) const { return mode != lock_mode::none && now < until; }
};
version_lock lock_of(const std::vector<entry_header>& headers);
void set_lock(std::vector<entry_header>& headers, const version_lock& lock);
/// errc::forbidden while a lock forbids the removal of this version.
status check_unlocked(const collection_entry& entry, unix_ms now, bool bypass_governance = false);

std::vector<entry_tag> tags_of(const std::vector<entry_header>& headers);
/// The tags must have passed `check_tags`.
void set_tags(std::vector<entry_header>& headers, const std::vector<entry_tag>& tags);
/// Names are unique and have 1 to 128 characters, and values up to 256. errc::invalid_argument.
status check_tags(const std::vector<entry_tag>& tags, std::size_t max_count);

/// Stored as rclone stores it: `st_mode` in octal, in the header `x-amz-meta-mode`.
struct file_mode {
  std::optional<std::uint32_t> permissions{}; ///< at most 07777
  bool symlink = false;                       ///< the entry's bytes are the target of a symbolic link
};
file_mode mode_of(const std::vector<entry_header>& headers);
void set_mode(std::vector<entry_header>& headers, const file_mode& mode, bool is_folder = false);

} // namespace weir::collections
