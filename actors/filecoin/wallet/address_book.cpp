#include "actors/filecoin/wallet/address_book.hpp"

#include "actors/model/deals/secret_text.hpp"
#include "messages/types/ffs.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

using records::fact;

void address_book::recover_keys() {
  if (!std::exchange(has_recovered_keys_, true))
    for (const auto& addr : keys_->list().value_or({}))
      host_.run_detached("recovered keys", record_key(addr, "recovered"));
}

result<wallet_address> address_book::find_default() const {
  WEIR_TRY(auto all, host_.newest()->list<wallet_address>());
  for (auto& w : all)
    if (w.value.is_default)
      return w.value;
  return fail(errc::not_found, "The node has no wallet address yet.");
}

task<address> address_book::ensure_default() {
  if (const auto found = find_default())
    return found->addr;
  if (!default_waiters_.empty())
    return default_waiters_.emplace_back().get_task();
  scanner_.before_unscanned_key();
  WEIR_TRY(const auto key, keys_->make(host_.env().world.random));
  auto created = default_waiters_.emplace_back().get_task();
  record_key(key.address(), "default").then([this, addr = key.address()](const result<nothing>& recorded) {
    for (const auto& resume : std::exchange(default_waiters_, {}))
      recorded ? resume(addr) : resume(recorded.error());
  });
  return created;
}

task<wallet_address> address_book::set_default(const set_default_address& q) {
  WEIR_CO_CHECK(signer_.may_sign(q.addr));
  WEIR_AWAIT_CHECK(make_default(q.addr));
  WEIR_CO_TRY(const auto kept, host_.newest()->get<wallet_address>(q.addr));
  co_return kept.value;
}

task<nothing> address_book::make_default(const address& addr) {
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
  return host_.commit(build, {.patient = false});
}

task<nothing> address_book::replace_lost_default(const std::vector<address>& with_keys) {
  const auto present = find_default();
  if (auto able = present ? signer_.may_sign(present->addr) : status{}; able || able.error().code != errc::not_found)
    return nothing{};
  auto state = host_.newest();
  for (auto& addr : with_keys)
    if (auto w = state->get<wallet_address>(addr); w && w->value.instance.value.empty())
      return make_default(addr);
  return nothing{};
}

task<wallet_address> address_book::create(const create_node_address& q) {
  WEIR_AWAIT_CHECK(scanner_.await_fresh_key());
  WEIR_CO_TRY(const auto key, keys_->make(host_.env().world.random));
  WEIR_AWAIT(auto made, add_address(key.address(), q.name));
  co_return made;
}

/// Derives the key only when the name is free, because the restore of a seed stops at a long run of unused keys.
task<wallet_address> address_book::create_for_instance(const create_address& q) {
  WEIR_AWAIT_CHECK(scanner_.await_fresh_key());
  wallet_address made{{}, q.name, false, host_.now(), q.instance};
  auto build = [this, &made](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto all, state.list<wallet_address>());
    for (auto& w : all) {
      if (w.value.addr == made.addr && w.value.instance == made.instance)
        return t;
      if (w.value.instance == made.instance && w.value.name == made.name)
        return fail(errc::already_exists, "The instance already has an address with this name.", made.name);
    }
    if (made.addr.empty()) {
      WEIR_TRY(auto key, keys_->make(host_.env().world.random));
      made.addr = key.address();
    }
    t.create(made);
    t.say(event_kind::wallet_created, filecoin::to_text(made.addr), ffs::owner_of(made.instance),
          {fact("name", made.name)});
    return t;
  };
  WEIR_AWAIT_CHECK(host_.commit(build, {.patient = false}));
  co_return made;
}

task<wallet_address> address_book::import_address(const import_key& q) {
  auto addr = filecoin::parse_address(q.secret).value_or({});
  if (is_kept_elsewhere(addr)) { // the Lotus node may lack the key, and the token the right to sign
    WEIR_AWAIT_CHECK(signer_.sign(addr, to_bytes(as_bytes("weir"))));
  } else {
    WEIR_CO_TRY(const auto key, parse_secret(q.secret));
    addr = key.address();
    if (!keys_->load(addr)) // one that was derived here stays derived
      WEIR_CO_CHECK(keys_->add(key));
  }
  WEIR_AWAIT(auto made, add_address(addr, q.name));
  co_return made;
}

/// Records the address. It becomes the default if the present one has lost its key.
task<wallet_address> address_book::add_address(address addr, std::string label) {
  WEIR_AWAIT_CHECK(record_key(addr, label));
  WEIR_AWAIT_CHECK(replace_lost_default(std::vector<address>(1, addr)));
  WEIR_CO_TRY(const auto kept, host_.newest()->get<wallet_address>(addr));
  co_return kept.value;
}

/// Creates the record unless it exists. The first address becomes the default.
task<nothing> address_book::record_key(const address& addr, const std::string& label) {
  auto build = [this, addr, label](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto found, state.find<wallet_address>(addr));
    if (found)
      return t;
    WEIR_TRY(auto others, state.list<wallet_address>());
    bool first = std::none_of(others.begin(), others.end(), [](auto& w) { return w.value.is_default; });
    t.create(wallet_address{addr, label, first, host_.now(), {}});
    t.say(event_kind::wallet_created, filecoin::to_text(addr), {}, {fact("name", label)});
    return t;
  };
  return host_.commit(build, {.patient = false});
}

task<nothing> address_book::record_restored(const std::vector<address>& addresses, bool replaces) {
  auto build = [this, addresses, replaces](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto others, state.list<wallet_address>());
    bool first = std::none_of(others.begin(), others.end(), [](auto& w) { return w.value.is_default; });
    for (std::size_t i = 0; i < addresses.size(); ++i) {
      auto& addr = addresses[i];
      if (std::any_of(others.begin(), others.end(), [&](auto& w) { return w.value.addr == addr; }))
        continue;
      auto label = "restored " + std::to_string(i);
      t.create(wallet_address{addr, label, std::exchange(first, false), host_.now(), {}});
      t.say(event_kind::wallet_created, filecoin::to_text(addr), {}, {fact("name", label)});
    }
    if (replaces && t.empty() && !others.empty()) // a cluster shares the seed whenever an address is written
      t.update(others[0], others[0].value);
    return t;
  };
  return host_.commit(build, {.patient = false});
}

} // namespace weir
