#include "actors/replication/chain_deals.hpp"

#include "actors/support/request.hpp"

namespace weir::datasets {

namespace {

struct chain_deals_read {
  caf::scheduled_actor* self;
  chain_actor chain;
  std::vector<deal_id> ids;
  std::function<void(const result<chain_deals>&)> done;
  chain_deals found{};
};

void read_next_chain_deal(const std::shared_ptr<chain_deals_read>& read) {
  if (read->ids.empty())
    return read->done(read->found);
  const auto id = read->ids.back();
  read->ids.pop_back();
  read->found[id] = std::nullopt;
  request_by(
      read->self, read->chain, chain_timeout,
      [read, id](const chain_deal& found) {
        read->found[id] = found;
        read_next_chain_deal(read);
      },
      [read](const caf::error& e) {
        const auto why = from_caf(e);
        why.code == errc::not_found ? read_next_chain_deal(read) : read->done(why);
      },
      chain::get_deal{id});
}

} // namespace

void read_chain_deals(caf::scheduled_actor* self, const chain_actor& chain, std::vector<deal_id> ids,
                      std::function<void(const result<chain_deals>&)> done) {
  read_next_chain_deal(
      std::make_shared<chain_deals_read>(chain_deals_read{self, chain, std::move(ids), std::move(done)}));
}

} // namespace weir::datasets
