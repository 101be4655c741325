#include "actors/datasets/replication/chain_deals.hpp"

namespace weir::datasets {

task<chain_deals> read_chain_deals(const service& reader, chain_actor chain, std::vector<deal_id> ids) {
  chain_deals found;
  for (const auto id : ids) {
    WEIR_AWAIT_RESULT(const auto one, reader.ask(chain_timeout, chain, chain::get_deal{id}));
    if (!one && one.error().code != errc::not_found)
      co_return one.error();
    found[id] = one ? std::optional{*one} : std::nullopt;
  }
  co_return found;
}

} // namespace weir::datasets
