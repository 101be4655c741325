#pragma once
// Resolves IPNS names and DNSLink domains, on the router's loop. Answers are cached for their TTL, and concurrent
// lookups of one name are merged. A name that this node signs is answered from its stored record alone, except by
// `get_newest`.
#include "adapters/libp2p/core/worker_pool.hpp"
#include "adapters/routing/paths.hpp"
#include "adapters/routing/source.hpp"
#include "storage/records/store.hpp"

#include <optional>

#include <netinet/in.h>

namespace weir::routing {

struct resolver_options {
  std::shared_ptr<records::record_store> records;
  std::function<unix_ms()> clock;
  std::map<std::string, content_path> dnslinks; ///< take precedence over DNS
  std::optional<sockaddr_in> dns_server;
};

class name_resolver {
public:
  static constexpr std::size_t max_depth = 32, max_lookups = 64, max_cached = 4096;
  static constexpr std::uint32_t dnslink_ttl_s = 60, max_cache_time_s = 3600;

  /// `network` outlives the resolver.
  name_resolver(loop::uv_loop& loop, const sources& network, resolver_options options)
      : network_{network}, options_{std::move(options)}, dns_threads_{loop, 8} {}

  void get(const get_record& wanted, const callback<ipns_record>& done);
  /// Always asks the network. errc::unreachable if no source answers.
  void get_newest(const std::string& text, const callback<ipns_record>& done);
  void resolve(const resolve_path& wanted, const callback<resolved_path>& done);

private:
  /// A DNSLink is held as a record with only a name, a value and a TTL.
  struct cached {
    ipns_record record;
    unix_ms until;
  };

  using dns_callbacks = std::map<std::string, callback<ipns_record>>;

  void follow(const content_path& path, const resolve_path& wanted, std::uint32_t ttl_s, std::size_t depth,
              const callback<resolved_path>& done);
  void get_dnslink(const std::string& domain, bool use_cache, const callback<ipns_record>& done);
  void ask_network(const std::string& name, const callback<ipns_record>& done);
  void require_network(const std::string& name, const callback<ipns_record>& done);
  void choose_newest(const std::string& name, const std::vector<bytes>& answers, const callback<ipns_record>& done);
  result<std::optional<ipns_record>> stored_record(const std::string& name) const;
  /// Answers from the cache, or else through `lookup`.
  void cached_lookup(const std::string& name, bool use_cache, const callback<ipns_record>& done,
                     const std::function<void(const callback<ipns_record>&)>& lookup);
  void remember(const ipns_record& record);

  const sources& network_;
  resolver_options options_;
  std::map<std::string, cached> cache_;
  merged_calls<ipns_record> lookups_{max_lookups}, newest_lookups_{max_lookups / 2};
  /// By domain. A DNS job can outlive the resolver, so it holds only a weak pointer to them.
  std::shared_ptr<dns_callbacks> dns_queries_ = std::make_shared<dns_callbacks>();
  libp2p::worker_pool dns_threads_;
};

} // namespace weir::routing
