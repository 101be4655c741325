#pragma once
// The bytes of one object or part on their way to the object store. A small object goes in one message. A larger one
// gets a writer, and memory does not depend on its size as long as the source waits while it is `congested`.
// HTTP thread only.
#include "adapters/http/exchange.hpp"
#include "node/operations/collections/objects.hpp"
#include "storage/hash/md5.hpp"

namespace weir::api {

class object_upload : public std::enable_shared_from_this<object_upload> {
public:
  using status_handler = std::function<void(const status&)>;

  object_upload(context c, owner_id owner) : context_{std::move(c)}, owner_{std::move(owner)} {}

  void write(bytes_view data);
  bool congested() const { return !waiting_.empty() || in_flight_ >= upload_window; }
  /// Calls `next` once, when the upload is no longer congested or has failed.
  void when_ready(status_handler next);
  /// Reads the request's body and passes each piece to `feed`, which calls `write`. Calls `done` once.
  void receive(const http::exchange_ptr& x, const std::function<status(bytes_view)>& feed, status_handler done);

  std::uint64_t size() const { return size_; }
  md5_stream::digest md5() const { return md5_.current(); }

  /// These set the ETag.
  void finish(new_object object, const reply<collection_entry>& done);
  void finish(finish_part part, const reply<multipart_part>& done);

private:
  void flush();
  void open_writer();
  void send(const chunk& data);
  void advance(const error* failure);
  template <class Answer, class Message>
  void finish_with_writer(Message message, const reply<Answer>& done);

  context context_;
  owner_id owner_;
  md5_stream md5_;
  std::uint64_t size_ = 0;
  bytes buffer_;
  std::vector<chunk> waiting_; ///< for the writer to be opened
  std::size_t in_flight_ = 0;
  bool opening_ = false;
  object_writer_ptr writer_;
  status outcome_;
  status_handler ready_;
};

/// The operations that carry the bytes of entries and parts.
operations object_stream_operations();

} // namespace weir::api
