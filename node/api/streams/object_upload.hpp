#pragma once
// The bytes of one object or part on their way to the object store. A small object goes in one message, and a larger
// one gets a writer. HTTP thread only.
#include "actors/collections/objects.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "node/operations/collections/collections.hpp"
#include "storage/hash/md5.hpp"

namespace weir::api {

class object_upload {
public:
  /// `c` outlives the upload, and the upload outlives its tasks.
  object_upload(const context& c, owner_id owner) : context_{c}, owner_{std::move(owner)} {}

  /// For a body that names its owner itself. Call it before the first `write`.
  void set_owner(owner_id owner) { owner_ = std::move(owner); }
  void write(bytes_view data);
  /// `upload_pump::receive`, within the budget for request bodies. An announced `size` must fit the disk first.
  task<nothing> receive(http::exchange_ptr x, std::function<status(bytes_view)> feed, std::uint64_t size = 0);
  /// The source of the bytes waits for it.
  upload_pump& pump() const { return *pump_; }
  md5_stream::digest md5() const { return md5_.current(); }

  /// These set the ETag.
  task<collection_entry> finish(new_object object);
  task<multipart_part> finish(finish_part part);

private:
  void open_writer();
  task<collection_entry> put_small(put_small_objects request);
  template <class Message>
  task<answer_to<object_writer_actor, Message>> finish_with_writer(Message message);

  const context& context_;
  owner_id owner_;
  md5_stream md5_;
  std::shared_ptr<upload_pump> pump_ = std::make_shared<upload_pump>();
  std::shared_ptr<collections::object_writer_ptr> writer_; ///< null until one is requested, which then appears in it
};

/// `collections::prepare_object`, and errc::unsupported when this node's role takes no uploads.
result<new_object> prepare_object(const context& c, const collection& into, const std::string& path,
                                  std::vector<entry_header> headers, const entry_condition& condition,
                                  std::uint64_t size);

struct put_entry_request : entry_request, collections::object_metadata {
  bool overwrite = false, displace = false;
  void describe(schema::builder& f);
};

struct put_part_request : collections::multipart_request {
  std::uint32_t number = 0;
  void describe(schema::builder& f);
};

/// The operations that carry the bytes of entries and parts.
operations object_stream_operations();

} // namespace weir::api
