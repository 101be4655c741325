#pragma once
// Counts that let a reader handle a group or a collection without reading a record for each file.
//
// The record store derives them like the accounts of usage.hpp, and keeps them only for the newest state. Where they
// are missing, at a past revision or while an older folder is being counted, these functions read the records instead.
#include "storage/records/groups/content_groups.hpp"

namespace weir::records {

/// Sums over the members of a group.
struct group_totals {
  static constexpr std::uint32_t version = 1;
  std::uint64_t count = 0, size = 0, dag_size = 0, blocks = 0, files = 0;

  /// Adds the member for a positive `sign`, and otherwise subtracts it.
  void add(const content& member, int sign);

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("count", s.count);
    v("size", s.size);
    v("dagSize", s.dag_size);
    v("blocks", s.blocks);
    v("files", s.files);
  }
};

/// Zeros for a group without members. `state` may be a `transaction_batch`.
result<group_totals> totals_of_group(const reader& state, const group_id& group);

/// What one collection has of one group or of one loose content.
struct collection_share {
  static constexpr std::uint32_t version = 1;
  group_id group;     ///< empty for a loose content
  content_id content; ///< empty for a group. The content may be removed or missing.
  revision rev;       ///< not before the last write of any of these entries and versions
  std::uint64_t entries = 0;
  std::uint64_t files = 0;                  ///< the entries whose path does not end in a slash
  std::uint64_t contents = 0, dag_size = 0; ///< of the distinct contents of the entries
  std::uint64_t versions = 0;               ///< old versions, without delete markers

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("entries", s.entries);
    v("files", s.files);
    v("contents", s.contents);
    v("dagSize", s.dag_size);
    v("versions", s.versions);
  }
};

/// Visits each share that has entries or versions, until `visit` returns false. `state` must not be a batch.
status each_collection_share(const reader& state, const collection_id& collection,
                             const std::function<result<bool>(const collection_share&)>& visit);

/// At least this many members have an entry or an old version with `owns_content`. The number is exact if the state has
/// counts and no other entry refers to a member.
result<std::uint64_t> min_owned_members(const reader& state, const group_id& group);

/// The header of an entry that holds its version id. An entry without it has the id "null".
inline constexpr std::string_view version_id_header = "x-weir-version";

/// The sequence numbers of the path's old versions and delete markers with the id "null", newest first. Nothing if the
/// state has no counts. `state` may be a `transaction_batch`.
result<std::optional<std::vector<std::uint64_t>>>
null_version_sequences(const reader& state, const collection_id& collection, const std::string& path);

} // namespace weir::records
