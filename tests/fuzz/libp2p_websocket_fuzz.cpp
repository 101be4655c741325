// The WebSocket handshake and framing of libp2p. The first byte selects the role, and the second the size of each read.
#include "adapters/libp2p/transport/websocket_codec.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

/// The content, or nothing after an error.
std::optional<bytes> read_in_steps(bool is_client, bytes_view in, std::size_t step) {
  libp2p::websocket_codec codec{is_client};
  bytes wire, content;
  fuzz::require(!is_client || codec.request("peer.test:80", wire).ok());
  for (; !in.empty(); in = in.subspan(std::min(step, in.size())))
    if (!codec.receive(in.first(std::min(step, in.size())), wire, content))
      return std::nullopt;
  return content;
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size < 2)
    return 0;
  const bool is_client = (data[0] & 1) != 0;
  const bytes_view in{data + 2, size - 2};
  const auto whole = read_in_steps(is_client, in, size);
  fuzz::require(whole == read_in_steps(is_client, in, std::size_t{1} + data[1]));
  // Recorded bytes cannot answer a client's fresh key.
  fuzz::require(!whole || whole->size() <= (is_client ? 0 : in.size()));
  return 0;
}
