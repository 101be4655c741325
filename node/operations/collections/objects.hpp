#pragma once
// Uploads into a collection, whole or in parts: what the routes of /api/v1 share with the S3 API.
#include "node/operations/collections/collections.hpp"

namespace weir::api {

/// A writer of the object store. It is aborted when this object is destroyed, unless it has begun to commit.
class object_writer_handle {
public:
  explicit object_writer_handle(object_writer_actor actor) : actor_{std::move(actor)} {}
  object_writer_handle(const object_writer_handle&) = delete;
  object_writer_handle& operator=(const object_writer_handle&) = delete;
  ~object_writer_handle();
  const object_writer_actor& actor() const { return actor_; }

private:
  object_writer_actor actor_;
};
using object_writer_ptr = std::shared_ptr<object_writer_handle>;

status open_object_writer(const context& c, const owner_id& owner, const reply<object_writer_ptr>& done);

/// Checks what can be checked before the bytes arrive: the path, the headers, the condition and the owner's quota.
result<new_object> prepare_object(const context& c, const collection& into, const std::string& path,
                                  std::vector<entry_header> headers, const entry_condition& condition,
                                  std::uint64_t size);

/// The fields that describe a file's bytes.
struct object_metadata {
  std::string content_type, mtime;
  void describe(schema::builder& f);
  std::vector<entry_header> headers() const;
};

/// Names an unfinished multipart upload.
struct multipart_request : entry_request {
  std::string upload;
  void describe(schema::builder& f);
};

struct part_view : multipart_part {
  void describe(schema::builder& f);
};

struct found_multipart {
  collection into;
  multipart_upload upload;
};
result<found_multipart> find_multipart(const context& c, const multipart_request& q);

status begin_multipart_upload(const context& c, const collection& into, const std::string& path,
                              std::vector<entry_header> headers, const reply<multipart_upload>& done);
/// The MD5 of the parts' MD5s, a dash and their number, as S3 has it.
std::string multipart_etag(const std::vector<multipart_part>& parts);
status complete_multipart_upload(const context& c, const found_multipart& found, std::vector<multipart_part> parts,
                                 const entry_condition& condition, const reply<collection_entry>& done);
status abort_multipart_upload(const context& c, const found_multipart& found, const reply<nothing>& done);

} // namespace weir::api
