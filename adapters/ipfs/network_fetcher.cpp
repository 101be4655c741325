#include "adapters/ipfs/network_fetcher.hpp"

#include "adapters/ipfs/gateway_fetch.hpp"

#include <algorithm>
#include <deque>
#include <set>

namespace weir::ipfs {

namespace {

constexpr std::size_t max_gateways = 32, max_unread_origins = 8192, max_session_providers = 256, max_known_peers = 8;
constexpr std::chrono::seconds provider_lookup_interval{20}; ///< for the same block

bool speaks_bitswap(const libp2p::peer_status& peer) {
  return std::ranges::any_of(peer.protocols, [](const auto& name) { return name.starts_with("/ipfs/bitswap"); });
}

/// Adds the peer, or its further addresses, unless `max` peers are listed.
void merge_peer(std::vector<libp2p::peer_info>& into, const libp2p::peer_info& peer, std::size_t max) {
  const auto known = std::ranges::find(into, peer.id, &libp2p::peer_info::id);
  if (known == into.end() && into.size() < max)
    into.push_back(peer);
  else if (known != into.end())
    for (const auto& address : peer.addresses)
      known->add(address);
}

} // namespace

/// What other threads report to a fetch.
struct fetch_news {
  std::vector<std::string> providers, local_providers; ///< the second are from sources on private networks
  std::vector<libp2p::peer_info> senders;
  std::size_t ended_lookups = 0;
  cid missing;
  bool found = false; ///< the last missing block has arrived
  std::optional<result<libp2p::fetch_progress>> outcome;
};

struct fetch_inbox {
  template <class Change>
  void post(const Change& change) {
    const std::lock_guard lock{mutex};
    change(unread ? *unread : unread.emplace());
    arrived.notify_one();
  }

  /// Returns empty news after the timeout.
  fetch_news take(std::chrono::milliseconds timeout) {
    std::unique_lock lock{mutex};
    arrived.wait_for(lock, timeout, [this] { return unread.has_value(); });
    return std::exchange(unread, std::nullopt).value_or(fetch_news{});
  }

  std::mutex mutex;
  std::condition_variable arrived;
  std::optional<fetch_news> unread;
};

/// One call of `fetch`, on the caller's thread.
class network_fetcher::attempt {
public:
  attempt(network_fetcher& owner, known_sources& sources, const dag_request& request, std::stop_token stop)
      : owner_{owner}, options_{owner.options_}, sources_{sources}, request_{request}, stop_{std::move(stop)} {
    wire_.root = request.root;
    wire_.recursive = request.recursive;
    wire_.scope = owner.scope_for(request.by_operator);
    wire_.sink = request.sink;
    wire_.local = request.local;
    wire_.scratch_folder = options_.scratch_folder;
    wire_.limits = options_.limits;
    wire_.limits.max_bytes = std::min(wire_.limits.max_bytes, request.max_bytes);
    if (request.on_progress)
      wire_.on_progress = [report = request.on_progress](const libp2p::fetch_progress& p) {
        report({p.blocks, p.bytes});
      };
    wire_.on_missing = [inbox = inbox_](const cid& block) { inbox->post([&](auto& n) { n.missing = block; }); };
    wire_.on_found = [inbox = inbox_] {
      inbox->post([](auto& n) {
        n.missing = {};
        n.found = true;
      });
    };
    wire_.on_source = [inbox = inbox_](const libp2p::peer_info& peer) {
      inbox->post([&](auto& n) { merge_peer(n.senders, peer, max_known_peers); });
    };
    wire_.find_addresses = !request.origins_only;
    if (!request.origins_only)
      wire_.may_ask = [is_member = request.by_operator ? nullptr : options_.is_cluster_member](
                          const libp2p::peer_id& peer) { return !is_member || !is_member(peer); };
  }
  attempt(const attempt&) = delete;
  attempt& operator=(const attempt&) = delete;
  ~attempt() { lookup_.request_stop(); }

  result<libp2p::fetch_progress> run() {
    const std::stop_callback wake{stop_, [inbox = inbox_] { inbox->post([](auto&) {}); }};
    // Local blocks come first, so that a DAG that is here is never mentioned to the network.
    WEIR_TRY(auto last, fetch_from_gateway(wire_, {}, stop_));
    if (!last.missing.empty() && request_.local_only)
      return fail(errc::precondition,
                  "This block of a private content is not on this node, and peers are never asked for private "
                  "contents. Run `weir restore`, or fetch it with --public.",
                  last.missing.text());
    if (!sources_.gateway.empty())
      add_gateway(sources_.gateway, sources_.gateway_scope);
    for (const auto& peer : sources_.peers)
      add_peer(wire_.peers, peer, libp2p::fetch_request::max_peers);
    add_origins(request_.origins, wire_.scope, wire_.peers, libp2p::fetch_request::max_peers);
    while (!last.missing.empty()) {
      if (request_.flush)
        WEIR_CHECK(request_.flush());
      bool has_peers = !wire_.peers.empty();
      if (gateways_.empty() && !has_peers) {
        add_operator_gateways();
        has_peers = !gateways_.empty() && has_connected_peers();
      }
      if (!gateways_.empty() && (!has_peers || peers_lack_blocks_)) {
        WEIR_TRY(last, from_next_gateway());
      } else if (options_.bitswap == nullptr) {
        WEIR_CHECK(await_providers(last));
      } else if (auto fetched = from_peers(); fetched || !switching_ || stop_.stop_requested()) {
        return fetched;
      }
      gateway_reason_ = last.reason;
    }
    return last.progress;
  }

  /// Why the last gateway failed; empty if none did.
  const std::string& gateway_reason() const { return gateway_reason_; }

private:
  struct gateway {
    std::string url;
    libp2p::address_scope scope;
  };

  void add_origins(const std::vector<std::string>& texts, libp2p::address_scope scope,
                   std::vector<libp2p::peer_info>& peers, std::size_t max) {
    for (const auto& text : texts) {
      const auto parsed = origin::parse(text);
      if (parsed && parsed->peer)
        add_peer(peers, *parsed->peer, max);
      else if (parsed)
        add_gateway(parsed->gateway, scope);
    }
  }

  void add_gateway(const std::string& url, libp2p::address_scope scope) {
    if (known_gateways_.size() < max_gateways && known_gateways_.insert(url).second)
      gateways_.push_back({url, scope});
  }

  void add_peer(std::vector<libp2p::peer_info>& peers, const libp2p::peer_info& peer, std::size_t max) const {
    if (options_.host != nullptr && peer.id != options_.host->info().id
        && (request_.by_operator || !options_.is_cluster_member || !options_.is_cluster_member(peer.id)))
      merge_peer(peers, peer, max);
  }

  bool has_connected_peers() const {
    const auto may_ask = [this](const auto& peer) { return speaks_bitswap(peer) && wire_.may_ask(peer.info.id); };
    return options_.host != nullptr && wire_.may_ask && std::ranges::any_of(options_.host->peers(), may_ask);
  }

  void add_operator_gateways() {
    if (!request_.origins_only)
      for (const auto& url : options_.gateways)
        add_gateway(url, libp2p::address_scope::any);
  }

  /// Many providers announce only roots, so the root is looked up too.
  void find_providers(const cid& block) {
    const auto now = std::chrono::steady_clock::now();
    const std::lock_guard lock{owner_.mutex_};
    if (request_.origins_only || !owner_.finder_ || (block == looked_up_ && now < next_lookup_))
      return;
    std::exchange(lookup_, {}).request_stop();
    looked_up_ = block;
    next_lookup_ = now + provider_lookup_interval;
    start_lookup(block);
    if (block != request_.root && now >= next_root_lookup_) {
      next_root_lookup_ = next_lookup_;
      start_lookup(request_.root);
    }
  }

  void start_lookup(const cid& block) {
    ++running_lookups_;
    owner_.finder_(block, lookup_.get_token(), [inbox = inbox_](std::vector<std::string> found, bool is_local) {
      inbox->post([&](auto& n) {
        n.ended_lookups += found.empty() ? 1 : 0;
        auto& unread = is_local ? n.local_providers : n.providers;
        found.resize(std::min(found.size(), max_unread_origins - unread.size()));
        unread.insert(unread.end(), found.begin(), found.end());
      });
    });
  }

  /// The operator's right to private addresses does not pass to what a public router says.
  libp2p::address_scope scope_of_provider(bool is_local) const {
    return owner_.scope_for(request_.by_operator && is_local);
  }

  void add_providers(const std::vector<std::string>& origins, bool is_local) {
    std::vector<libp2p::peer_info> found;
    add_origins(origins, scope_of_provider(is_local), found, max_session_providers);
    for (const auto& provider : found) {
      merge_peer(providers_, provider, max_session_providers);
      if (is_local && local_providers_.size() < max_session_providers)
        local_providers_.insert(provider.id);
      if (session_)
        pass_to_session(provider);
    }
  }

  void pass_to_session(const libp2p::peer_info& provider) const {
    options_.bitswap->add_provider(*session_, provider, scope_of_provider(local_providers_.contains(provider.id)));
  }

  fetch_news receive() {
    auto news = inbox_->take(wire_.limits.progress_timeout);
    running_lookups_ -= news.ended_lookups;
    if (news.found)
      lookup_.request_stop();
    add_providers(news.local_providers, true);
    add_providers(news.providers, false);
    if (!news.senders.empty()) // Earlier ones may have gone silent, and would delay every later block.
      sources_.peers = news.senders;
    return news;
  }

  result<gateway_outcome> from_next_gateway() {
    const auto next = std::move(gateways_.front());
    gateways_.pop_front();
    auto scoped = wire_;
    scoped.scope = next.scope;
    auto outcome = fetch_from_gateway(scoped, next.url, stop_);
    if (outcome && outcome->missing.empty())
      sources_ = {{}, next.url, next.scope};
    else
      sources_.gateway.clear();
    return outcome;
  }

  /// Without a swarm only gateways can help. Succeeds when routing has found another one.
  status await_providers(const gateway_outcome& last) {
    const auto deadline = std::chrono::steady_clock::now() + wire_.limits.progress_timeout;
    find_providers(last.missing);
    while (running_lookups_ > 0 && gateways_.empty() && !stop_.stop_requested()
           && std::chrono::steady_clock::now() < deadline)
      receive();
    if (stop_.stop_requested())
      return fail(errc::cancelled, "The fetch was cancelled.");
    if (!gateways_.empty())
      return {};
    return fail(errc::not_found,
                "Neither this node nor a gateway has this block. Start the node with --swarm to ask peers.",
                last.missing.text());
  }

  /// Sets `switching_` if it ended the session in order to try a gateway.
  result<libp2p::fetch_progress> from_peers() {
    switching_ = peers_lack_blocks_ = false;
    const auto id = options_.bitswap->fetch(wire_, [inbox = inbox_](const result<libp2p::fetch_progress>& outcome) {
      inbox->post([&](auto& n) { n.outcome = outcome; });
    });
    session_ = id;
    for (const auto& provider : providers_)
      pass_to_session(provider);
    for (;;) {
      if (stop_.stop_requested() || switching_)
        options_.bitswap->cancel(id);
      auto news = receive();
      if (news.outcome) {
        session_.reset();
        const auto code = *news.outcome ? errc::none : news.outcome->error().code;
        switching_ = peers_lack_blocks_ = !gateways_.empty() && (code == errc::cancelled || code == errc::timeout);
        return *std::move(news.outcome);
      }
      if (news.missing.empty())
        continue;
      add_operator_gateways();
      switching_ = !gateways_.empty();
      if (!switching_)
        find_providers(news.missing);
    }
  }

  network_fetcher& owner_;
  const fetcher_options& options_;
  known_sources& sources_;
  const dag_request& request_;
  const std::stop_token stop_;
  const std::shared_ptr<fetch_inbox> inbox_ = std::make_shared<fetch_inbox>();
  libp2p::fetch_request wire_;
  std::optional<libp2p::fetch_id> session_;
  std::vector<libp2p::peer_info> providers_;
  std::set<libp2p::peer_id> local_providers_;
  std::deque<gateway> gateways_; ///< not tried yet
  std::set<std::string> known_gateways_;
  std::string gateway_reason_;
  cid looked_up_;
  std::stop_source lookup_;
  std::size_t running_lookups_ = 0;
  std::chrono::steady_clock::time_point next_lookup_, next_root_lookup_;
  bool peers_lack_blocks_ = false, switching_ = false;
};

libp2p::address_scope network_fetcher::scope_for(bool by_operator) const {
  return by_operator || options_.private_origins ? libp2p::address_scope::any : libp2p::address_scope::public_only;
}

result<dag_totals> network_fetcher::fetch(const dag_request& request, const std::stop_token& stop) {
  known_sources none;
  return fetch_from(none, request, stop);
}

result<dag_totals> network_fetcher::fetch_from(known_sources& sources, const dag_request& request,
                                               const std::stop_token& stop) {
  {
    const std::lock_guard lock{mutex_};
    if (stopping_.stop_requested())
      return libp2p::shutdown_error();
    ++running_;
  }
  std::stop_source either;
  const auto forward = [&either] { either.request_stop(); };
  const std::stop_callback by_caller{stop, forward}, by_shutdown{stopping_.get_token(), forward};
  attempt current{*this, sources, request, either.get_token()};
  const auto fetched = current.run();
  const std::lock_guard lock{mutex_};
  --running_;
  idle_.notify_all();
  if (fetched)
    return dag_totals{fetched->blocks, fetched->bytes};
  if (stopping_.stop_requested())
    return libp2p::shutdown_error();
  auto failure = fetched.error();
  if (!current.gateway_reason().empty())
    failure.message += " " + current.gateway_reason();
  return failure;
}

void network_fetcher::offer_new_blocks() {
  const std::lock_guard lock{mutex_};
  if (options_.bitswap != nullptr && !stopping_.stop_requested())
    options_.bitswap->recheck_wants();
}

void network_fetcher::set_provider_finder(provider_finder finder) {
  const std::lock_guard lock{mutex_};
  finder_ = std::move(finder);
}

void network_fetcher::stop() {
  stopping_.request_stop();
  std::unique_lock lock{mutex_};
  idle_.wait(lock, [this] { return running_ == 0; });
  finder_ = {};
}

} // namespace weir::ipfs
