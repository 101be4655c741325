#pragma once
// The requests of the collections service that concern versions and a front end's settings.
#include "actors/collections/requests.hpp"

namespace weir::collections {

/// Changes the tags or the lock of one version in place. errc::not_found; errc::unsupported for a delete marker;
/// errc::precondition for a lock in a collection without object lock; errc::forbidden for a weaker retention;
/// errc::invalid_argument for bad tags or a time that has passed.
struct change_version_request : entry_request {
  using response = collection_entry_view;
  std::string version; ///< empty: the current one
  std::optional<std::vector<entry_tag>> tags;
  std::optional<lock_mode> lock; ///< `none` removes the retention
  unix_ms locked_until;
  std::optional<bool> legal_hold;
  bool bypass_governance = false;
  void describe(schema::builder& f);
};

/// Removes one version or delete marker for good. If it was the newest, the one before it takes its place.
struct remove_version_request : entry_request {
  using response = nothing;
  std::string version;
  bool bypass_governance = false;
  void describe(schema::builder& f);
};

struct restored_entries {
  std::uint64_t restored = 0, deleted = 0;
  void describe(schema::builder& f);
};

/// Writes earlier versions of a folder's files again as new versions. errc::precondition unless versions are on.
struct restore_folder_request : collection_request {
  using response = restored_entries;
  std::string path;
  std::optional<unix_ms> as_of;
  bool delete_newer = false;
  void describe(schema::builder& f);
};

/// Applies the retention rule and the lifecycle rules now.
struct prune_request : collection_request {
  using response = prune_outcome;
  bool dry_run = false;
  void describe(schema::builder& f);
};

/// Removes the entries that a file system could not hold beside `path`: a file where it needs a folder, and the folder
/// of its own name. It is a step of an upload, and no operation.
struct displace_request : entry_request {
  using response = nothing;
};

inline constexpr std::size_t max_document_size = 65'536, max_documents = 16;

/// Stores a `collection_document`. An empty text removes it. errc::too_large.
struct set_document_request : collection_request {
  using response = nothing;
  std::string name, text;
  void describe(schema::builder& f);
};

} // namespace weir::collections
