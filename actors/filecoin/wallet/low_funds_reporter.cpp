#include "actors/filecoin/wallet/low_funds_reporter.hpp"

#include "storage/filecoin/address_text.hpp"
#include "storage/records/groups/belongings.hpp"

namespace weir {

using records::fact;

void low_funds_reporter::report(const address& wallet, const std::string& text) {
  if (!reported_.insert(wallet).second)
    return;
  auto emitted = std::make_shared<bool>(false);
  auto build = [wallet, text, emitted](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto owner, records::owner_of(state, wallet));
    if (!std::exchange(*emitted, true))
      t.say(event_kind::wallet_low, filecoin::to_text(wallet), std::move(owner), {fact("message", text)});
    return t;
  };
  host_.run_detached(filecoin::to_text(wallet), host_.commit(build));
}

} // namespace weir
