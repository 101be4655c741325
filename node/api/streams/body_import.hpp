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

/// `decoder` writes to `blocks->sink()`. Between two parts it is idle, and the import waits for `between_parts`, which
/// may be null. After a success it is idle and the blocks are durable. After an error it may still be running.
task<nothing> import_body(http_call c, std::shared_ptr<block_import> blocks, std::shared_ptr<body_decoder> decoder,
                          std::function<task<nothing>()> between_parts = {});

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
