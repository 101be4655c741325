#pragma once
// Decides where the replayed catalog outranks a name list. Up to its first missing part, the catalog is exact. Each
// part after that knows only the rows that it has or deletes.
#include "actors/model/catalog/part_format.hpp"
#include "storage/encrypted/name_list.hpp"
#include "storage/records/version_tables.hpp"

#include <unordered_map>

namespace weir::recovery {

/// Whether the list was read from the state that the part ends with, or from an earlier one.
bool precedes(const encrypted::name_list_header& list, const catalog_part& part);

class catalog_coverage {
public:
  /// `applied` is in the order of the replay.
  explicit catalog_coverage(std::vector<catalog_part> applied);

  /// The number of parts before the first gap.
  std::size_t exact_parts() const { return exact_; }
  bool has_gap() const { return exact_ < applied_.size(); }
  /// Notes a row or a deletion of a part after the first gap. Call it in the order of the parts. It keeps a hash of
  /// each key that a list could have.
  void add_row(std::size_t part, const mutation& row);

  /// Whether the catalog has everything that the node knew when it wrote the list.
  bool covers(const encrypted::name_list_header& list) const;
  /// Whether the catalog's record under this record's key, or its absence, is at least as new as the list.
  template <class R>
  bool outranks(const encrypted::name_list_header& list, const R& record) const {
    return covers(list)
           || (has_gap() && has_later_row(list, records::table_of<R>::id, records::table_of<R>::encoded_key(record)));
  }

private:
  bool has_later_row(const encrypted::name_list_header& list, table_id table, const std::string& key) const;

  std::vector<catalog_part> applied_;
  std::size_t exact_ = 0;
  std::unordered_map<std::uint64_t, std::size_t> last_parts_;
};

} // namespace weir::recovery
