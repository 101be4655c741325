#pragma once
// The messages of AutoNAT v2 (https://github.com/libp2p/specs/blob/master/autonat/autonat-v2.md).
#include "adapters/libp2p/core/address.hpp"

namespace weir::libp2p {

inline constexpr const char *autonat_request_protocol = "/libp2p/autonat/2/dial-request",
                            *autonat_dial_back_protocol = "/libp2p/autonat/2/dial-back";

struct autonat_message {
  /// The numbers are those of the fields that hold each kind.
  enum class kind : std::uint8_t { dial_request = 1, dial_response, data_request, data_response };

  static constexpr std::size_t max_size = 8192, max_addresses = 50;
  /// A server may ask for this much padding before it dials an IP address other than the client's.
  static constexpr std::size_t max_data = 100'000, max_data_part = 4096;
  static constexpr std::uint64_t ok = 200;
  static constexpr std::uint64_t request_rejected = 100, dial_refused = 101; ///< values of `response_status`
  static constexpr std::uint64_t dial_error = 100, dial_back_error = 101;    ///< values of `dial_status`

  kind type = kind::dial_request;
  std::vector<bytes> addresses{}; ///< binary, so that an unreadable one keeps its index
  std::uint64_t nonce = 0;
  std::uint64_t response_status = 0, dial_status = 0;
  std::uint64_t address_index = 0; ///< in a dial response and a data request
  std::uint64_t data_size = 0;     ///< in a data request and a data response

  bytes encode() const;
  /// Ignores addresses after the first `max_addresses`. errc::malformed.
  static result<autonat_message> decode(bytes_view encoded);
};

/// The one message that a server sends on the connection that it has dialed.
bytes encode_dial_back(std::uint64_t nonce);
result<std::uint64_t> decode_dial_back(bytes_view encoded);

} // namespace weir::libp2p
