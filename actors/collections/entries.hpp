#pragma once
// Reads and transactions of collections, as plain functions of the records. The caller has checked who may use the
// collection. Every change to entries also rewrites the collection's record, which orders concurrent changes.
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/entry_attributes.hpp"
#include "actors/support/committer.hpp"
#include "actors/support/service/access.hpp"
#include "messages/actors/collections.hpp"
#include "messages/types/collections.hpp"
#include "messages/types/records.hpp"

#include <optional>

namespace weir::collections {

inline constexpr std::size_t max_path = 1024;
inline constexpr std::size_t max_name = 255;
inline constexpr std::size_t max_description = 4096;
inline constexpr std::size_t max_header_bytes = 8192; ///< of one entry, names and values together
inline constexpr std::size_t max_internal_header_bytes = 524'288;
/// One transaction removes a content together with its entries and old versions, which limits their number.
inline constexpr std::size_t max_entries_per_content = 4096;
/// Only a restore with full access may use the further places, so an append-only key cannot take them first.
inline constexpr std::size_t max_entries_after_restore = max_entries_per_content + 512;

/// A path is 1 to 1024 bytes of UTF-8 without NUL. errc::invalid_path, errc::too_large.
status check_path(std::string_view path);
/// errc::too_large, errc::invalid_argument.
status check_headers(const std::vector<entry_header>& headers);

/// The owner's collection with this name: the first that had it, or else any.
result<std::optional<collection>> find_by_name(const records::reader& state, const owner_id& owner,
                                               const std::string& name);
/// errc::forbidden if the caller's key is limited to a bucket, and `id` is neither its name nor its id.
status check_bucket_limit(const caller& who, const records::reader& state, const std::string& id);
/// The collection with this id, or the caller's with this name. errc::not_found also for another owner's. Every way
/// to a collection leads through here, so it also checks the bucket limit.
result<collection> find_collection(const caller& who, const records::reader& state, const std::string& id);

/// The prefix of the paths in a folder.
inline std::string as_folder(const std::string& path) {
  return path.empty() || path.ends_with('/') ? path : path + "/";
}

struct list_query {
  std::string prefix;
  std::string delimiter; ///< paths that have it after the prefix are grouped into one folder; empty lists every path
  std::string after;     ///< a path or a folder of the previous page
  std::size_t limit = 1000;
  std::string search{}; ///< only paths that contain this text, in any case; a page may then be short
};
struct listing {
  std::vector<collection_entry> entries;
  std::vector<std::string> folders; ///< each ends with the delimiter
  std::string next;                 ///< `after` for the next page; empty on the last
};
/// Lists in the order of the paths' bytes. A folder costs one seek, however many entries it has.
result<listing> list(const records::reader& state, const collection_id& id, const list_query& query);

/// errc::already_exists when the owner has a collection of this name, unless `allow_duplicate_name`.
result<transaction_builder> create_collection(const records::reader& state, const collection& made,
                                              bool allow_duplicate_name);
/// Changes the name, the description or the committed root. `change` is given the current record.
result<transaction_builder> change_collection(const records::reader& state, const collection_id& id,
                                              const std::function<void(collection&)>& change);
/// errc::precondition while it has entries or old versions.
result<transaction_builder> remove_collection(const records::reader& state, const collection_id& id);

status check_condition(const records::reader& state, const collection_id& id, const std::string& path,
                       const entry_condition& condition);

/// When a change happens; a content that it removes records this.
using change_time = clock_reading;

/// Puts a content of the collection's owner at a path, in place of what is there. The entry gets the content's CID and
/// size, and an ETag if it has none. A collection with versions keeps the replaced entry.
result<transaction_builder> put_entry(const records::reader& state, collection_entry& entry,
                                      const entry_condition& condition, const change_time& when,
                                      std::size_t max_references = max_entries_per_content);
/// Succeeds when there is no such entry. With `keep_content` the content stays even if the entry owns it.
/// A collection with versions keeps the entry, behind a delete marker.
result<transaction_builder> remove_entry(const records::reader& state, const collection_id& id, const std::string& path,
                                         bool keep_content, const change_time& when);

/// One step of deleting an account: removes up to 500 of the owner's versions or one collection, and no content.
/// The transaction is empty when nothing is left.
result<transaction_builder> remove_some_of(const records::reader& state, const owner_id& owner,
                                           const change_time& when = {});

} // namespace weir::collections
