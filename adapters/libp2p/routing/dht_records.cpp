#include "adapters/libp2p/routing/dht_records.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "adapters/libp2p/routing/dht_message.hpp"
#include "adapters/libp2p/routing/ipns_record.hpp"
#include "adapters/libp2p/routing/record_cache.hpp"
#include "adapters/libp2p/routing/record_database.hpp"

namespace weir::libp2p {

namespace {

std::unique_ptr<record_storage> open_record_storage(const kademlia_options& options, const char* name,
                                                    std::size_t max_disk_bytes, std::size_t per_key) {
  if (options.folder.empty())
    return std::make_unique<record_cache>(
        record_cache::limits{options.max_record_bytes, options.max_record_bytes, per_key, options.record_lifetime});
  return std::make_unique<record_database>(options.folder / name,
                                           record_database::limits{max_disk_bytes, per_key, options.record_lifetime},
                                           options.on_record_error);
}

} // namespace

result<bool> supersedes(const bytes& key, const bytes& value, const std::optional<bytes>& current,
                        std::chrono::system_clock::time_point now) {
  auto text = as_text(key);
  bool is_name = text.starts_with("/ipns/");
  if (!is_name && !text.starts_with("/pk/"))
    return fail(errc::unsupported, "A DHT key must begin with /ipns/ or /pk/.");
  WEIR_TRY(auto id, peer_id::from_bytes(as_bytes(text.substr(text.find('/', 1) + 1))));
  if (!is_name) {
    WEIR_TRY(auto decoded, public_key::decode(value));
    if (decoded.id() != id || decoded.encoded() != value)
      return fail(errc::signature, "The public key does not match the DHT key.", id.text());
    return true;
  }
  WEIR_TRY(auto offered, ipns::validate_record(id, value, now));
  auto held = current ? ipns::validate_record(id, *current, now) : error{};
  return !held || ipns::is_newer(offered, *held)
         || (!ipns::is_newer(*held, offered) && as_text(value) >= as_text(*current));
}

/// Guarded by `storage_mutex_`. A provider's addresses are many times the size of its record, so they are stored once,
/// as a record of their own.
struct dht_records::storage {
  using time_point = record_storage::time_point;
  static constexpr std::size_t max_recent_addresses = 256;

  static bytes content_key(const bytes& key) { return concat(as_bytes("c"), key); }
  static bytes addresses_key(bytes_view provider) { return concat(as_bytes("a"), provider); }

  status put_provider(const bytes& key, const peer_info& provider, time_point now) {
    WEIR_CHECK(providers->put(content_key(key), provider.id, to_bytes(provider.id.data()), now));
    if (recent_addresses.size() >= max_recent_addresses || now >= recent_until) {
      recent_addresses.clear();
      recent_until = now + std::chrono::minutes{1};
    }
    auto encoded = encode_dht_peer(provider);
    auto& recent = recent_addresses[provider.id];
    if (recent == encoded || (provider.addresses.empty() && provider.opaque_addresses.empty()))
      return {};
    WEIR_CHECK(providers->put(addresses_key(provider.id.data()), provider.id, encoded, now));
    recent = std::move(encoded);
    return {};
  }

  std::vector<peer_info> get_providers(const bytes& key, time_point now) const {
    std::vector<peer_info> out;
    for (const auto& encoded : providers->get(content_key(key), now)) {
      const auto id = peer_id::from_bytes(encoded);
      if (!id)
        continue;
      const auto addresses = providers->get(addresses_key(encoded), now);
      const peer_info bare{*id, {}};
      out.push_back(addresses.empty() ? bare : decode_dht_peer(addresses.front()).value_or(bare));
    }
    return out;
  }

  std::optional<bytes> get_value(const bytes& key, time_point now) const {
    auto held = values->get(key, now);
    if (held.empty() || !supersedes(key, held.front(), std::nullopt, now))
      return std::nullopt;
    return std::move(held.front());
  }

  status put_value(const bytes& key, const peer_id& sender, const bytes& value, time_point now) const {
    WEIR_TRY(const bool is_newer, supersedes(key, value, get_value(key, now), now));
    if (!is_newer)
      return fail(errc::conflict, "A newer record exists for this key. Publish with a higher sequence number.");
    return values->put(key, sender, value, now);
  }

  std::size_t used_bytes() const { return providers->used_bytes() + values->used_bytes(); }

  std::unique_ptr<record_storage> providers, values;
  std::map<peer_id, bytes> recent_addresses{}; ///< spares a peer that sends many records all but one write of them
  time_point recent_until{};
};

dht_records::dht_records(loop::uv_loop& loop, const kademlia_options& options)
    : loop_{loop}, options_{options}, storage_{std::make_unique<storage>(storage{
                                          open_record_storage(options, "providers", options.max_provider_disk_bytes,
                                                              max_providers_per_key),
                                          open_record_storage(options, "values", options.max_record_bytes, 1)})},
      worker_{loop, 1} {}

dht_records::~dht_records() = default;

template <class T, class Work>
void dht_records::run(Work work, handler<T> done) {
  if (closed_) {
    loop_.wake([done = std::move(done)] { done(shutdown_error()); });
    return;
  }
  // Only `pending_` owns the handler, so it is destroyed on the loop, and this object lives while it does.
  const auto kept = std::make_shared<handler<T>>(std::move(done));
  const auto number = ++last_operation_;
  pending_[number] = [this, kept] { loop_.wake([failed = std::move(*kept)] { failed(shutdown_error()); }); };
  const auto finish = [this, number, weak = std::weak_ptr{kept}](const result<T>& outcome, std::size_t used) {
    if (const auto waiting = weak.lock()) {
      pending_.erase(number);
      used_bytes_ = used;
      (*waiting)(outcome);
    }
  };
  if (pending_.size() > max_pending) {
    loop_.wake([finish, used = used_bytes_] { finish(fail(errc::overloaded, "The DHT's records are busy."), used); });
    return;
  }
  worker_.submit([held = storage_.get(), mutex = &storage_mutex_, work = std::move(work), now = options_.clock(),
                  finish]() -> loop::task {
    const std::lock_guard lock{*mutex};
    result<T> outcome = work(*held, now);
    return [finish, outcome = std::move(outcome), used = held->used_bytes()] { finish(outcome, used); };
  });
}

void dht_records::put_provider(const bytes& key, const peer_info& provider, handler<void> done) {
  run<void>([key, provider](storage& held, auto now) { return held.put_provider(key, provider, now); },
            std::move(done));
}

void dht_records::get_providers(const bytes& key, handler<std::vector<peer_info>> done) {
  run<std::vector<peer_info>>([key](storage& held, auto now) { return held.get_providers(key, now); }, std::move(done));
}

void dht_records::put_value(const bytes& key, const peer_id& sender, const bytes& value, handler<void> done) {
  run<void>([key, sender, value](storage& held, auto now) { return held.put_value(key, sender, value, now); },
            std::move(done));
}

void dht_records::get_value(const bytes& key, handler<std::optional<bytes>> done) {
  run<std::optional<bytes>>([key](storage& held, auto now) { return held.get_value(key, now); }, std::move(done));
}

template <class Work>
auto dht_records::run_here(Work work) {
  const std::lock_guard lock{storage_mutex_};
  auto outcome = work(*storage_, options_.clock());
  used_bytes_ = storage_->used_bytes();
  return outcome;
}

status dht_records::put_provider(const bytes& key, const peer_info& provider) {
  return run_here([&](storage& held, auto now) { return held.put_provider(key, provider, now); });
}

std::vector<peer_info> dht_records::get_providers(const bytes& key) {
  return run_here([&](storage& held, auto now) { return held.get_providers(key, now); });
}

status dht_records::put_value(const bytes& key, const peer_id& sender, const bytes& value) {
  return run_here([&](storage& held, auto now) { return held.put_value(key, sender, value, now); });
}

std::optional<bytes> dht_records::get_value(const bytes& key) {
  return run_here([&](storage& held, auto now) { return held.get_value(key, now); });
}

void dht_records::close() {
  closed_ = true;
  for (const auto& [number, cancel] : std::exchange(pending_, {}))
    cancel();
}

void dht_records::join() {
  worker_.join();
  storage_.reset();
}

} // namespace weir::libp2p
