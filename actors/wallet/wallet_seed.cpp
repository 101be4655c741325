// The seed that keys come from: shown, and brought back from its words.
#include "actors/deals/secret_text.hpp"
#include "actors/encryption/archive_keys.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "actors/warm/records/payer.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

using records::fact;

namespace {

constexpr std::uint32_t most_addresses = 1000; ///< that come back at once: each is a file and a record

/// The chain's word that it never saw the address. A chain node that is syncing or does not take our token says
/// nothing of that.
bool says_unknown(const error& e) {
  return e.code == errc::not_found;
}

error none_known(std::uint32_t gap) {
  return fail(errc::not_found, "None of the first " + std::to_string(gap)
                                   + " addresses of this seed exists on chain, so none was restored. Check the seed "
                                     "phrase, or give the number of addresses with --addresses NUMBER (`addresses`).");
}

/// The record that lets `words` open what the present seed has encrypted. Nothing if they do not replace a seed.
result<std::optional<retired_seed>> retire_present_seed(const filecoin::keystore& keys, const std::string& words) {
  auto present_words = keys.seed_words();
  if (!present_words && present_words.error().code == errc::not_found)
    return std::optional<retired_seed>{};
  if (!present_words)
    return present_words.error();
  const auto present = keys_from_words(*present_words);
  age::wipe(*present_words);
  if (!present)
    return present.error();
  WEIR_TRY(const auto successor, keys_from_words(words));
  if (present->seed == successor.seed)
    return std::optional<retired_seed>{};
  WEIR_TRY(auto retired, retire_seed(*present, successor));
  return std::optional{std::move(retired)};
}

result<address> warm_payer_of_words(const std::string& words) {
  WEIR_TRY(const auto key, ethereum::account_key(words));
  return ethereum::address_of(key).to_filecoin();
}

/// Whether the records have warm sets or a deposit, and all of them belong to these words. The account's record
/// follows the present seed, but the sets keep their payer.
result<bool> pays_for_warm_storage(const records::reader& state, const std::string& words) {
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  WEIR_TRY(const auto payer, warm_payer_of_words(words));
  WEIR_TRY(const auto sets, state.list<warm::set_record>());
  bool has_other_payer = account && account->value.payer != payer && !account->value.funds.zero();
  for (const auto& set : sets)
    has_other_payer = has_other_payer || (set.value.payer != payer && set.value.data_set != 0 && !set.value.settled);
  return has_other_payer ? result<bool>{false} : warm::is_account_in_use(state);
}

/// Whether the records were made with these words, and the keystore has lost them.
result<bool> is_lost_seed(const records::reader& state, const filecoin::keystore& keys, const std::string& words) {
  WEIR_TRY(const auto line, filecoin::key_line::of(words));
  WEIR_TRY(const auto first, line.at(0));
  WEIR_TRY(const auto recorded, state.find<wallet_address>(first.address()));
  WEIR_TRY(const auto retired, state.find<retired_seed>(line.id()));
  return recorded && !retired && !keys.load(first.address());
}

} // namespace

result<seed_answer> wallet_state::seed(bool words) const {
  WEIR_TRY(auto info, keys->seed());
  seed_answer out{info.id, info.next, {}, {}};
  WEIR_TRY(auto all, keys->list());
  for (auto& addr : all) {
    auto from = keys->origin(addr);
    if (!from || !*from || (*from)->seed != info.id)
      out.strange.push_back(addr);
  }
  if (words) {
    WEIR_TRY(out.words, keys->seed_words());
  }
  return out;
}

result<exported_key> wallet_state::export_secret(const address& of) const {
  WEIR_TRY(auto key, keys->load(of));
  return exported_key{secret_text(key)};
}

status wallet_state::may_restore(const restore_seed& wish, const filecoin::seed_info& what) const {
  auto now = keys->seed();
  if (!now && now.error().code != errc::not_found)
    return now.error();
  // A seed that `wallet new` made in place of a lost one does not keep the right words out.
  WEIR_TRY(const bool is_payer, pays_for_warm_storage(*d.look(), wish.words));
  WEIR_TRY(const bool is_lost, is_lost_seed(*d.look(), *keys, wish.words));
  if (now && now->id != what.id && !wish.replace && !is_payer && !is_lost)
    return fail(errc::already_exists,
                "The node already has a different seed. Pass --replace (`replace`) to derive new keys from this one. "
                "The existing keys and the old seed stay in the keystore.",
                now->id);
  if (now && now->id != what.id && !is_payer)
    WEIR_CHECK(warm::check_account_is_unused(*d.look()));
  auto most = std::max(wish.addresses.value_or(0), wish.gap);
  if (most > most_addresses)
    return fail(errc::too_large, "Too many addresses to restore at once.", std::to_string(most),
                std::to_string(most_addresses));
  if (!wish.addresses && !chain)
    return fail(errc::no_network, "No chain is configured to show which addresses were used. Give their number with "
                                  "--addresses NUMBER (`addresses`).");
  return {};
}

caf::typed_response_promise<restored_seed> wallet_state::restore(const restore_seed& wish) {
  auto answer = self->make_response_promise<restored_seed>();
  auto what = keys->look_at(wish.words);
  auto may = what ? may_restore(wish, *what) : status{what.error()};
  auto line = may ? filecoin::key_line::of(wish.words) : result<filecoin::key_line>{may.error()};
  if (!line) {
    answer.deliver(to_caf(line.error()));
    return answer;
  }
  auto r = std::make_shared<restoring>(wish.words, *line, wish.gap, what->next, 0u, answer);
  if (wish.addresses)
    take_seed(r, std::max(*wish.addresses, what->next));
  else
    look_for_next(r);
  return answer;
}

/// Used is what has, or had, FIL: in the wallet, in the market, or in a message.
void wallet_state::look_for_next(restoring_ptr r) {
  auto key = r->line.at(r->at);
  if (!key) {
    r->answer.deliver(to_caf(key.error()));
    return;
  }
  if (r->at >= r->found + r->gap && r->found == 0)
    return restore_without_used_address(r);
  if (r->at >= r->found + r->gap)
    return take_seed(r, r->found);
  auto who = key->address();
  auto fails = [r](const caf::error& e) mutable { r->answer.deliver(e); };
  auto by_nonce = [this, r, who, fails] {
    self->request(chain, chain_time, chain::get_nonce{who})
        .then(
            [this, r](std::uint64_t nonce) { looked(r, nonce > 0); },
            [this, r, fails](const caf::error& e) mutable { says_unknown(from_caf(e)) ? looked(r, false) : fails(e); });
  };
  auto by_market = [this, r, who, fails, by_nonce] {
    self->request(chain, chain_time, chain::get_market_balance{who})
        .then([this, r, by_nonce](const market_balance& m) { m.escrow.zero() ? by_nonce() : looked(r, true); },
              [by_nonce, fails](const caf::error& e) mutable { says_unknown(from_caf(e)) ? by_nonce() : fails(e); });
  };
  self->request(chain, chain_time, chain::get_balance{who})
      .then([this, r, by_market](const token_amount& b) { b.zero() ? by_market() : looked(r, true); },
            [by_market, fails](const caf::error& e) mutable { says_unknown(from_caf(e)) ? by_market() : fails(e); });
}

/// A node that has only warm copies pays from the seed's Ethereum account.
void wallet_state::restore_without_used_address(restoring_ptr r) {
  const auto payer = warm_payer_of_words(r->words);
  if (!payer) {
    r->answer.deliver(to_caf(payer.error()));
    return;
  }
  if (is_lost_seed(*d.look(), *keys, r->words).value_or(false))
    return take_seed(r, 1);
  self->request(chain, chain_time, chain::lookup_id{*payer})
      .then(
          [this, r](const address&) { take_seed(r, 1); },
          [r](const caf::error& e) { r->answer.deliver(says_unknown(from_caf(e)) ? to_caf(none_known(r->gap)) : e); });
}

void wallet_state::looked(restoring_ptr r, bool used) {
  ++r->at;
  if (used)
    r->found = r->at;
  if (r->found <= most_addresses)
    return look_for_next(r);
  r->answer.deliver(to_caf(fail(errc::too_large, "Too many addresses to restore at once.", std::to_string(r->found),
                                std::to_string(most_addresses))));
}

/// The keys of the replaced seed are committed first, so that its pieces stay readable after a crash.
void wallet_state::take_seed(restoring_ptr r, std::uint32_t count) {
  const auto retired = retire_present_seed(*keys, r->words);
  if (!retired) {
    r->answer.deliver(to_caf(retired.error()));
    return;
  }
  if (!*retired)
    return install_seed(r, count, false);
  auto build = [this, record = **retired](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    const auto available = check_encryption_available(newest, d.archive.get());
    if (!available) // such a cluster has no encrypted piece
      return available.error().code == errc::no_quorum ? result<transaction_builder>{t} : available.error();
    t.put(record);
    t.say(event_kind::archive_changed, "seed");
    return t;
  };
  auto next = [this, r, count](const status& s) {
    if (!s) {
      r->answer.deliver(to_caf(s.error()));
      return;
    }
    crash_point("seed.retired");
    // Another request may have installed a seed during the commit.
    const auto still = d.look()->find<retired_seed>(keys->seed().value_or({}).id);
    const bool is_covered = still && *still && (*still)->value.successor == r->line.id();
    if (!is_covered && check_encryption_available(*d.look(), d.archive.get()))
      return take_seed(r, count);
    install_seed(r, count, true);
  };
  d.commits.commit(self, build, next, {.patient = false});
}

/// The seed first: after a crash its keys come back with the same command.
void wallet_state::install_seed(restoring_ptr r, std::uint32_t count, bool replaces) {
  auto taken = keys->take_over(r->words, count);
  auto out = std::make_shared<restored_seed>();
  status kept = taken ? status{} : taken.error();
  for (std::uint32_t i = 0; kept && i < count; ++i) {
    auto key = r->line.at(i);
    kept = key ? keys->add(*key, filecoin::key_origin{taken->id, i}) : status{key.error()};
    if (kept)
      out->addresses.push_back(key->address());
  }
  if (!kept) {
    r->answer.deliver(to_caf(kept.error()));
    return;
  }
  out->id = taken->id;
  out->next = taken->next;
  auto build = [this, out, replaces](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto others, newest.list<wallet_address>());
    bool first = std::none_of(others.begin(), others.end(), [](auto& w) { return w.value.is_default; });
    for (std::size_t i = 0; i < out->addresses.size(); ++i) {
      auto& addr = out->addresses[i];
      if (std::any_of(others.begin(), others.end(), [&](auto& w) { return w.value.addr == addr; }))
        continue;
      auto label = "restored " + std::to_string(i);
      t.create(wallet_address{addr, label, std::exchange(first, false), d.world.wall(), {}});
      t.say(event_kind::wallet_created, filecoin::to_text(addr), {}, {fact("name", label)});
    }
    if (replaces && t.empty() && !others.empty()) // a cluster shares the seed whenever an address is written
      t.update(others[0], others[0].value);
    return t;
  };
  auto finish = [r, out](const status& s) {
    s ? r->answer.deliver(std::move(*out)) : r->answer.deliver(to_caf(s.error()));
  };
  d.commits.commit(
      self, build,
      [this, out, finish](const status& s) { s ? replace_lost_default(out->addresses, finish) : finish(s); },
      {.patient = false});
}

} // namespace weir
