#pragma once
// What an entry has besides its bytes and its HTTP metadata: a version id, a lock, tags, the mode of its file and the
// chain's times. All of these are stored among its headers, so they travel with an upload, whole or in parts.
#include "actors/model/contents/clock_reading.hpp"
#include "messages/types/entry_versions.hpp"
#include "messages/types/result.hpp"

#include <optional>

namespace weir::collections {

/// The id of a version that was written while the collection kept no versions.
inline constexpr std::string_view null_version = "null";
inline constexpr std::size_t max_entry_tags = 10, max_collection_tags = 50;

/// The value of a header; empty when there is none.
std::string_view header_of(const std::vector<entry_header>& headers, std::string_view name);
/// Whether the header is one of the node's own. A front end neither accepts nor returns such a header.
bool is_internal_header(const entry_header& header);

/// 16 hexadecimal digits, or `null_version`.
std::string version_id_of(const collection_entry& entry);
/// The sequence number in a version id. It is 0 for `null_version`, and nothing for a text that is no version id.
std::optional<std::uint64_t> sequence_in(std::string_view version_id);
/// The sequence number 0 gives the entry the id `null_version`.
void set_version_id(std::vector<entry_header>& headers, std::uint64_t sequence);

/// How many milliseconds the chain was ahead of the entry's `modified` when it was written; 0 if the clocks agreed.
std::int64_t lead_when_written(const collection_entry& entry);
/// Call it after setting `modified`. It stores nothing unless the chain is ahead.
void record_writing(collection_entry& entry, const clock_reading& when);

/// The chain's head at the moment when a version was replaced.
struct replacement_head {
  epoch height = no_epoch; ///< `no_epoch` if the node had seen none
  std::int64_t lead = 0;   ///< how many milliseconds it was ahead of `replaced`; negative if it was behind
};
replacement_head head_when_replaced(const entry_version& old);
/// Sets `replaced` to `time`, and records the head beside it.
void record_replacement(entry_version& old, unix_ms time, const clock_reading& when);
/// For a version that becomes the newest again.
void clear_replacement(entry_version& old);

/// Until when no rule may remove this old version, because an append-only key has replaced it; otherwise 0.
unix_ms protected_until(const collection_entry& old);
/// Protects the version from rules for 30 days after `replaced`.
void protect_from_rules(entry_version& old);
/// Whether an append-only key wrote this version in place of another. A recovery from name lists needs to know, because
/// the list of the other version was written while that was current.
bool protects_previous(const collection_entry& entry);
void set_protects_previous(collection_entry& entry);
/// The user who has written this version with a grant; empty if it was written with the owner's rights.
std::string_view writer_of(const collection_entry& entry);
void set_writer(collection_entry& entry, const owner_id& user);

struct version_lock {
  lock_mode mode = lock_mode::none;
  unix_ms until{}; ///< of `mode`
  bool legal_hold = false;

  bool retains(unix_ms now) const { return mode != lock_mode::none && now < until; }
};
version_lock lock_of(const std::vector<entry_header>& headers);
/// The retention that the policy gives a version which is written at that time.
version_lock default_lock_of(const collection_policy& policy, unix_ms written);
void set_lock(std::vector<entry_header>& headers, const version_lock& lock);
/// The number of copies that the version had when it was locked. It is recorded only once they are raised.
std::optional<std::uint32_t> copies_when_locked(const collection_entry& entry);
void set_copies_when_locked(collection_entry& entry, std::optional<std::uint32_t> copies);
/// Whether the entry has a retention that has not ended by both clocks.
bool is_retained(const collection_entry& entry, const clock_reading& now);
/// errc::forbidden while a lock forbids the removal of this version.
status check_unlocked(const collection_entry& entry, const clock_reading& now, bool bypass_governance = false);

std::vector<entry_tag> tags_of(const std::vector<entry_header>& headers);
/// The tags must have passed `check_tags`.
void set_tags(std::vector<entry_header>& headers, const std::vector<entry_tag>& tags);
/// Names are unique and have 1 to 128 characters, and values up to 256. errc::invalid_argument.
status check_tags(const std::vector<entry_tag>& tags, std::size_t max_count);

/// Stored as rclone stores it: `st_mode` in octal, in the header `x-amz-meta-mode`. s3fs's decimal form is read too.
struct file_mode {
  std::optional<std::uint32_t> permissions{}; ///< at most 07777
  bool symlink = false;                       ///< the entry's bytes are the target of a symbolic link
};
file_mode mode_of(const std::vector<entry_header>& headers);
void set_mode(std::vector<entry_header>& headers, const file_mode& mode, bool is_folder = false);

} // namespace weir::collections
