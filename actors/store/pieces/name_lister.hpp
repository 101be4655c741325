#pragma once
// Produces the name lists of one packing from one snapshot. It reads and encodes the names of each content once, and
// keeps the lines in a spool. Every call blocks.
#include "actors/model/pieces/plan.hpp"
#include "actors/store/pieces/block_reuse.hpp"
#include "actors/store/pieces/content_names.hpp"
#include "actors/store/pieces/line_spool.hpp"
#include "actors/store/pieces/name_carrier.hpp"
#include "actors/support/domain.hpp"
#include "storage/encrypted/name_list.hpp"

#include <map>
#include <set>

namespace weir {

class name_lister {
public:
  /// `d.archive` must be set.
  static result<name_lister> create(const domain& d, const bucket_id& bucket, std::filesystem::path spool);

  const snapshot& state() const { return state_; }
  /// Adds the content with the next `number`, sets `planned.names`, and returns its first path. `c` is its record
  /// in `state`, or null. The names that exceed `room` are left out of all lists.
  result<std::string> add(content_blocks& planned, const content* c, const indexed_names& names, std::uint64_t room);
  /// The lines of these contents name the earlier pieces that have their last parts.
  void set_reused(reused_parts reused) { reused_ = std::move(reused); }
  /// Streams the list of a piece, without its HMAC. Each content must have been added.
  status write(const planned_segment& car, const byte_sink& out) const;
  /// Lines of at most `room` bytes with the names that contents of other pieces have got. Call it after all `add`.
  carried_names carry(const planned_segment& car, std::uint64_t room);
  /// For the piece's record. It is empty if the list lacks a name.
  listed_names origin_of(const planned_segment& car) const;

private:
  explicit name_lister(std::filesystem::path spool) : spool_{std::move(spool)} {}

  status write_content_line(const planned_part& part, std::string_view spooled, const byte_sink& out) const;

  snapshot state_;
  encrypted::name_list_header header_;
  std::shared_ptr<std::vector<content_id>> added_ = std::make_shared<std::vector<content_id>>();
  std::unique_ptr<name_carrier> carrier_;
  /// For each content its line, and then those of its names. A reference precedes its first name in each collection.
  line_spool spool_;
  std::vector<std::uint64_t> starts_;                                ///< in `spool_`, by the content's number
  std::map<std::string, std::string, std::less<>> collection_lines_; ///< by their references
  std::set<std::uint32_t> truncated_;                                ///< the contents whose names are not all listed
  reused_parts reused_;
};

} // namespace weir
