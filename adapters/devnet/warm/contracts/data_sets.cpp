#include "adapters/devnet/warm/contracts/data_sets.hpp"

#include "adapters/devnet/warm/contracts/rails.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/ethereum/typed_data.hpp"

#include <algorithm>
#include <set>

namespace weir::devnet::contracts {

namespace {

constexpr std::size_t max_creation_data = 4096, max_signature_data = 256, signature_size = 65;
constexpr std::size_t max_set_keys = 10, max_piece_keys = 3, max_key_size = 32, max_value_size = 96;

uint256 permission_domain() {
  return ethereum::service_domain(chain_id, addresses().service);
}

void require_extra_data(bytes_view extra_data, std::size_t max_size) {
  if (extra_data.empty())
    revert_with("ExtraDataRequired()");
  if (extra_data.size() > max_size)
    revert_with("ExtraDataTooLarge(uint256,uint256)", {extra_data.size(), max_size});
}

void require_signed_by(const eth_address& payer, const uint256& digest, bytes_view signature) {
  if (signature.size() != signature_size)
    revert_with("InvalidSignatureLength(uint256,uint256)", {signature_size, signature.size()});
  const auto parsed = ethereum::ecdsa_signature::from_bytes(signature);
  if (!parsed)
    revert_with("UnsupportedSignatureV(uint8)", {std::uint64_t{signature.back()}});
  const auto signer = ethereum::recover_signer(digest, *parsed).value_or({});
  if (signer != payer)
    revert_with("InvalidSignature(address,address)", {payer, signer});
}

bytes lone_signature(bytes_view extra_data) {
  require_extra_data(extra_data, max_signature_data);
  const abi_reader in{extra_data};
  auto signature = in.blob(0);
  require_decoded(in);
  return signature;
}

/// Set ids and the nonces of additions share one space.
void use_client_nonce(frame& f, const eth_address& payer, const uint256& nonce, const uint256& outcome) {
  if (!f.state.edit().client_nonces.edit().emplace(std::pair{payer, nonce}, outcome).second)
    revert_with("ClientDataSetAlreadyRegistered(uint256)", {nonce});
}

warm::metadata checked_metadata(std::uint64_t set, const std::vector<std::string>& keys,
                                const std::vector<std::string>& values, std::size_t max_keys) {
  if (keys.size() != values.size())
    revert_with("MetadataKeyAndValueLengthMismatch(uint256,uint256)", {keys.size(), values.size()});
  if (keys.size() > max_keys)
    revert_with("TooManyMetadataKeys(uint256,uint256)", {max_keys, keys.size()});
  warm::metadata entries;
  std::set<std::string> seen;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (!seen.insert(keys[i]).second)
      revert_with("DuplicateMetadataKey(uint256,string)", {set, abi_value::text(keys[i])});
    if (keys[i].size() > max_key_size)
      revert_with("MetadataKeyExceedsMaxLength(uint256,uint256,uint256)", {i, max_key_size, keys[i].size()});
    if (values[i].size() > max_value_size)
      revert_with("MetadataValueExceedsMaxLength(uint256,uint256,uint256)", {i, max_value_size, values[i].size()});
    entries.push_back({keys[i], values[i]});
  }
  return entries;
}

std::uint64_t lockup_period_of(const frame& f) {
  return static_cast<std::uint64_t>(f.state->prices.lockup_epochs);
}

void require_means_for_new_set(const frame& f, const eth_address& payer) {
  const auto& prices = f.state->prices;
  const auto& service = addresses().service;
  const auto lockup = prices.per_set_month + prices.reserve;
  const auto rate = prices.per_set_month.divided_by(warm::epochs_per_month);
  const auto available = forecast(row_of(f.state->accounts, payer), f.now()).available;
  if (available < lockup)
    revert_with("InsufficientLockupFunds(address,uint256,uint256)", {payer, word_of(lockup), word_of(available)});
  const address_pair parties{payer, service}; // with a temporary key, GCC 14 wrongly reports a dangling reference
  const auto& a = row_of(f.state->approvals, parties);
  if (!a.approved)
    revert_with("OperatorNotApproved(address,address)", {payer, service});
  if (a.rate_allowance < a.rate_usage + rate)
    revert_with("InsufficientRateAllowance(address,address,uint256,uint256,uint256)",
                {payer, service, word_of(a.rate_allowance), word_of(a.rate_usage), word_of(rate)});
  if (a.lockup_allowance < a.lockup_usage + lockup)
    revert_with("InsufficientLockupAllowance(address,address,uint256,uint256,uint256)",
                {payer, service, word_of(a.lockup_allowance), word_of(a.lockup_usage), word_of(lockup)});
  if (a.max_lockup_period < uint256::of(lockup_period_of(f)))
    revert_with("InsufficientMaxLockupPeriod(address,address,uint256,uint256)",
                {payer, service, a.max_lockup_period, lockup_period_of(f)});
}

void refill_reserve(frame& f, data_set& set) {
  const auto& prices = f.state->prices;
  if (set.end != 0 || set.reserve >= set.pending_fees + prices.reserve_threshold)
    return;
  set.reserve = prices.reserve + set.pending_fees;
  modify_rail_lockup(f, set.rail, lockup_period_of(f), set.reserve);
}

void charge_from_reserve(frame& f, data_set& set) {
  const auto& prices = f.state->prices;
  token_amount rate;
  if (set.leaves > 0)
    rate = (prices.per_tib_month * token_amount{size_of_leaves(set.leaves)})
               .divided_by((std::uint64_t{1} << 40) * warm::epochs_per_month)
           + prices.per_set_month.divided_by(warm::epochs_per_month);
  const auto fees = std::min(set.pending_fees, set.reserve);
  set.reserve = set.reserve - fees;
  set.pending_fees = {};
  set.paid_fees = set.paid_fees + fees;
  modify_rail_payment(f, set.rail, rate, fees);
}

void require_running(std::uint64_t id, const data_set& set) {
  if (set.end != 0)
    revert_with("DataSetPaymentAlreadyTerminated(uint256)", {id});
}

/// Frees the payer's locked funds without paying the provider for the time after its last proof.
void release_abandoned_rail(frame& f, std::uint64_t id, data_set& set) {
  if (const auto allowed_after = set.last_proven + warm::epochs_per_month;
      set.activation != 0 && f.now() <= allowed_after)
    revert_with("DataSetNotAbandoned(uint256,uint256,uint256)", {id, allowed_after, f.now()});
  settle_rail(f, set.rail, f.now());
  const bool funded = settle_account(f, set.payer).settled_at == f.now();
  modify_rail_lockup(f, set.rail, funded ? 0 : lockup_period_of(f), {});
  set.activation = 0;
  terminate_rail(f, set.rail);
  settle_rail(f, set.rail, f.now());
}

} // namespace

std::uint64_t size_of_leaves(std::uint64_t leaves) {
  return leaves * 127 / 4;
}

void update_rent(frame& f, data_set& set) {
  refill_reserve(f, set);
  charge_from_reserve(f, set);
}

std::uint64_t create_data_set(frame& f, bytes_view extra_data) {
  require_extra_data(extra_data, max_creation_data);
  const abi_reader in{extra_data};
  auto& state = f.state.edit();
  const auto id = state.next_set++;
  auto& set = state.sets[id];
  set.payer = in.address(0);
  set.client_id = in.word(1);
  const auto keys = in.texts(2), values = in.texts(3);
  const auto signature = in.blob(4);
  require_decoded(in);
  set.provider = state.provider_id_of(f.sender);
  if (set.provider == 0)
    revert_with("ProviderNotRegistered(address)", {f.sender});
  const auto payee = state.providers[set.provider].payee;
  use_client_nonce(f, set.payer, set.client_id, uint256::of(id));
  set.metadata = checked_metadata(id, keys, values, max_set_keys);
  require_signed_by(
      set.payer, ethereum::create_data_set_digest(permission_domain(), set.client_id, payee, set.metadata), signature);
  if (std::ranges::find(keys, "withCDN") != keys.end())
    revert_saying("The devnet has no CDN.");
  require_means_for_new_set(f, set.payer);
  state.sets_of_payer[set.payer].push_back(id);
  set.rail = create_rail(f, set.payer, payee, id);
  set.reserve = state.prices.reserve;
  set.pending_fees = state.prices.create_fee;
  set.created_at = set.last_proven = f.now();
  modify_rail_lockup(f, set.rail, lockup_period_of(f), set.reserve);
  return id;
}

void authorize_addition(frame& f, std::uint64_t id, const std::vector<bytes>& pieces, bytes_view extra_data) {
  auto& set = f.state.edit().sets[id];
  require_running(id, set);
  require_extra_data(extra_data, SIZE_MAX);
  const abi_reader in{extra_data};
  const auto nonce = in.word(0);
  const auto keys = in.array(1), values = in.array(2);
  const auto signature = in.blob(3);
  require_decoded(in);
  auto outcome = uint256::of(id);
  std::copy_n(uint256::of(set.next_piece).data.begin() + 16, 16, outcome.data.begin());
  use_client_nonce(f, set.payer, nonce, outcome);
  for (const auto count : {keys.size(), values.size()})
    if (count != pieces.size())
      revert_with("MetadataArrayCountMismatch(uint256,uint256)", {count, pieces.size()});
  std::vector<warm::metadata> metadata;
  metadata.reserve(pieces.size());
  for (std::size_t i = 0; i < pieces.size(); ++i)
    metadata.push_back(checked_metadata(id, keys.texts(i), values.texts(i), max_piece_keys));
  require_decoded(in);
  require_signed_by(set.payer, ethereum::add_pieces_digest(permission_domain(), set.client_id, nonce, pieces, metadata),
                    signature);
  const auto& prices = f.state->prices;
  set.pending_fees = set.pending_fees + prices.add_fee + prices.add_fee_per_piece * token_amount{pieces.size()};
  ++set.addition_calls;
  update_rent(f, set);
}

void authorize_removal(frame& f, std::uint64_t id, const std::vector<std::uint64_t>& pieces, bytes_view extra_data) {
  auto& set = f.state.edit().sets[id];
  if (set.end != 0 && f.now() > set.end)
    revert_with("DataSetPaymentBeyondEndEpoch(uint256,uint256,uint256)", {id, set.end, f.now()});
  require_signed_by(set.payer, ethereum::remove_pieces_digest(permission_domain(), set.client_id, pieces),
                    lone_signature(extra_data));
  set.pending_fees = set.pending_fees + f.state->prices.removal_fee;
  ++set.removal_calls;
  refill_reserve(f, set);
}

void terminate_data_set(frame& f, std::uint64_t id, bytes_view extra_data) {
  if (!f.state->sets.contains(id))
    revert_with("InvalidDataSetId(uint256)", {id});
  auto& set = f.state.edit().sets[id];
  require_running(id, set);
  const auto provider = row_of(f.state->providers, set.provider).account;
  if (!extra_data.empty()) {
    if (f.sender != provider)
      revert_with("CallerNotServiceProvider(uint256,address,address)", {id, provider, f.sender});
    require_signed_by(set.payer, ethereum::terminate_service_digest(permission_domain(), id),
                      lone_signature(extra_data));
    set.reserve = set.pending_fees = set.pending_fees + f.state->prices.termination_fee;
    modify_rail_lockup(f, set.rail, 0, set.reserve);
    charge_from_reserve(f, set);
  } else if (f.sender != set.payer && f.sender != provider) {
    revert_with("CallerNotPayerOrPayee(uint256,address,address,address)", {id, set.payer, provider, f.sender});
  } else if (!set.pending_fees.zero()) {
    update_rent(f, set);
  }
  set.end = terminate_rail(f, set.rail);
  set.terminated_at = f.now();
  set.awaited_periods = 0;
}

void delete_data_set(frame& f, std::uint64_t id) {
  auto& state = f.state.edit();
  auto& set = state.sets[id];
  if (set.end == 0)
    release_abandoned_rail(f, id, set);
  else if (f.now() < set.end)
    revert_with("PaymentRailsNotFinalized(uint256,uint256)", {id, set.end});
  else if (const auto& rail = row_of(state.rails, set.rail); rail.settled_until < rail.end)
    revert_with("RailNotFullySettled(uint256,uint256,uint256)", {set.rail, rail.settled_until, rail.end});
  swap_remove(state.sets_of_payer[set.payer], id);
  state.sets.erase(id);
}

} // namespace weir::devnet::contracts
