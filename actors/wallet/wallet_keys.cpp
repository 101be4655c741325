// Keys, signatures and balances of the wallet, and which address is the default one.
#include "actors/model/deals/secret_text.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "messages/actors/signing.hpp"
#include "storage/filecoin/address_text.hpp"

#include <caf/actor_cast.hpp>

namespace weir {

using records::fact;

namespace {

constexpr std::size_t parallel_balances = 8; ///< two chain calls each

/// An address that the chain never saw has nothing. After any other error the amount stays untold.
template <class Amount>
void take_amount(const result<Amount>& answer, Amount& into) {
  if (answer || answer.error().code == errc::not_found)
    into = answer.value_or({});
}

} // namespace

result<wallet_address> wallet_service::find_default() const {
  WEIR_TRY(auto all, newest()->list<wallet_address>());
  for (auto& w : all)
    if (w.value.is_default)
      return w.value;
  return fail(errc::not_found, "The node has no wallet address yet.");
}

task<address> wallet_service::ensure_default() {
  if (const auto found = find_default())
    return found->addr;
  if (!default_users.empty())
    return default_users.emplace_back().get_task();
  keys_scanned = keys_scanned || !keys->seed(); // a seed that is made now has no past
  WEIR_TRY(const auto key, keys->make(env().world.random));
  auto created = default_users.emplace_back().get_task();
  record_key(key.address(), "default").then([this, addr = key.address()](const result<nothing>& recorded) {
    for (const auto& resume : std::exchange(default_users, {}))
      recorded ? resume(addr) : resume(recorded.error());
  });
  return created;
}

task<wallet_address> wallet_service::create(const request_context&, const create_node_address& q) {
  WEIR_AWAIT_CHECK(await_fresh_key());
  WEIR_CO_TRY(const auto key, keys->make(env().world.random));
  WEIR_AWAIT(auto made, add_address(key.address(), q.name));
  co_return made;
}

task<wallet_address> wallet_service::import_address(const request_context&, const import_key& q) {
  auto addr = filecoin::parse_address(q.secret).value_or({});
  if (is_kept_elsewhere(addr)) { // the Lotus node may lack the key, and the token the right to sign
    WEIR_AWAIT_CHECK(sign(addr, to_bytes(as_bytes("weir"))));
  } else {
    WEIR_CO_TRY(const auto key, parse_secret(q.secret));
    addr = key.address();
    if (!keys->load(addr)) // one that was derived here stays derived
      WEIR_CO_CHECK(keys->add(key));
  }
  WEIR_AWAIT(auto made, add_address(addr, q.name));
  co_return made;
}

/// Records the address. It becomes the default if the present one has lost its key.
task<wallet_address> wallet_service::add_address(address addr, std::string label) {
  WEIR_AWAIT_CHECK(record_key(addr, label));
  WEIR_AWAIT_CHECK(replace_lost_default(std::vector<address>(1, addr)));
  WEIR_CO_TRY(const auto kept, newest()->get<wallet_address>(addr));
  co_return kept.value;
}

/// The first address is the default one. Called again for a key without a record.
task<nothing> wallet_service::record_key(const address& addr, const std::string& label) {
  auto build = [this, addr, label](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto found, state.find<wallet_address>(addr));
    if (found)
      return t;
    WEIR_TRY(auto others, state.list<wallet_address>());
    bool first = std::none_of(others.begin(), others.end(), [](auto& w) { return w.value.is_default; });
    t.create(wallet_address{addr, label, first, now(), {}});
    t.say(event_kind::wallet_created, filecoin::to_text(addr), {}, {fact("name", label)});
    return t;
  };
  return commit(build, {.patient = false});
}

task<bytes> wallet_service::sign(address signer, bytes message) {
  if (!is_kept_elsewhere(signer)) {
    WEIR_CO_TRY(const auto key, keys->load(signer));
    co_return filecoin::signature_bytes(key.sign(message));
  }
  const std::string rule = "Only the Lotus node of --chain can sign for a BLS address, and ";
  if (!chain)
    co_return fail(errc::no_network, rule + "no chain is configured.", filecoin::to_text(signer));
  WEIR_AWAIT_RESULT(auto made,
                    ask(chain_time, caf::actor_cast<signing_chain_actor>(chain), chain::sign{signer, message}));
  if (!made)
    co_return fail(made.error().code, rule + "its signing request failed: " + made.error().message,
                   filecoin::to_text(signer));
  co_return made;
}

/// errc::not_found: its key is lost.
status wallet_service::may_sign(const address& addr) const {
  if (is_kept_elsewhere(addr))
    return {};
  auto key = keys->load(addr);
  return key ? status{} : key.error();
}

task<wallet_address> wallet_service::set_default(const request_context&, const set_default_address& q) {
  WEIR_CO_CHECK(may_sign(q.addr));
  WEIR_AWAIT_CHECK(make_default(q.addr));
  WEIR_CO_TRY(const auto kept, newest()->get<wallet_address>(q.addr));
  co_return kept.value;
}

task<nothing> wallet_service::make_default(const address& addr) {
  auto build = [addr](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto chosen, state.get<wallet_address>(addr));
    if (!chosen.value.instance.value.empty())
      return fail(errc::precondition, "The address belongs to an FFS instance and cannot be the node's default.",
                  filecoin::to_text(addr));
    WEIR_TRY(auto all, state.list<wallet_address>());
    for (auto& w : all) {
      auto after = w.value;
      after.is_default = after.addr == addr;
      if (after.is_default != w.value.is_default)
        t.update(w, after);
    }
    return t;
  };
  return commit(build, {.patient = false});
}

/// A default address whose key is lost can pay nothing, ever: the first of these that is the node's takes its place.
task<nothing> wallet_service::replace_lost_default(const std::vector<address>& with_keys) {
  const auto present = find_default();
  if (auto able = present ? may_sign(present->addr) : status{}; able || able.error().code != errc::not_found)
    return nothing{};
  auto state = newest();
  for (auto& addr : with_keys)
    if (auto w = state->get<wallet_address>(addr); w && w->value.instance.value.empty())
      return make_default(addr);
  return nothing{};
}

task<std::vector<wallet_balance>> wallet_service::balances(const request_context&, const list_balances& q) {
  std::vector<wallet_balance> found;
  WEIR_CO_CHECK(newest()->each<wallet_address>([&](const stored<wallet_address>& w) {
    if (q.addresses ? std::ranges::count(*q.addresses, w.value.addr) > 0 : w.value.instance.value.empty())
      found.push_back({w.value, untold(), {untold(), {}}});
  }));
  std::size_t next = 0;
  std::vector<task<nothing>> readers;
  while (chain && readers.size() < parallel_balances)
    readers.push_back(read_balances(found, next));
  for (auto& reader : readers)
    WEIR_AWAIT_CHECK(std::move(reader));
  co_return found;
}

/// Fills in the entries from `next` on, which several of these tasks share. It does not fail.
task<nothing> wallet_service::read_balances(std::vector<wallet_balance>& all, std::size_t& next) {
  while (next < all.size()) {
    auto& entry = all[next++];
    auto escrow = ask(chain_time, chain, chain::get_market_balance{entry.wallet.addr});
    WEIR_AWAIT_RESULT(const auto balance, ask(chain_time, chain, chain::get_balance{entry.wallet.addr}));
    WEIR_AWAIT_RESULT(const auto market, std::move(escrow));
    take_amount(balance, entry.balance);
    take_amount(market, entry.market);
  }
  co_return nothing{};
}

} // namespace weir
