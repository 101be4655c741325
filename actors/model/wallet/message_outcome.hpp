#pragma once
// Whether a chain message has ended, and how.
#include "messages/types/records.hpp"

namespace weir {

/// Its nonce is used at a final tipset, but the chain node no longer finds its receipt. It is never sent again.
inline bool is_settled_message(const chain_message& m) {
  return m.state == message_state::sent && m.problem.code == errc::outcome_unknown;
}

/// Without a receipt a message counts as made, so that no payment is repeated.
inline bool counts_as_made(const chain_message& m) {
  return m.state == message_state::landed || is_settled_message(m);
}

inline bool has_message_ended(const chain_message& m) {
  return counts_as_made(m) || m.state == message_state::failed;
}

} // namespace weir
