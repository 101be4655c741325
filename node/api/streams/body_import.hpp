#pragma once
// Streams a request body into unpinned blocks. One part of the body is hashed and written while the next is received,
// and no further, so an import holds about 4 MiB.
#include "node/api/core/http_call.hpp"
#include "node/operations/dag/block_import.hpp"
#include "storage/car/car_parser.hpp"

namespace weir::api {

/// Turns bytes into blocks. It runs on the importer's thread.
class body_decoder {
public:
  virtual ~body_decoder() = default;
  virtual status feed(bytes_view data) = 0;
  virtual status finish() = 0;
};

struct import_job {
  std::shared_ptr<block_import> blocks;
  std::shared_ptr<body_decoder> decoder; ///< writes to `blocks->sink()`
  /// Optional. Called between two parts, when the decoder is idle. The import waits until `resume` is called.
  std::function<void(const std::function<void()>& resume)> between_parts;
  /// After a success the decoder is idle and the blocks are durable. After an error it may still be running.
  std::function<void(const status&)> done;
};

void import_body(const http_call& c, import_job job);

/// Writes the verified blocks of one CAR after another.
class car_decoder : public body_decoder {
public:
  explicit car_decoder(block_sink& sink) : sink_{sink} {}

  status feed(bytes_view data) override;
  /// Ends a CAR. The next bytes start another.
  status finish() override;

  std::vector<cid> roots; ///< of all headers, each once; at most 10,000
  std::uint64_t blocks = 0, block_bytes = 0;

private:
  car_parser& parser();

  block_sink& sink_;
  std::unique_ptr<car_parser> parser_;
};

} // namespace weir::api
