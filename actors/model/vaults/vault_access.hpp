#pragma once
// Opens the places of vaults for all actors of a tree, which reach it as `domain::vaults`. Thread-safe.
#include "actors/model/vaults/vault_records.hpp"
#include "actors/support/domain.hpp"
#include "storage/support/lru_cache.hpp"
#include "storage/vault/vault_store.hpp"

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

namespace weir {

class vault_access {
public:
  using opener = std::function<result<std::shared_ptr<vaults::vault_store>>(const std::string& place)>;

  using stop_flag = std::shared_ptr<const std::atomic<bool>>;

  /// `open_s3` is null if no endpoint is configured.
  vault_access(opener open_s3, bool has_providers, stop_flag stopping)
      : open_s3_{std::move(open_s3)}, has_providers_{has_providers}, stopping_{std::move(stopping)} {}

  /// Reads and writes nothing. errc::invalid_argument; errc::precondition for S3 without an endpoint.
  result<std::shared_ptr<vaults::vault_store>> open(const std::string& place) {
    const bool is_folder = place.starts_with('/');
    if (!is_folder && !place.starts_with("s3://"))
      return fail(errc::invalid_argument, "A vault's place must be an absolute path, or s3://BUCKET/PREFIX.", place);
    if (!is_folder && !open_s3_)
      return fail(errc::precondition,
                  "An S3 vault needs `url` and `credentials_file` in [dataset_s3] of the node's configuration.", place);
    const std::lock_guard lock{mutex_};
    if (const auto* known = opened_.find(place))
      return *known;
    WEIR_TRY(auto store, is_folder ? vaults::open_folder_vault(place, stopping_) : open_s3_(place));
    return opened_.put(place, std::move(store));
  }

  /// False on a node without a network, whose only remote sources are vaults.
  bool has_providers() const { return has_providers_; }

private:
  static constexpr std::size_t max_opened = 32;

  opener open_s3_;
  bool has_providers_;
  stop_flag stopping_;
  std::mutex mutex_;
  lru_cache<std::string, std::shared_ptr<vaults::vault_store>> opened_{max_opened};
};

inline bool has_providers(const domain& d) {
  return !d.vaults || d.vaults->has_providers();
}

} // namespace weir
