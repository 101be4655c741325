#pragma once
// What is told of a deal whenever something happens to it.
#include "actors/support/committer.hpp"

namespace weir {

status say_deal(const records::reader& state, transaction_builder& t, event_kind kind, const deal& d);

} // namespace weir
