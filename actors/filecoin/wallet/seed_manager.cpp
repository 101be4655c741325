#include "actors/filecoin/wallet/seed_manager.hpp"

#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/encryption/seed_words.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/warm/payer.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/filecoin/mnemonic.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr std::uint32_t max_restored_addresses = 1000; ///< in one request: each is a file and a record

/// Whether the chain reports that it does not know the address. The error of a chain node that is syncing or rejects
/// the token does not show that.
bool is_unknown_address(const error& e) {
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

/// Repairs a seed that cannot be read from its words. The words of a replaced seed do not repair its successor.
status repair_seed(const records::reader& state, filecoin::keystore& keys, const std::string& words) {
  if (keys.seed())
    return {};
  WEIR_TRY(const auto line, filecoin::key_line::of(words));
  WEIR_TRY(const auto retired, state.find<retired_seed>(line.id()));
  if (retired)
    return {};
  const auto rewritten = keys.rewrite_seed(words);
  return rewritten || rewritten.error().code == errc::not_found ? status{} : rewritten.error();
}

/// Whether words were shown, or the records have something that only a seed opens or pays.
result<bool> depends_on_seed(const records::reader& state) {
  WEIR_TRY(const auto settings, effective_archive_settings(state, nullptr));
  WEIR_TRY(const auto seeds, seeds_in_use(state));
  WEIR_TRY(const auto known_vaults, state.list<vaults::vault>(1));
  WEIR_TRY(const bool has_account, warm::is_account_in_use(state));
  return !settings.shown_seed.empty() || !seeds.empty() || !known_vaults.empty() || has_account;
}

/// Whether the records come from a keystore that is gone. A new seed would hide that loss.
result<bool> has_lost_keys(const records::reader& state, const filecoin::keystore& keys) {
  WEIR_TRY(const auto addresses, state.list<wallet_address>());
  for (const auto& w : addresses)
    if (!is_kept_elsewhere(w.value.addr) && !keys.load(w.value.addr))
      return true;
  WEIR_TRY(const auto shared, state.find<cluster::shared_key>("seed"));
  return shared ? result<bool>{true} : depends_on_seed(state);
}

} // namespace

status seed_manager::create_if_needed() {
  const auto state = host_.newest();
  WEIR_TRY(const auto settings, effective_archive_settings(*state, host_.env().archive.get()));
  // Outside a demo, a single upload may ask for encryption although the setting is off.
  if (!keys_ || (!settings.encrypt && !settings.catalog && !host_.env().archive->has_safe_defaults))
    return {};
  // An error that names a file comes from a seed that was there.
  if (const auto present = keys_->seed();
      present || present.error().code != errc::not_found || !present.error().value.empty())
    return {};
  WEIR_TRY(const bool is_lost, has_lost_keys(*state, *keys_));
  if (is_lost)
    return {};
  addresses_.before_new_seed();
  filecoin::secret_bytes<filecoin::entropy_size> entropy;
  host_.env().world.random(entropy.data);
  WEIR_TRY(auto words, filecoin::words_of(entropy.view()));
  const auto created = keys_->take_over(words, 0);
  age::wipe(words);
  is_unannounced_ = created.ok();
  return to_status(created);
}

task<nothing> seed_manager::announce() {
  const auto build = [this](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    // A leader may have stopped between the creation and this commit.
    WEIR_TRY(const auto shared, state.find<cluster::shared_key>("seed"));
    if (is_unannounced_ || (host_.env().cluster && !shared && keys_->seed()))
      t.say(event_kind::archive_changed, new_seed_subject);
    return t;
  };
  WEIR_AWAIT_CHECK(host_.commit(build));
  is_unannounced_ = false;
  co_return nothing{};
}

task<seed_answer> seed_manager::show(const show_seed& q) {
  WEIR_TRY(auto info, keys_->seed());
  seed_answer out{info.id, info.next, {}, {}};
  WEIR_TRY(auto all, keys_->list());
  for (auto& addr : all) {
    auto from = keys_->origin(addr);
    if (!from || !*from || (*from)->seed != info.id)
      out.strange.push_back(addr);
  }
  if (q.words) {
    WEIR_TRY(out.words, keys_->seed_words());
  }
  return out;
}

status seed_manager::may_restore(const restore_seed& q, const filecoin::seed_info& restored) const {
  auto now = keys_->seed();
  if (!now && now.error().code != errc::not_found)
    return now.error();
  // A seed that `wallet new` made in place of a lost one does not keep the right words out.
  WEIR_TRY(const bool is_payer, pays_for_warm_storage(*host_.newest(), q.words));
  WEIR_TRY(const bool is_lost, is_lost_seed(*host_.newest(), *keys_, q.words));
  // Nor does one that the node has created by itself and never used.
  WEIR_TRY(const bool has_use, now && now->next == 0 ? depends_on_seed(*host_.newest()) : result<bool>{true});
  if (now && now->id != restored.id && !q.replace && !is_payer && !is_lost && has_use)
    return fail(errc::already_exists,
                "The node already has a different seed. Pass --replace (`replace`) to derive new keys from this one. "
                "The existing keys and the old seed stay in the keystore.",
                now->id);
  if (now && now->id != restored.id && !is_payer)
    WEIR_CHECK(warm::check_account_is_unused(*host_.newest()));
  auto requested = std::max(q.addresses.value_or(0), q.gap);
  if (requested > max_restored_addresses)
    return fail(errc::too_large, "Too many addresses to restore at once.", std::to_string(requested),
                std::to_string(max_restored_addresses));
  if (!q.addresses && !chain_)
    return fail(errc::no_network, "No chain is configured to show which addresses were used. Give their number with "
                                  "--addresses NUMBER (`addresses`).");
  return {};
}

task<restored_seed> seed_manager::restore(const restore_seed& q) {
  WEIR_CO_CHECK(repair_seed(*host_.newest(), *keys_, q.words));
  WEIR_CO_TRY(const auto known, keys_->look_at(q.words));
  WEIR_CO_CHECK(may_restore(q, known));
  WEIR_CO_TRY(const auto line, filecoin::key_line::of(q.words));
  auto count = std::max(q.addresses.value_or(0), known.next);
  if (!q.addresses) {
    WEIR_AWAIT(count, count_used_addresses(q, line, count));
  }
  WEIR_AWAIT(const bool replaces, retire_replaced_seed(q.words, line));

  // The seed comes before its keys, so that the same command restores them after a crash.
  WEIR_CO_TRY(const auto taken, keys_->take_over(q.words, count));
  restored_seed restored{taken.id, taken.next, {}};
  for (std::uint32_t i = 0; i < count; ++i) {
    WEIR_CO_TRY(const auto key, line.at(i));
    WEIR_CO_CHECK(keys_->add(key, filecoin::key_origin{taken.id, i}));
    restored.addresses.push_back(key.address());
  }
  WEIR_AWAIT_CHECK(addresses_.record_restored(restored.addresses, replaces));
  WEIR_AWAIT_CHECK(addresses_.replace_lost_default(restored.addresses));
  co_return restored;
}

/// Returns one more than the last index that was used. `count` is what the keystore knows of the seed.
task<std::uint32_t> seed_manager::count_used_addresses(const restore_seed& q, const filecoin::key_line& line,
                                                       std::uint32_t count) {
  for (std::uint32_t index = 0; index < count + q.gap; ++index) {
    WEIR_CO_TRY(const auto key, line.at(index));
    WEIR_AWAIT(const bool used, is_used(key.address()));
    if (used)
      count = index + 1;
    if (count > max_restored_addresses)
      co_return fail(errc::too_large, "Too many addresses to restore at once.", std::to_string(count),
                     std::to_string(max_restored_addresses));
  }
  if (count > 0)
    co_return count;
  // A node that has only warm copies pays from the seed's Ethereum account.
  WEIR_CO_TRY(const auto payer, warm_payer_of_words(q.words));
  WEIR_CO_TRY(const bool is_lost, is_lost_seed(*host_.newest(), *keys_, q.words));
  if (!is_lost) {
    WEIR_AWAIT_RESULT(const auto id, chain_.ask(chain::lookup_id{payer}));
    if (!id)
      co_return is_unknown_address(id.error()) ? none_known(q.gap) : id.error();
  }
  co_return 1U;
}

/// Whether the address has FIL, in the wallet or in the market, or has sent a message.
task<bool> seed_manager::is_used(address addr) {
  WEIR_AWAIT_RESULT(const auto balance, chain_.ask(chain::get_balance{addr}));
  if (!balance && !is_unknown_address(balance.error()))
    co_return balance.error();
  if (balance && !balance->zero())
    co_return true;
  WEIR_AWAIT_RESULT(const auto market, chain_.ask(chain::get_market_balance{addr}));
  if (!market && !is_unknown_address(market.error()))
    co_return market.error();
  if (market && !market->escrow.zero())
    co_return true;
  WEIR_AWAIT_RESULT(const auto nonce, chain_.ask(chain::get_nonce{addr}));
  if (!nonce && !is_unknown_address(nonce.error()))
    co_return nonce.error();
  co_return nonce.value_or(0) > 0;
}

/// Commits the keys of the seed that `words` replace, so that its pieces stay readable after a crash. Returns whether
/// there is such a seed.
task<bool> seed_manager::retire_replaced_seed(const std::string& words, const filecoin::key_line& line) {
  for (;;) {
    WEIR_CO_TRY(const auto retired, retire_present_seed(*keys_, words));
    if (!retired)
      co_return false;
    const auto build = [&](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      t.put(*retired);
      t.say(event_kind::archive_changed, "seed");
      return t;
    };
    WEIR_AWAIT_CHECK(host_.commit(build, {.patient = false}));
    crash_point("seed.retired");
    // Another request may have installed a seed during the commit.
    const auto present = host_.newest()->get<retired_seed>(keys_->seed().value_or({}).id);
    if (present && present->value.successor == line.id())
      co_return true;
  }
}

} // namespace weir
