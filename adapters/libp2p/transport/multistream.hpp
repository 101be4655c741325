#pragma once
// multistream-select 1.0, without I/O: two ends of a connection or stream agree on a protocol.
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <functional>

namespace weir::libp2p {

class negotiation {
public:
  static constexpr std::size_t max_message_size = 1024;
  static constexpr std::size_t max_proposals = 32; ///< that a listener declines before it gives up

  /// Proposes `protocols`, which must not be empty, in their order.
  static negotiation dialer(std::vector<std::string> protocols);
  static negotiation listener(std::function<bool(const std::string&)> supported);

  /// The bytes to send first.
  bytes greeting() const;
  /// Takes one message without its length and appends the answer to `out`. errc::unsupported if the ends have no
  /// protocol in common, errc::protocol for an invalid message.
  status on_message(bytes_view message, bytes& out);
  /// The same for unframed input. It consumes `in` up to the end of the negotiation.
  status feed(bytes_view& in, bytes& out);

  bool done() const { return !selected_.empty(); }
  const std::string& selected() const { return selected_; }

private:
  std::vector<std::string> proposals_;
  std::function<bool(const std::string&)> supported_;
  std::size_t declined_ = 0;
  bool greeted_ = false;
  bytes partial_;
  std::string selected_;
};

} // namespace weir::libp2p
