#include "adapters/datasets/s3_vault.hpp"

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

namespace weir::datasets {

namespace {

class s3_vault final : public vaults::vault_store {
public:
  explicit s3_vault(std::function<result<std::shared_ptr<s3_store>>()> connect) : connect_{std::move(connect)} {}

  result<vaults::file_sizes> list(const std::string& folder) override {
    vaults::file_sizes found;
    const auto add = [&found](const remote_item& item) {
      if (!item.is_folder)
        found.emplace(item.name, item.size);
      return status{};
    };
    WEIR_CHECK(with_client([&](s3_store& client) { return client.list(folder, add); }));
    return found;
  }

  status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) override {
    const list_entry range{.path = name, .offset = offset, .length = out.size()};
    const auto append = [&out](bytes_view data) {
      std::ranges::copy(data, out.begin());
      out = out.subspan(data.size());
      return status{};
    };
    auto done = with_client([&](s3_store& client) { return client.read(range, append); });
    if (!done && (done.error().code == errc::forbidden || done.error().code == errc::io)) // both would mean damage
      return fail(errc::protocol, done.error().message, done.error().value);
    if (done || done.error().code != errc::changed)
      return done;
    return fail(errc::corrupt, "The vault's file is truncated.", done.error().value);
  }

  status write(const std::string& name, const vaults::file_producer& produce) override {
    return with_client([&](s3_store& client) { return client.upload(name, produce); });
  }

  status remove(const std::string& name) override {
    return with_client([&](s3_store& client) { return client.remove(name); });
  }

  status prepare() override { return {}; }

private:
  status with_client(const std::function<status(s3_store&)>& work) {
    constexpr std::size_t max_idle = 32;
    std::unique_lock lock{mutex_};
    WEIR_TRY(const auto client, idle_.empty() ? connect_() : result<std::shared_ptr<s3_store>>{idle_.back()});
    std::erase(idle_, client);
    lock.unlock();
    client->no_answer = errc::unreachable;
    auto done = work(*client);
    lock.lock();
    if (idle_.size() < max_idle)
      idle_.push_back(client);
    return done;
  }

  std::function<result<std::shared_ptr<s3_store>>()> connect_;
  std::mutex mutex_;
  std::vector<std::shared_ptr<s3_store>> idle_;
};

} // namespace

std::shared_ptr<vaults::vault_store> open_s3_vault(std::function<result<std::shared_ptr<s3_store>>()> connect) {
  return std::make_shared<s3_vault>(std::move(connect));
}

} // namespace weir::datasets
