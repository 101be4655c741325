#pragma once
// The requests of the collections service, and their responses. A field `id` takes the id of a collection or the name
// of one of the caller's. Another owner's collection is errc::not_found.
#include "actors/collections/multipart_store.hpp"
#include "actors/collections/policy_requests.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id collections{"collections"};
} // namespace weir::service_ids

namespace weir::collections {

// Views

/// The folder that a backup mirrors into a collection.
struct backup_source {
  std::string host, source, folder;
  void describe(schema::builder& f);
};

struct collection_view : collection {
  collection_policy policy{};
  version_totals old{};
  std::string warning{};
  std::optional<prune_outcome> would_remove{}; ///< set by a dry run of a change
  std::optional<backup_source> backup{};
  std::string access{}; ///< of the caller's grant

  static result<collection_view> of(const records::reader& state, collection record);
  void describe(schema::builder& f);
};

struct collection_entry_view : collection_entry {
  std::string type;                  ///< "file", or "folder" for a group of paths in a listing
  schema::map<std::string> metadata; ///< `headers`, as JSON has them
  std::string verdict{};             ///< set when files are listed or shown
  bool offloaded = false;            ///< set together with `verdict`
  std::uint64_t files = 0;           ///< of a folder, when a listing is asked for totals
  std::string mtime{};
  file_mode file{};
  std::string version_id{}; ///< empty for a folder
  bool latest = false, delete_marker = false;
  unix_ms replaced{};
  std::optional<epoch> replaced_epoch{};
  version_lock lock{};
  std::vector<entry_tag> tags{};
  std::optional<unix_ms> as_of{}, kept_until{}; ///< set together with `verdict`
  bool needs_source = false;                    ///< set together with `verdict`
  std::string chunker{}, writer{}, warning{};

  /// The view of a current entry.
  static collection_entry_view of(const collection_entry& entry);
  void describe(schema::builder& f);
};

struct found_version;
collection_entry_view view_of(const found_version& version);

struct changed_entries {
  std::uint64_t entries = 0;
  void describe(schema::builder& f) { f("entries", entries, "The number of entries that were changed."); }
};

struct multipart_view : multipart_upload {
  schema::map<std::string> metadata;

  static multipart_view of(const multipart_upload& upload);
  void describe(schema::builder& f);
};

// Collections

struct collection_request {
  static constexpr auto service = service_ids::collections;
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The id or the name of the collection."); }
};

struct create_request {
  static constexpr auto service = service_ids::collections;
  using response = collection_view;
  std::string name, description;
  bool allow_duplicate_name = false;
  encryption_choice encryption = encryption_choice::inherit;
  storage_choice storage = storage_choice::inherit;
  policy_change policy{}; ///< applied to the node's default
  void describe(schema::builder& f);
};

struct change_request : collection_request {
  using response = collection_view;
  std::string name;
  std::optional<std::string> description;
  std::optional<encryption_choice> encryption{};
  std::optional<storage_choice> storage{};
  policy_change policy{};
  bool dry_run = false;
  void describe(schema::builder& f);
};

struct remove_request : collection_request {
  using response = nothing;
  bool force = false;         ///< removes its entries first
  bool keep_contents = false; ///< keeps even the contents that the entries own
  bool bypass_governance = false;
  void describe(schema::builder& f);
};

struct commit_request : collection_request {
  using response = collection_view;
};

// Entries

struct entry_request : collection_request {
  std::string path;
  void describe(schema::builder& f);
};

/// Names the current file at a path, or an older version of it.
struct version_selector : entry_request {
  std::string version{};
  std::optional<unix_ms> as_of{};
  void describe(schema::builder& f);
};
/// Adds the field `asOf`.
void describe_as_of(schema::builder& f, std::optional<unix_ms>& as_of);

struct link_request : entry_request {
  using response = collection_entry_view;
  content_id content;
  bool overwrite = false;
  void describe(schema::builder& f);
};

/// The most entries that one request can list.
inline constexpr std::size_t max_listed_entries = 1000;

/// Links all of the contents or none. errc::already_exists when a path is taken.
struct link_many_request : collection_request {
  using response = changed_entries;
  struct item {
    std::string path;
    content_id content;
    void describe(schema::builder& f);
  };
  std::vector<item> entries;
  bool overwrite = false;
  void describe(schema::builder& f);
};

/// The last step of an upload that names a collection: the entry owns the new content. It is not an operation, because
/// an upload-only key may send it, and must not give an older content to an entry.
struct link_upload_request : link_request {};

struct relocate_request : collection_request {
  using response = changed_entries;
  std::string from, to, into;
  bool recursive = false, overwrite = false;
  void describe(schema::builder& f);
};
struct move_request : relocate_request {};
struct copy_request : relocate_request {};

/// The fields that describe a file's bytes.
struct object_metadata {
  std::string content_type, mtime;
  std::vector<entry_header> other_headers{}; ///< set only by the S3 API, which has checked their names
  file_mode file{};
  std::string change_stamp{}, attributes{};
  void describe(schema::builder& f);
  std::vector<entry_header> headers(std::string_view path = {}) const;
};

/// Copies one entry to `path`. The copy shares the content, so no bytes are read, even of an offloaded one.
struct copy_one_request : entry_request, object_metadata {
  using response = collection_entry_view;
  std::string source_collection, source, source_etag;
  entry_condition condition;
  bool replace_metadata = false;
  std::string source_version{};
  // These are set only by the S3 API.
  std::optional<std::vector<entry_tag>> tags{}; ///< instead of the source's
  version_lock lock{};                          ///< the source's lock is never copied
  void describe(schema::builder& f);
};

struct remove_entries_request : collection_request {
  using response = changed_entries;
  std::string path;
  content_id content;
  bool recursive = false, all = false, keep_contents = false;
  void describe(schema::builder& f);
};

struct removal_outcomes {
  struct item {
    std::string path;
    errc code = errc::none;
    std::string message{};
    std::string version{};      ///< that was removed, or of the delete marker that was added
    bool delete_marker = false; ///< `version` is one
    void describe(schema::builder& f);
  };
  std::vector<item> items;
  void describe(schema::builder& f) { f("items", items, "One for each entry of the request, in the same order."); }
};

/// An entry that does not exist counts as removed. The error of one entry does not affect the others.
struct remove_many_request : collection_request {
  using response = removal_outcomes;
  struct item {
    std::string path, etag;
    std::string version{}; ///< removes this version for good
    void describe(schema::builder& f);
  };
  std::vector<item> entries;
  bool bypass_governance = false;
  bool always_mark = false; ///< set only by the S3 API: a path without an entry gets a delete marker too
  void describe(schema::builder& f);
};

// Multipart uploads

struct begin_multipart_request : entry_request, object_metadata {
  using response = multipart_view;
  std::uint64_t size = 0;
  void describe(schema::builder& f);
};

/// Names an unfinished multipart upload.
struct multipart_request : entry_request {
  std::string upload;
  void describe(schema::builder& f);
};

struct complete_multipart_request : multipart_request {
  using response = collection_entry_view;
  std::uint32_t parts = 0;
  bool overwrite = false;
  // These are set only by the S3 API.
  std::string etag{};                           ///< that the entry at the path must have
  std::vector<multipart_part> verified_parts{}; ///< stored parts to join, instead of those from 1 to `parts`
  std::vector<entry_header> checksum{};         ///< headers that record the checksum of `verified_parts`
  bool displace = false;                        ///< see `displace_request`; not for the S3 API
  void describe(schema::builder& f);
};

struct abort_multipart_request : multipart_request {
  using response = nothing;
};

} // namespace weir::collections
