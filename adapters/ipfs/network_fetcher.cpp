#include "adapters/ipfs/network_fetcher.hpp"

#include "adapters/http/url.hpp"
#include "adapters/ipfs/gateway_fetch.hpp"

#include <algorithm>
#include <deque>
#include <set>

namespace weir::ipfs {

namespace {

constexpr std::size_t max_connected_peers = 16; ///< of a fetch's places; the others are for origins and providers
constexpr std::size_t max_gateways = 32, max_unread_providers = 256;
constexpr std::chrono::seconds provider_lookup_interval{20};

bool speaks_bitswap(const libp2p::peer_status& peer) {
  return std::ranges::any_of(peer.protocols, [](const auto& name) { return name.starts_with("/ipfs/bitswap"); });
}

} // namespace

/// What other threads report to a fetch.
struct fetch_news {
  std::vector<std::string> providers;
  bool lookup_answered = false, stopped = false;
  cid missing;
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

result<origin> origin::parse(const std::string& text) {
  const auto invalid = [&](const std::string& shown) {
    return fail(errc::invalid_argument,
                "An origin must be a multiaddr that ends in /p2p/ID, or the http or https URL of a gateway without "
                "credentials or a query.",
                shown);
  };
  if (text.size() > libp2p::multiaddr::max_size || text.find_first_of("@?#") != std::string::npos)
    return invalid({}); // it may hold a secret
  if (text.starts_with("http://") || text.starts_with("https://")) {
    if (!http::parse_url(text))
      return invalid(text);
    return origin{std::nullopt, text.substr(0, text.find_last_not_of('/') + 1)};
  }
  const auto address = libp2p::multiaddr::parse(text.substr(0, text.find("/p2p/")));
  if (address && text.find("/http") != std::string::npos)
    if (auto url = address->base_url())
      return origin{std::nullopt, *std::move(url)};
  auto peer = libp2p::peer_info::parse(text);
  if (!peer)
    return invalid(text);
  return origin{*std::move(peer), {}};
}

/// One call of `fetch`, on the caller's thread.
class network_fetcher::attempt {
public:
  attempt(network_fetcher& owner, const dag_request& request, std::stop_token stop)
      : owner_{owner}, options_{owner.options_}, request_{request}, stop_{std::move(stop)} {
    wire_.root = request.root;
    wire_.recursive = request.recursive;
    wire_.scope = request.by_operator || options_.private_origins ? libp2p::address_scope::any
                                                                  : libp2p::address_scope::public_only;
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
  }

  result<libp2p::fetch_progress> run() {
    const std::stop_callback wake{stop_, [inbox = inbox_] { inbox->post([](auto& n) { n.stopped = true; }); }};
    // Local blocks come first, so that a DAG that is here is never mentioned to the network.
    WEIR_TRY(auto last, fetch_from_gateway(wire_, {}, stop_));
    if (!last.missing.empty() && request_.local_only)
      return fail(errc::precondition,
                  "This block of a private content is not on this node, and peers are never asked for private "
                  "contents. Run `weir restore`, or fetch it with --public.",
                  last.missing.text());
    for (const auto& text : request_.origins)
      add_origin(text);
    while (!last.missing.empty()) {
      if (request_.flush)
        WEIR_CHECK(request_.flush());
      if (gateways_.empty() && wire_.peers.empty())
        widen_search(last.missing);
      if (!gateways_.empty() && (wire_.peers.empty() || peers_lack_blocks_)) {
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

  void add_origin(const std::string& text) {
    const auto parsed = origin::parse(text);
    if (parsed && parsed->peer)
      add_peer(*parsed->peer);
    else if (parsed)
      add_gateway(parsed->gateway, wire_.scope);
  }

  void add_gateway(const std::string& url, libp2p::address_scope scope) {
    if (known_gateways_.size() < max_gateways && known_gateways_.insert(url).second)
      gateways_.push_back({url, scope});
  }

  void add_peer(const libp2p::peer_info& peer) {
    if (options_.host == nullptr || peer.id == options_.host->info().id
        || (!request_.by_operator && options_.is_cluster_member && options_.is_cluster_member(peer.id)))
      return;
    if (wire_.peers.size() < libp2p::fetch_request::max_peers)
      wire_.peers.push_back(peer);
    if (session_)
      options_.bitswap->add_peer(*session_, peer);
  }

  void add_connected_peers() {
    auto peers = options_.host->peers();
    const auto listed = options_.peering->list();
    std::ranges::stable_partition(peers, [&](const libp2p::peer_status& peer) {
      return std::ranges::any_of(listed, [&](const auto& entry) { return entry.info.id == peer.info.id; });
    });
    for (const auto& peer : peers)
      if (speaks_bitswap(peer) && asked_peers_.size() < max_connected_peers && asked_peers_.insert(peer.info.id).second)
        add_peer(peer.info);
  }

  void widen_search(const cid& block) {
    if (request_.origins_only)
      return;
    if (options_.host != nullptr)
      add_connected_peers();
    for (const auto& url : options_.gateways)
      add_gateway(url, libp2p::address_scope::any);
    const auto now = std::chrono::steady_clock::now();
    const std::lock_guard lock{owner_.mutex_};
    if (!owner_.finder_ || now < next_lookup_)
      return;
    next_lookup_ = now + provider_lookup_interval;
    lookup_pending_ = true;
    owner_.finder_(block, [inbox = inbox_](std::vector<std::string> found) {
      inbox->post([&](auto& n) {
        found.resize(std::min(found.size(), max_unread_providers - n.providers.size()));
        n.providers.insert(n.providers.end(), found.begin(), found.end());
        n.lookup_answered = true;
      });
    });
  }

  fetch_news receive() {
    auto news = inbox_->take(wire_.limits.progress_timeout);
    for (const auto& text : news.providers)
      add_origin(text);
    return news;
  }

  result<gateway_outcome> from_next_gateway() {
    const auto next = std::move(gateways_.front());
    gateways_.pop_front();
    auto scoped = wire_;
    scoped.scope = next.scope;
    return fetch_from_gateway(scoped, next.url, stop_);
  }

  /// Without a swarm only gateways can help. Succeeds when routing has found another one.
  status await_providers(const gateway_outcome& last) {
    if (std::exchange(lookup_pending_, false) && !stop_.stop_requested())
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
      if (!news.missing.empty())
        widen_search(news.missing);
      switching_ = switching_ || (!news.missing.empty() && !gateways_.empty());
    }
  }

  network_fetcher& owner_;
  const fetcher_options& options_;
  const dag_request& request_;
  const std::stop_token stop_;
  const std::shared_ptr<fetch_inbox> inbox_ = std::make_shared<fetch_inbox>();
  libp2p::fetch_request wire_;
  std::optional<libp2p::fetch_id> session_;
  std::set<libp2p::peer_id> asked_peers_; ///< of the connected ones
  std::deque<gateway> gateways_;          ///< not tried yet
  std::set<std::string> known_gateways_;
  std::string gateway_reason_;
  std::chrono::steady_clock::time_point next_lookup_;
  bool lookup_pending_ = false, peers_lack_blocks_ = false, switching_ = false;
};

result<dag_totals> network_fetcher::fetch(const dag_request& request, const std::stop_token& stop) {
  {
    const std::lock_guard lock{mutex_};
    if (stopping_.stop_requested())
      return libp2p::shutdown_error();
    ++running_;
  }
  std::stop_source either;
  const auto forward = [&either] { either.request_stop(); };
  const std::stop_callback by_caller{stop, forward}, by_shutdown{stopping_.get_token(), forward};
  attempt current{*this, request, either.get_token()};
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
