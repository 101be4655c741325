#pragma once
// What the services of Warm Storage share.
#include "actors/filecoin/warm/warm_services.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/model/warm/copies.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/support/service/ask_warm.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "storage/ethereum/warm_calls.hpp"

namespace weir::warm {

inline constexpr epoch_delta one_hour = epochs_per_day / 24;

class service_base : public service {
protected:
  using key_ptr = std::shared_ptr<const filecoin::secret_key>;

  service_base(service_options options, service_handles handles)
      : service{std::move(options)}, handles_{std::move(handles)} {}

  template <class Request>
  task<typename Request::response> call(Request request) const {
    return ask_warm(self(), handles_.chain, std::move(request));
  }

  /// The chain's id and the service's address, which are all that a permission needs, are always known.
  task<contracts> contracts_with(unsigned parts) const { return call(get_contracts{.needs = parts}); }

  /// An empty `payer` stands for the account of the present seed.
  task<key_ptr> key_of(const address& payer) const {
    return run_blocking(pool_lane::file, [archive = env().archive, payer]() -> result<key_ptr> {
      WEIR_TRY(auto key, payer_key(archive->keys.get(), payer));
      return key_ptr{std::make_shared<const filecoin::secret_key>(std::move(key))};
    });
  }

  /// Sends a transaction through the wallet's outbox, once for each `id` that is not empty.
  task<cid> send(std::string id, std::string purpose, const address& from, const ethereum::contract_call& what) const {
    return ask(call_contract{std::move(id), std::move(purpose), from, what.to.to_filecoin(), what.data});
  }

  /// After a restore or a recovery the records may be out of date, so nothing is added or removed until `weir resume`.
  bool is_paused() const {
    const auto pause = newest()->find<cluster::payment_pause>(cluster::payment_pause::key);
    return !pause || pause->has_value();
  }

  const service_handles& handles() const { return handles_; }

private:
  service_handles handles_;
};

} // namespace weir::warm
