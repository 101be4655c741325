#include "tests/actors/support/fake_chain.hpp"

#include "messages/actors/signing.hpp"
#include "messages/actors/warm.hpp"
#include "messages/types/datacap.hpp"
#include "storage/filecoin/rle_plus.hpp"

namespace weir::test {

namespace {

constexpr std::uint64_t settle_deal_payments = 1900091594;

void move(std::map<address, token_amount>& accounts, const filecoin::message& m) {
  accounts[m.from] = accounts[m.from] - m.value;
  if (m.method == 0)
    accounts[m.to] = accounts[m.to] + m.value;
}

} // namespace

std::vector<address> chain_world::list() const {
  std::vector<address> all;
  for (auto& m : miners)
    if (auto known = power.find(m.miner); known == power.end() || !known->second.own.zero())
      all.push_back(m.miner);
  return all;
}

result<cid> chain_world::push(const bytes& data) {
  pushed.push_back(data);
  auto m = filecoin::decode_signed_message(data);
  auto id = filecoin::signed_message_cid(*m);
  auto number = std::to_string(m->msg.nonce);
  if (landed.contains(id) || replaced.contains(id))
    return fail(errc::chain_error,
                "minimum expected nonce is " + std::to_string(nonce) + ", got " + number + ": message nonce too low");
  if (rivals > 0) {
    --rivals;
    auto other = *m;
    other.msg.value = {};
    pool.emplace(filecoin::signed_message_cid(other), other);
    return fail(errc::chain_error, "message from f1… with nonce " + number
                                       + " already in mpool, increase GasPremium to 126 from 101 to trigger replace by "
                                         "fee: replace by fee has too low GasPremium");
  }
  if (!refuses.empty())
    return fail(errc::chain_error, refuses);
  if (pool.contains(id))
    return fail(errc::chain_error, "failed to add locked: message from f1… with nonce " + number
                                       + " already in mpool: message with nonce already exists");
  for (auto& [old_id, old] : pool) {
    if (old.msg.from != m->msg.from || old.msg.nonce != m->msg.nonce || old.msg.value != m->msg.value
        || m->msg.gas_premium <= old.msg.gas_premium + old.msg.gas_premium.divided_by(4))
      continue;
    successors[old_id] = id;
    pool.erase(cid{old_id});
    break;
  }
  seen_messages.insert(id);
  pool.emplace(id, *m);
  if (!slow)
    execute();
  return id;
}

void chain_world::execute() {
  for (auto& [id, m] : std::exchange(pool, {})) {
    ++nonce;
    balance = balance - m.msg.value;
    if (!accounts.empty())
      move(accounts, m.msg);
    if (m.msg.method == filecoin::market::add_balance)
      escrow = escrow + m.msg.value;
    if (m.msg.method == filecoin::market::withdraw_balance) {
      auto out = std::min(filecoin::market::decode_withdrawal(m.msg.params)->amount, escrow - locked);
      escrow = escrow - out;
      balance = balance + out;
    }
    if (filecoin::cbor_reader in{m.msg.params}; m.msg.method == settle_deal_payments) {
      auto ids = filecoin::decode_rle_plus(in.byte_string(), 100);
      for (auto number : *ids) {
        auto x = deals.extract(deal_id{number}).mapped();
        locked = locked - x.price_per_epoch * token_amount{static_cast<std::uint64_t>(x.end - x.start)};
      }
    }
    landed[id] = {id, 0, {}, head};
  }
}

result<std::optional<message_receipt>> chain_world::search(const cid& id) const {
  if (!seen_messages.contains(id))
    return fail(errc::chain_error, "failed to load message: ipld: could not find " + id.text());
  if (replaced.contains(id))
    return fail(errc::chain_error, "found message with equal nonce as the one we are looking for that is NOT a valid "
                                   "replacement message");
  if (auto next = successors.find(id); next != successors.end())
    return search(next->second);
  auto found = landed.find(id);
  return found == landed.end() || forgetful ? std::nullopt : std::optional{found->second};
}

deal_id chain_world::publish(const deal& d) {
  chain_deal c;
  c.id = deal_id{++last_deal};
  c.piece = d.piece;
  c.padded_size = d.padded_size;
  c.client = address::from_id(100);
  c.provider = d.provider;
  c.label = d.label;
  c.start = d.start;
  c.end = d.end;
  c.price_per_epoch = d.price_per_epoch;
  deals[c.id] = c;
  if (d.verified)
    datacap = datacap - token_amount{d.padded_size};
  locked = locked + d.price_per_epoch * token_amount{static_cast<std::uint64_t>(d.end - d.start)};
  events.push_back({market_event::kind::published, c.id, 100, d.provider.id(), head, {}});
  known_addresses.insert(d.client);
  return c.id;
}

chain_actor::behavior_type fake_chain(chain_actor::pointer self, chain_world_ptr w) {
  auto down = [] { return to_caf(fail(errc::unreachable, "The chain node does not answer.")); };
  auto syncing = [] { return to_caf(fail(errc::chain_error, "the chain node says: node is syncing")); };
  return {
      [w](atom::subscribe, const chain_listener& who) {
        w->listeners.push_back(who);
        return nothing{};
      },
      [w](const chain::get_info&) {
        return chain_info{"fake", w->network_version, 0, epoch_seconds};
      },
      [w, down](const chain::get_head&) -> caf::result<tipset> {
        if (w->down)
          return down();
        w->list_now();
        return tipset{w->head, {}, 0};
      },
      [w](const chain::get_finalized&) {
        return tipset{w->finalized(), {}, 0};
      },
      [self, w, down](const chain::list_miners&) -> caf::result<std::vector<address>> {
        ++w->lists;
        if (w->down)
          return down();
        if (!w->slow_list)
          return w->list();
        w->waiting_lists.push_back(self->make_response_promise<std::vector<address>>());
        return w->waiting_lists.back();
      },
      [w, down](const chain::get_miner& q) -> caf::result<miner_info> {
        if (w->syncing)
          return to_caf(fail(errc::overloaded, "the chain node wants fewer calls"));
        for (auto& m : w->miners)
          if (m.miner == q.miner && !w->down)
            return m;
        return w->down ? down() : to_caf(fail(errc::not_found, "actor not found"));
      },
      [w, down](const chain::get_power& q) -> caf::result<miner_power> {
        auto found = w->power.find(q.miner);
        return w->down || found == w->power.end() ? caf::result<miner_power>{down()} : found->second;
      },
      [w, down](const chain::get_sectors& q) -> caf::result<sector_counts> {
        auto found = w->sectors.find(q.miner);
        return w->down || found == w->sectors.end() ? caf::result<sector_counts>{down()} : found->second;
      },
      [w, down](const chain::get_sector_health& q) -> caf::result<sector_health> {
        if (w->down)
          return down();
        return sector_health{w->faulty_sectors.contains({q.miner, q.sector})};
      },
      [w, down, syncing](const chain::get_balance& q) -> caf::result<token_amount> {
        if (w->down || w->syncing)
          return w->down ? down() : syncing();
        w->known_addresses.insert(q.of);
        auto found = w->accounts.find(q.of);
        return w->accounts.empty() ? w->balance : found == w->accounts.end() ? token_amount{} : found->second;
      },
      [w, down, syncing](const chain::get_market_balance& q) -> caf::result<market_balance> {
        if (w->down || w->syncing)
          return w->down ? down() : syncing();
        w->known_addresses.insert(q.of);
        return w->accounts.empty() || w->accounts.contains(q.of) ? market_balance{w->escrow, w->locked}
                                                                 : market_balance{};
      },
      [w, down](const chain::get_datacap&) -> caf::result<token_amount> {
        if (w->down)
          return down();
        if (w->network_version >= version_without_datacap)
          return to_caf(no_datacap());
        return w->datacap;
      },
      [](atom::get) -> caf::result<tipset> { return caf::sec::unexpected_message; },
      [](const chain::sign&) -> caf::result<bytes> { return caf::sec::unexpected_message; },
      [](const chain::get_account_key&) -> caf::result<address> { return caf::sec::unexpected_message; },
      [](const chain::verify&) -> caf::result<bool> { return caf::sec::unexpected_message; },
      [](const warm::request_message&) -> caf::result<warm::response_message> { return caf::sec::unexpected_message; },
      [w, down](const chain::lookup_id& q) -> caf::result<address> {
        if (w->down)
          return down();
        if (w->accounts.empty() ? !w->known_addresses.contains(q.of) : !w->accounts.contains(q.of))
          return to_caf(fail(errc::not_found, "actor not found"));
        return address::from_id(100);
      },
      [w, down](const chain::get_deal& q) -> caf::result<chain_deal> {
        w->deals_asked.push_back(q.id);
        if (w->down)
          return down();
        if (w->deal_failures > 0 && w->deal_failures-- > 0)
          return to_caf(fail(errc::overloaded, "the chain node wants fewer calls"));
        auto found = w->deals.find(q.id);
        if (found == w->deals.end())
          return to_caf(fail(errc::not_found, "no such deal"));
        return found->second;
      },
      [](const chain::get_collateral&) {
        return collateral_bounds{token_amount{1000}, token_amount{1'000'000}};
      },
      [w, syncing](const chain::get_nonce& q) -> caf::result<std::uint64_t> {
        if (w->syncing)
          return syncing();
        if (!w->accounts.empty() && !w->accounts.contains(q.of))
          return to_caf(fail(errc::not_found, "actor not found"));
        return q.is_final ? w->final_nonce : w->nonce + w->pool.size();
      },
      [w](const chain::estimate_gas& q) {
        auto call = q.call;
        call.gas_limit = 1000;
        call.gas_fee_cap = w->fee_cap;
        call.gas_premium = w->premium;
        return call;
      },
      [w, down](const chain::push_message& m) -> caf::result<cid> {
        if (w->down || w->dead)
          return down();
        return reply(w->push(m.signed_message));
      },
      [w](const chain::search_message& q) { return reply(w->search(q.message)); },
      [w](const chain::get_market_events& q) -> caf::result<std::vector<market_event>> {
        if (w->syncing)
          return to_caf(fail(errc::overloaded, "the chain node wants fewer calls"));
        w->events_asked.push_back(q);
        if (w->no_events)
          return to_caf(fail(errc::chain_error, "method 'Filecoin.StateListMessages' not found"));
        if (q.to >= w->head)
          return to_caf(fail(errc::out_of_sync, "failed to get events: not found in index"));
        if (w->look_back > 0 && q.from < w->head - w->look_back)
          return to_caf(fail(errc::compacted, "bad tipset height: lookbacks of more than 24h0m0s are disallowed"));
        std::vector<market_event> found;
        for (auto& e : w->events)
          if (e.height >= q.from && e.height <= q.to)
            found.push_back(e);
        return found;
      },
  };
}

} // namespace weir::test
