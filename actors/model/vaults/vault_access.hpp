#pragma once
// Opens the places of vaults for all actors of a tree, which reach it as `domain::vaults`. Thread-safe.
#include "actors/model/vaults/vault_records.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/uplink.hpp"
#include "messages/types/text.hpp"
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
  using opener = std::function<result<std::shared_ptr<vaults::vault_store>>(const vaults::bucket_access&)>;

  using stop_flag = std::shared_ptr<const std::atomic<bool>>;

  /// `open_s3` may be null. What is sent to a bucket is charged to `link`.
  vault_access(opener open_s3, bool has_providers, stop_flag stopping, std::shared_ptr<uplink> link)
      : open_s3_{std::move(open_s3)}, has_providers_{has_providers}, stopping_{std::move(stopping)}, link_{std::move(
                                                                                                         link)} {}

  /// Touches no file of the vault. errc::invalid_argument; errc::precondition for S3 without an endpoint.
  result<std::shared_ptr<vaults::vault_store>> open(const vaults::vault& v) {
    using enum vaults::earlier_versions;
    if (!v.is_folder() && (!v.place.starts_with("s3://") || !open_s3_))
      return fail(errc::invalid_argument, "A vault's place must be an absolute path, or s3://BUCKET/PREFIX.", v.place);
    const auto& at = v.endpoint;
    const auto key = join_with(std::vector<std::string>{v.place, at.url, at.region, at.credentials_file, at.profile,
                                                        v.reads_versions ? "versions" : ""},
                               "\n");
    const std::lock_guard lock{mutex_};
    if (const auto* known = opened_.find(key))
      return *known;
    const auto pace = [link = link_](std::size_t size) { return link->limiter().take(size); };
    WEIR_TRY(auto store, v.is_folder() ? vaults::open_folder_vault(v.place, stopping_)
                                       : open_s3_({v.place, at, v.reads_versions ? required : ignored, pace}));
    return opened_.put(key, std::move(store));
  }

  /// False on a node without a network, whose only remote sources are vaults.
  bool has_providers() const { return has_providers_; }

private:
  static constexpr std::size_t max_opened = 32;

  opener open_s3_;
  bool has_providers_;
  stop_flag stopping_;
  std::shared_ptr<uplink> link_;
  std::mutex mutex_;
  lru_cache<std::string, std::shared_ptr<vaults::vault_store>> opened_{max_opened};
};

inline bool has_providers(const domain& d) {
  return !d.vaults || d.vaults->has_providers();
}

} // namespace weir
