#pragma once
// Answers the requests of messages/actors/warm.hpp that read the contracts, with `eth_call`. Every function blocks, and
// several threads may call them at once.
#include "adapters/chain/rpc_envelope.hpp"
#include "adapters/warm/state_selector.hpp"
#include "messages/actors/warm.hpp"
#include "storage/ethereum/abi.hpp"

#include <chrono>
#include <map>
#include <mutex>

namespace weir::warm {

class contract_reader {
public:
  explicit contract_reader(const state_selector::rpc& send) : send_{send}, states_{send} {}

  state_selector& states() { return states_; }

  result<contracts> read(const get_contracts& request);
  result<price_list> read(const get_prices& request);
  result<std::vector<provider_info>> read(const list_providers& request);
  result<provider_info> read(const get_provider& request);
  result<account> read(const get_account& request);
  result<permit_terms> read(const get_permit_terms& request);
  result<std::vector<data_set>> read(const list_data_sets& request);
  result<data_set_state> read(const get_data_set& request);
  result<set_balance> read(const get_set_balance& request);
  result<metadata> read(const get_metadata& request);
  result<nonce_use> read(const get_nonce_use& request);
  result<std::vector<bool>> read(const get_proven_periods& request);
  result<piece_state> read(const get_piece& request);
  result<piece_page> read(const list_pieces& request);
  result<std::vector<std::uint64_t>> read(const get_scheduled_removals& request);
  result<rail_state> read(const get_rail& request);
  result<std::vector<stored_set>> read(const list_stored_sets& request);

private:
  using arguments = std::vector<ethereum::abi_value>;
  using contract = eth_address contracts::*;

  struct discovery {
    contracts found;
    std::map<unsigned, error> broken; ///< by the bit of `contract_parts`

    /// Notes a broken getter, and returns any other error.
    status note(unsigned part, status outcome);
    status require(unsigned parts) const;
  };

  result<bytes> call_address(const eth_address& to, std::string_view signature, const arguments& given, epoch at);
  /// Calls one of the known contracts, and decodes its reply.
  template <class Decode>
  auto call(contract to, std::string_view signature, const arguments& given, Decode decode, epoch at = no_epoch)
      -> decltype(decode(bytes_view{}));

  result<discovery> discover();
  result<std::string> read_version(const contracts& at);
  status read_proving_period(contracts& at);
  result<std::vector<std::uint64_t>> endorsed_providers();
  result<provider_info> registry_entry(std::uint64_t id, epoch at = no_epoch);
  result<std::vector<std::uint64_t>> scheduled_removals(std::uint64_t set, epoch at);
  result<std::vector<data_set>> walk_data_sets(const eth_address& payer);
  result<std::vector<stored_piece>> kept_pieces(std::uint64_t set, std::size_t max_count);

  state_selector::rpc send_;
  state_selector states_;
  std::mutex mutex_; ///< for the two members below
  std::optional<discovery> known_;
  std::chrono::steady_clock::time_point known_since_;
};

} // namespace weir::warm
