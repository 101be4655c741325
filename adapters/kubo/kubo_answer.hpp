#pragma once
// What the answers of Kubo's HTTP RPC mean (internal to adapters/kubo). It has one status for every failure, and
// only the message tells them apart.
#include "adapters/clients/peer.hpp"

namespace weir::clients {

/// For people, in errors.
inline constexpr const char* kubo_peer = "The IPFS node";

/// `said`: Kubo's message.
error error_in_words(const std::string& said, int status);
/// Of an answer with another status than 200.
error kubo_refusal(int status, const std::string& body);
/// Of a line of an answer that is a stream of JSON.
status line_problem(const json::value& line);

/// One response while it arrives. Kubo reports an error that comes after the status in a trailer.
struct kubo_response {
  std::function<status(bytes_view)> receiver; ///< gets the body of a success, until it returns an error
  int code = 0;
  std::string refusal{}, trailer{};
  status received{};

  /// Returns whether more of the body is needed.
  bool add(bytes_view part);
  status outcome(const status& transfer) const;
};

} // namespace weir::clients
