#pragma once
// The one rule for whether the seed words would bring data back under its present name.
//
// The catalog covers a name that has not changed since its newest retrievable part. A name list covers a name that has
// not changed since the content was packed. Only the catalog knows that a name is gone.
#include "actors/recovery/catalog/catalog_review.hpp"
#include "messages/types/entry_versions.hpp"

#include <map>

namespace weir::recovery {

/// Whether a recovery would find the contents that were packed into the piece, with their names of that time.
/// `placed` is the newest revision of their placements. It blocks.
result<bool> is_packing_recoverable(const records::reader& state, const catalog_survey& survey, const piece& p,
                                    revision placed);

/// Every function blocks. The constructor's arguments must outlive the object.
class name_coverage {
public:
  /// `review` is that of `state`.
  name_coverage(const records::record_store& store, const records::reader& state, const catalog_review& review,
                const std::atomic<bool>& stopping);

  /// Whether the collection would have its name, and no entry that was deleted at, above or below `path`.
  result<bool> covers_folder(const collection_id& id, const std::string& path);
  /// Whether the collection would have its present rules, and the versions below `path` their present holds.
  result<bool> covers_rules(const collection_id& id, const std::string& path);
  /// An entry of a folder that is covered. With `as_of`, the entry is the version of that time.
  result<bool> covers_entry(const collection_entry& entry, std::optional<unix_ms> as_of);
  /// Whether all entries of a group's members are covered, given upper bounds of the revisions that wrote the entries
  /// and the placements. If not, some of them may be.
  result<bool> covers_group(const content_id& member, revision named_at, revision placed_at) {
    return covers(member, named_at, placed_at);
  }
  /// False if nothing is covered that lies only in this piece, which may be empty.
  result<bool> may_cover_piece(const cid& id);
  result<bool> covers_content(const content_id& id);
  /// For a data set or an FFS CID, which no name list has: its record, and each of its contents.
  result<bool> covers_record(table_id table, const std::string& key);
  result<bool> covers_data(const content_id& id) { return covers(id, {}); }
  /// Whether a recovery would open the content's pieces without the catalog. It rebuilds a data set from those.
  result<bool> finds_pieces(const content_id& id);

  /// A recovery gets the records of this revision; 0 if it gets none.
  revision through() const { return through_; }
  /// Whether an answer so far has rested on the catalog, and so ends with its deals.
  bool has_used_catalog() const { return has_used_catalog_; }

private:
  struct piece_facts {
    bucket_id bucket;
    bool is_found = false;
    bool has_placements = false; ///< a recovery can read them from the piece
    revision listed_at{};        ///< 0 unless a recovery would apply its name list
  };

  result<bool> covers(const content_id& id, revision named_at, revision placed_at = {});
  result<piece_facts> facts_of(const cid& id);
  bool was_waiting(const content_id& id) const;
  result<bool> was_placed_in(const content_id& id, const cid& piece_id) const;
  result<bool> was_placed_as_before_move(const content_id& id) const;
  result<revision> last_renaming(table_id table, const std::string& key) const;

  const records::record_store* store_;
  const records::reader* state_;
  const catalog_survey* survey_;
  const std::atomic<bool>* stopping_;
  revision through_{};         ///< a recovery gets the records of this revision
  revision unchanged_until_{}; ///< and no change that counts was made from then up to this one
  unix_ms through_time_{};
  bool uses_lists_ = false, has_used_catalog_ = false;
  std::map<cid, piece_facts> pieces_;
};

} // namespace weir::recovery
