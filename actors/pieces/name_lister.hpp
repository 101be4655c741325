#pragma once
// Produces the name lists of one packing from one snapshot. It reads the names again for each use instead of keeping
// them: to reserve their room, to size a list and to write it. Every call blocks.
#include "actors/pieces/plan.hpp"
#include "actors/support/domain.hpp"
#include "storage/encrypted/name_list.hpp"

#include <map>

namespace weir {

/// The contents ordered by the collection and path of their first name, so that a folder lies in one range of a piece.
/// Contents without a path come first, in their given order.
result<std::vector<const content*>> in_path_order(const records::reader& state, const std::vector<content>& contents);

class name_lister {
public:
  /// `d.archive` must be set.
  static result<name_lister> create(const domain& d, const bucket_id& bucket);

  /// The most bytes that the content adds to a list. The names that exceed `room` are left out of all lists.
  result<std::uint64_t> reserve(const content_blocks& planned, std::uint64_t room);
  /// Streams the list of a piece, without its HMAC. Each content must have been reserved.
  status write(const planned_segment& car, const byte_sink& out) const;
  /// For the piece's record. It is empty if the list lacks a name, or if older members could not read the record.
  listed_names origin_of(const planned_segment& car) const;

private:
  name_lister() = default;

  std::shared_ptr<const records::reader> state_;
  encrypted::name_list_header header_;
  bool may_record_ = false;
  std::map<collection_id, std::string> collection_lines_;
  std::map<content_id, std::size_t> truncated_; ///< how many names are listed, where that is not all
};

} // namespace weir
