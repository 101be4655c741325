#pragma once
// Finds the names that no name list has, because their contents lie in other pieces: renamed files, and duplicates.
// Each piece records the ranges of revisions that its list has carried, so the names of a retired piece are carried
// again. Every call blocks.
#include "actors/support/domain.hpp"
#include "storage/encrypted/name_list.hpp"

#include <map>
#include <set>

namespace weir {

/// The lines for one list.
struct carried_names {
  std::string lines;
  std::vector<revision> ranges; ///< for `listed_names::carried`
  std::set<owner_id> owners{};  ///< of the contents and collections in the lines
};

class name_carrier {
public:
  static constexpr std::uint64_t max_size = 16 << 20; ///< of the lines in one list
  static constexpr std::size_t max_ranges = 64;       ///< in the record of one piece
  static constexpr std::size_t max_changes = 100'000; ///< in memory at once
  static constexpr int max_rounds = 20;               ///< of so many changes for one list; the next list continues

  /// The arguments must outlive it. `is_packed_now` is true for the contents that this packing lists itself.
  name_carrier(const records::record_store& store, const records::reader& state, std::string lineage,
               std::function<bool(const content_id&)> is_packed_now)
      : store_{store}, state_{state}, lineage_{std::move(lineage)}, is_packed_now_{std::move(is_packed_now)} {}

  /// The oldest changes whose lines fit `room` bytes. A later call continues after them.
  result<carried_names> take(std::uint64_t room);

private:
  /// A row that was written at `at`. Its `id` is that of a content, or for the table of collections that of one.
  struct change {
    revision at;
    table_id table;
    std::string id;
    friend auto operator<=>(const change&, const change&) = default;
  };
  /// Where a content was packed, and for which bucket.
  struct origin {
    bucket_id bucket;
    bool is_wanted = false; ///< it is to be encrypted, or it is in an encrypted piece
    bool is_packed = false;
    revision listed_at{}; ///< of its own list; 0 if that is of another history, or if it shares another's piece
    revision packed_at{};
  };
  struct written_lines;

  status find_uncarried_ranges();
  status find_changes();
  status read_journal();
  status scan_tables();
  void add_change(table_id table, std::string_view key, std::string_view value, revision at);
  result<origin> origin_of(const content& c, const cid& piece_id);
  result<std::optional<origin>> find_origin(const std::string& id);
  result<bool> is_unlisted(const change& changed);
  result<bool> append(const change& changed, std::uint64_t room, written_lines& out);

  const records::record_store& store_;
  const records::reader& state_;
  std::string lineage_;
  std::function<bool(const content_id&)> is_packed_now_;
  bool is_prepared_ = false;
  std::map<revision, revision> uncarried_; ///< the start of each range, which is not part of it, by its end
  std::set<change> changes_;               ///< all in `uncarried_` between the two revisions below
  revision examined_{}, complete_before_{1};
  std::map<std::string, origin, std::less<>> group_origins_;
};

} // namespace weir
