#pragma once
// What the upload operations share with the transports' upload streams.
#include "node/operations/core/operation.hpp"

namespace weir::api {

inline constexpr std::uint32_t max_content_copies = 64;

/// The fields that uploads and buckets share.
struct placement_options {
  std::vector<std::string> providers, excluded;
  bool allow_padding = false;
  encryption_choice encryption = encryption_choice::inherit;
  storage_choice storage = storage_choice::inherit;

  void describe(schema::builder& f);
  /// Also errc::forbidden for `allow_padding`, unless the caller is the operator, whose money the approval protects.
  result<provider_filter> checked(const caller& who) const;
};

struct upload_request : placement_options {
  std::string name, bucket;
  std::optional<std::uint32_t> copies;
  bool may_be_dropped = false;
  std::optional<instance_id> instance;
  bool ipfs_indexing = false;
  void describe(schema::builder& f);
};

/// Names an open upload.
struct upload_reference {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "Upload id."); }
};

struct upload_path : upload_reference {
  std::string path;
  void describe(schema::builder& f) {
    upload_reference::describe(f);
    f("path", path, "The path inside the content.");
  }
};

struct open_upload_request : upload_request {
  using response = upload_reference;
  std::uint64_t size = 0;
  void describe(schema::builder& f) {
    upload_request::describe(f);
    f("size", size, "The size of all files, if it is known. The request fails if the disk has no room for them.");
  }
};
struct upload_folder_request : upload_path {
  using response = empty_object;
};
struct upload_symlink_request : upload_path {
  using response = empty_object;
  std::string target;
  void describe(schema::builder& f) {
    upload_path::describe(f);
    f("target", target, "What the link points to.");
  }
};
struct commit_upload_request : upload_reference {
  using response = content;
};
struct abandon_upload_request : upload_reference {
  using response = nothing;
};

result<open_upload> prepare_upload(const context& c, const upload_request& q);
/// errc::not_found also for another owner's upload. HTTP thread only.
result<upload_id> find_upload(const context& c, const upload_reference& q);

} // namespace weir::api
