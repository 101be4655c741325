#pragma once
// The stored form of content groups (docs/internals/groups.md). Most code needs only content_groups.hpp.
#include "storage/records/reader.hpp"

namespace weir::records {

/// What the members of a group have in common.
struct content_group {
  static constexpr std::uint32_t version = content::version; ///< a nested struct has the version of its record
  group_id id;
  content shared; ///< without id, name, CID, sizes and creation
  cid piece;      ///< holds each member whole; empty before packing

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("id", s.id);
    v("shared", s.shared);
    v("piece", s.piece);
  }
};

template <>
struct table_of<content_group> {
  static constexpr table_id id = table_id::content_groups;
  using key_type = group_id;
  static key_type key(const content_group& r) { return r.id; }
  static std::string encoded_key(const content_group& r) { return r.id.value; }
};

index_keys index_of(const content_group& g);
template <>
inline constexpr bool index_changes<content_group> = true;

/// A member has a row here instead of its rows in `bucket_contents`, `piece_contents` and its owner's `content_order`.
struct group_members {
  static constexpr table_id id = table_id::group_members;
  using key_type = std::tuple<group_id, content_id>;
};

struct group_index {
  static constexpr table_id id = table_id::group_index;
  /// One of the constants below; the owner, the bucket or the bytes of the piece CID; the group.
  using key_type = std::tuple<std::string, std::string, group_id>;
  static constexpr const char *by_owner = "o", *by_bucket = "b", *by_piece = "p";
};

/// In the order of ids.
result<std::vector<content_id>> ids_in_group(const reader& state, const group_id& group, std::size_t limit = SIZE_MAX,
                                             const content_id& after = {});

// A row of the contents table is either a whole `content` or a member row. `decode<content>` fails on a member row.

/// The group that a row names; empty for a loose content. It decodes nothing else.
std::string_view group_of_row(std::string_view row);
/// Decodes either form without reading the group. A member gets its id, group, owner, bucket name, name, CID,
/// sizes and creation, which is all that indexes and usage need. A member is never removed.
result<content> decode_content_row(std::string_view key, std::string_view row);
/// Omits the last moments of the content's life where they equal those of `group_life`.
std::string encode_member_row(const content& member, const group_id& group, const std::vector<moment>& group_life = {});
/// Completes a result of `decode_content_row` with the fields of its group.
content merge_member(content member, const content_group& group);
/// The content without the fields that a member row has. It keeps the owner, bucket name and life.
content shared_part(content c);
bool same_shared_part(const content& a, const content& b);

/// The revision that the precondition `unchanged` compares for a row of the contents table: the later of the row's
/// and its group's. It calls only `find_raw`. A missing group counts as revision 0.
result<revision> effective_revision(const reader& state, std::string_view row, revision written);

} // namespace weir::records
