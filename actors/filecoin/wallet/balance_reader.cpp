#include "actors/filecoin/wallet/balance_reader.hpp"

#include "messages/actors/purse.hpp"

namespace weir {

namespace {

constexpr std::size_t parallel_balances = 8; ///< two chain calls each

/// An address that the chain does not know has zero. After any other error the amount stays `untold`.
template <class Amount>
void take_amount(const result<Amount>& answer, Amount& into) {
  if (answer || answer.error().code == errc::not_found)
    into = answer.value_or({});
}

} // namespace

task<std::vector<wallet_balance>> balance_reader::list(const list_balances& q) {
  std::vector<wallet_balance> found;
  WEIR_CO_CHECK(host_.newest()->each<wallet_address>([&](const stored<wallet_address>& w) {
    if (q.addresses ? std::ranges::count(*q.addresses, w.value.addr) > 0 : w.value.instance.value.empty())
      found.push_back({w.value, untold(), {untold(), {}}});
  }));
  std::size_t next = 0;
  std::vector<task<nothing>> readers;
  while (chain_ && readers.size() < parallel_balances)
    readers.push_back(read_balances(found, next));
  for (auto& reader : readers)
    WEIR_AWAIT_CHECK(std::move(reader));
  co_return found;
}

/// Fills in the entries from `next` on, which several of these tasks share. It does not fail.
task<nothing> balance_reader::read_balances(std::vector<wallet_balance>& all, std::size_t& next) {
  while (next < all.size()) {
    auto& entry = all[next++];
    auto escrow = chain_.ask(chain::get_market_balance{entry.wallet.addr});
    WEIR_AWAIT_RESULT(const auto balance, chain_.ask(chain::get_balance{entry.wallet.addr}));
    WEIR_AWAIT_RESULT(const auto market, std::move(escrow));
    take_amount(balance, entry.balance);
    take_amount(market, entry.market);
  }
  co_return nothing{};
}

} // namespace weir
