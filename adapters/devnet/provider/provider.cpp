#include "adapters/devnet/provider/provider.hpp"

#include "adapters/libp2p/host/host.hpp"
#include "storage/filecoin/multiaddr.hpp"
#include "storage/support/file.hpp"

#include <charconv>

namespace weir::devnet {

std::uint16_t provider::remembered_port(const std::filesystem::path& file) {
  auto text = read_small_file(file);
  std::uint16_t port = 0;
  if (text)
    std::from_chars(text->data(), text->data() + text->size(), port);
  return port;
}

provider::provider(loop::uv_loop& loop, http::client& client, job_thread& hasher, filecoin::secret_key key,
                   provider_options options)
    : loop_{loop}, client_{client}, hasher_{hasher}, key_{std::move(key)}, options_{std::move(options)},
      chain_{loop, client, options_.rpc_url, options_.rpc_token}, thread_{"sp-" + options_.name} {}

provider::~provider() {
  stop();
}

status provider::start() {
  WEIR_CHECK(make_folder(options_.folder));
  WEIR_CHECK(make_folder(options_.folder / "pieces"));
  WEIR_TRY(book_, deal_book::open(options_.folder / "deals"));
  auto port_file = options_.folder / "port";
  auto defaults = options_.defaults;
  // A provider whose clients know it by an HTTP address does not turn into a Boost provider by itself.
  if (remembered_port(port_file) != 0 && remembered_port(swarm_port_file()) == 0)
    defaults.boost = false;
  WEIR_TRY(auto loaded, load_behaviour(options_.folder / "behaviour", defaults));
  {
    std::lock_guard lock{mutex_};
    behaviour_ = std::move(loaded);
  }
  complete_batches();
  add_routes();
  auto wanted = options_.port != 0 ? options_.port : remembered_port(port_file);
  auto listen = [&](std::uint16_t port) {
    http::server_options o;
    o.port = port;
    o.name = options_.name;
    o.drain_timeout = loop::milliseconds{200};
    server_ = std::make_unique<http::server>(loop_, o, routes_.handler());
    return server_->listen();
  };
  auto bound = listen(wanted);
  if (!bound && options_.port == 0 && wanted != 0)
    bound = listen(0);
  if (!bound)
    return bound.error();
  base_url_ = "http://" + bound->text();
  if (now().boost)
    WEIR_CHECK(listen_libp2p());
  WEIR_CHECK(write_file_durably(port_file, as_bytes(std::to_string(bound->port))));
  thread_.start();
  wake();
  return {};
}

void provider::stop() {
  thread_.stop();
  loop_.run([this] {
    retries_.clear();
    drop_hung();
    auto running = std::move(downloads_);
    downloads_.clear();
    for (auto& [id, d] : running)
      d->cancel();
    for (auto& [id, call] : std::exchange(heads_, {}))
      call->cancel();
  });
  if (server_)
    server_->stop();
  server_.reset();
}

void provider::drop_hung() {
  for (auto& x : hung_)
    x->abort();
  hung_.clear();
}

void provider::wake() {
  if (woken_.exchange(true))
    return;
  if (!thread_.post([this] {
        woken_ = false;
        work();
      }))
    woken_ = false;
}

provider_activity provider::activity() const {
  bool idle = thread_.idle();
  std::lock_guard lock{mutex_};
  auto a = activity_;
  a.thinking = !idle;
  a.working = !idle || downloading_ > 0 || hashing_ > 0;
  return a;
}

status provider::set(const std::vector<std::pair<std::string, std::string>>& changes) {
  std::unique_lock lock{mutex_};
  auto changed = behaviour_;
  for (auto& [key, value] : changes)
    WEIR_CHECK(set_behaviour(changed, key, value));
  WEIR_CHECK(save_behaviour(options_.folder / "behaviour", changed));
  bool hung_no_more = behaviour_.hang && !changed.hang;
  behaviour_ = std::move(changed);
  lock.unlock();
  if (hung_no_more)
    loop_.post([this] { drop_hung(); });
  if (now().boost)
    WEIR_CHECK(listen_libp2p());
  wake();
  return {};
}

behaviour provider::now() const {
  std::lock_guard lock{mutex_};
  return behaviour_;
}

std::map<std::string, std::size_t> provider::deal_counts() const {
  std::lock_guard lock{mutex_};
  return counts_;
}

provider_addresses provider::addresses() const {
  auto host = base_url_.substr(std::string_view{"http://"}.size());
  auto colon = host.rfind(':');
  auto http = "/ip4/" + host.substr(0, colon) + "/tcp/" + host.substr(colon + 1) + "/http";
  std::lock_guard lock{mutex_};
  if (behaviour_.boost && !swarm_address_.empty())
    return {swarm_peer_, http, behaviour_.websocket ? websocket_address_ : swarm_address_};
  return {filecoin::peer_id_text(options_.peer_id), http, {}};
}

std::vector<active_deal> provider::active_deals() const {
  std::lock_guard lock{mutex_};
  return active_;
}

void provider::count_repeated() {
  ++repeated_;
  update_activity();
}

void provider::update_activity() {
  provider_activity a;
  std::map<std::string, std::size_t> counts;
  if (repeated_ > 0)
    counts["repeated"] = repeated_;
  std::set<cid> unsealed;
  std::vector<active_deal> active;
  auto b = now();
  auto consider = [&](epoch at) {
    if (at > head_ && (a.due == no_epoch || at < a.due))
      a.due = at;
  };
  for (auto& [id, d] : book_.deals()) {
    ++counts[std::string{to_string(d.step)}];
    if (!is_over(d.step) && !d.params.remove_unsealed)
      unsealed.insert(d.proposal().piece);
    bool stuck = (d.step == deal_step::verified && (b.never_publish || b.paused))
                 || (d.step == deal_step::sealing && b.never_seal);
    // Bytes need no epochs: the chain's time is not spent on a long download.
    if (d.step == deal_step::accepted || stuck)
      consider(d.proposal().start + 1);
    else if (!is_over(d.step) && d.step != deal_step::active)
      a.waiting = true;
    if (const auto transfer = transfers_.find(id); transfer != transfers_.end())
      consider(transfer->second.deadline);
    a.waiting = a.waiting || (b.boost_defaults && d.step == deal_step::accepted && head_ <= d.since); // for its tick
    if (d.step == deal_step::active) {
      consider(d.proposal().end);
      active.push_back(
          {id, d.proposal().piece, d.proposal().verified, !d.params.remove_unsealed, !d.params.skip_announce});
    }
  }
  if (b.slash_at != no_epoch)
    consider(b.slash_at);
  a.waiting = a.waiting || !address_known_;
  bool newly = false;
  {
    std::lock_guard lock{mutex_};
    newly = a.waiting && !activity_.waiting;
    activity_ = a;
    counts_ = std::move(counts);
    active_ = std::move(active);
    unsealed_ = std::move(unsealed);
    if (deal_ids_.size() != book_.deals().size())
      for (auto& [id, d] : book_.deals())
        deal_ids_.insert(id);
  }
  if (newly && options_.on_activity)
    options_.on_activity();
}

} // namespace weir::devnet
