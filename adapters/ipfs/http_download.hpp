#pragma once
// One request to a trustless gateway (https://specs.ipfs.tech/http-gateways/trustless-gateway/), for a block or for the
// CAR of the DAG below it. Workers verify every block. Destroying the download cancels it. Loop thread only.
#include "adapters/ipfs/retrieval_context.hpp"

namespace weir::ipfs {

class http_download : public std::enable_shared_from_this<http_download> {
public:
  /// Gets the next verified blocks, and in the last call the outcome. It is never called from inside another call.
  using listener = std::function<void(http_download&, std::vector<libp2p::received_block>)>;

  http_download(retrieval_context& context, cid block, bool as_car, listener on_blocks);
  http_download(const http_download&) = delete;
  http_download& operator=(const http_download&) = delete;
  ~http_download();

  void start(const http_endpoint& from, bool is_parallel);
  /// While the download is held it verifies nothing, and soon stops reading.
  void hold(bool is_held);

  const cid id;
  const bool is_car;
  const loop::milliseconds started;
  int http_status = 0;                ///< zero until the host has answered
  std::chrono::seconds retry_after{}; ///< as the host asks
  std::optional<status> outcome;      ///< set before the last call of the listener

private:
  struct decoder;
  void on_head(const http::client_head& head);
  void on_data(bytes_view data);
  void decode_next();

  retrieval_context& context_;
  listener on_blocks_;
  std::shared_ptr<decoder> decoder_;
  http::call_ptr call_;
  bytes unread_;
  std::optional<status> call_outcome_;
  bool is_decoding_ = false, is_held_ = false;
};

} // namespace weir::ipfs
