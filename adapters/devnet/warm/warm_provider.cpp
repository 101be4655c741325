#include "adapters/devnet/warm/warm_provider.hpp"

#include "adapters/devnet/chain/fevm.hpp"
#include "adapters/json/external.hpp"
#include "storage/ethereum/keccak.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/ethereum/transaction.hpp"

#include <algorithm>
#include <charconv>

namespace weir::devnet {

namespace {

constexpr std::size_t max_pdp_body = 256 << 10, max_hung_requests = 256;
constexpr std::uint64_t provider_premium = 100'000;
/// How long after an upload the automatic clock waits for the addition, so that it does not run the lease out.
constexpr loop::milliseconds addition_wait{30'000};
/// Curio notices a new set an epoch late. The automatic clock may not make that epoch soon, so this time will do too.
constexpr loop::milliseconds watcher_lag{400};

bool is_indexed_set(const contracts::data_set& set) {
  return std::ranges::any_of(set.metadata, [](const auto& entry) { return entry.key == "withIPFSIndexing"; });
}

} // namespace

cid require_piece_cid_v2(std::string_view text) {
  auto piece = cid::parse(text);
  if (!piece || !parse_piece_cid_v2(*piece))
    throw pdp_refusal{400, "invalid pieceCid: piece CID must be PieceCIDv2 format"};
  return *piece;
}

http::response created_at(const std::string& location) {
  auto created = http::response::empty(201);
  created.fields.add("Location", location);
  return created;
}

warm_provider::warm_provider(loop::uv_loop& loop, chain_node& node, std::uint64_t id, filecoin::secret_key key,
                             std::filesystem::path folder)
    : loop_{loop}, node_{node}, id_{id}, key_{std::move(key)}, folder_{std::move(folder)}, shelf_{folder_} {}

status warm_provider::load_switches() {
  auto saved = read_small_file(folder_ / "switches");
  if (!saved)
    return saved.error().code == errc::not_found ? status{} : status{saved.error()};
  for (auto& [name, on] : switches_)
    on = ("\n" + *saved).find("\n" + name + "\n") != std::string::npos;
  return {};
}

status warm_provider::start(http::handler serve_blocks, url_filter is_provider_url) {
  if (!url_.empty())
    return {};
  WEIR_CHECK(make_folder(folder_));
  WEIR_CHECK(make_folder(folder_ / "held"));
  WEIR_CHECK(shelf_.open());
  WEIR_CHECK(load_switches());
  is_provider_url_ = std::move(is_provider_url);
  if (!pull_client_) {
    http::client_options options;
    options.user_agent = pull_user_agent;
    pull_client_ = std::make_unique<http::client>(loop_, std::move(options));
  }
  routes_ = {};
  add_piece_routes();
  add_data_set_routes();
  routes_.add("GET", "/ipfs/{cid}", std::move(serve_blocks));
  routes_.fallback([](const http::exchange_ptr& x) { x->respond(http::response::text(404, "404 page not found\n")); });
  auto listen = [this](std::uint16_t port) {
    http::server_options options;
    options.port = port;
    options.name = contracts::provider_name(id_);
    options.drain_timeout = loop::milliseconds{100};
    server_ = std::make_unique<http::server>(
        loop_, options, [this, next = routes_.handler()](const http::exchange_ptr& x) { admit(x, next); });
    return server_->listen();
  };
  std::uint16_t remembered = 0;
  if (auto text = read_small_file(folder_ / "port"))
    std::from_chars(text->data(), text->data() + text->size(), remembered);
  auto bound = listen(remembered);
  if (!bound && remembered != 0)
    bound = listen(0);
  if (!bound)
    return bound.error();
  url_ = "http://" + bound->text();
  if (!is("paused"))
    release_held();
  return write_file_durably(folder_ / "port", as_bytes(std::to_string(bound->port)));
}

void warm_provider::stop() {
  loop_.run([this] {
    for (const auto& x : std::exchange(hung_, {}))
      x->abort();
  });
  if (server_)
    server_->stop();
  server_.reset();
  if (pull_client_)
    pull_client_->stop();
  pull_client_.reset();
}

status warm_provider::set(switches changed) {
  std::string on;
  for (const auto& [name, value] : changed)
    on += value ? name + "\n" : "";
  WEIR_CHECK(write_file_durably(folder_ / "switches", as_bytes(on)));
  switches_ = std::move(changed);
  if (!is("hang"))
    for (const auto& x : std::exchange(hung_, {}))
      x->abort();
  if (!is("paused"))
    release_held();
  return {};
}

std::int64_t warm_provider::throttle_time() const {
  return loop_.now().count() / 1000 + head().value * epoch_seconds;
}

void warm_provider::admit(const http::exchange_ptr& x, const http::handler& next) {
  if (is("offline"))
    return x->abort();
  if (is("hang")) {
    if (hung_.size() >= max_hung_requests)
      hung_.erase(hung_.begin());
    return hung_.push_back(x);
  }
  if (throttle_.remaining_block(throttle_time()) == 0 || !x->request().path.starts_with("/pdp/"))
    return next(x);
  x->respond(blocked_answer());
}

http::response warm_provider::blocked_answer() {
  ++blocked_requests_;
  auto refusal = http::response::text(429, "too many requests for unavailable data sets\n");
  refusal.fields.add("Retry-After", std::to_string(throttle_.remaining_block(throttle_time())));
  return refusal;
}

void warm_provider::route(std::string_view verb, std::string_view pattern, json_handler handler) {
  routes_.add(verb, pattern, [this, handler](const http::exchange_ptr& x) {
    x->read_all(max_pdp_body, [this, handler, x](const result<std::string>& text) {
      traffic_.received += text ? text->size() : 0;
      try {
        const auto body = text && !text->empty() ? json::parse_external(*text) : json::value{};
        if (!text || !body)
          throw pdp_refusal{400, "Invalid request body"};
        x->respond((this->*handler)(x->request(), *body));
      } catch (const pdp_refusal& refusal) {
        x->respond(http::response::text(refusal.status, refusal.text + "\n"));
      }
    });
  });
}

void warm_provider::require_willing() const {
  if (is("refuse"))
    throw pdp_refusal{503, "Service Unavailable"};
}

bool warm_provider::expects_addition() const {
  auto recent = [this](loop::milliseconds at) { return loop_.now() - at < addition_wait; };
  return !downloading_.empty() || std::ranges::any_of(not_added_, [&](const auto& row) { return recent(row.second); })
         || std::ranges::any_of(uploads_, [&](const auto& row) { return recent(row.second.touched); });
}

result<uint256> warm_provider::send(const eth_address& to, bytes_view call_data) {
  const auto& chain = node_.chain();
  filecoin::message m;
  m.from = ethereum::address_of(key_).to_filecoin();
  m.to = to.to_filecoin();
  m.method = ethereum::invoke_contract_method;
  m.params = ethereum::invoke_params(call_data);
  if (auto reverted = predict_revert(chain, m))
    return fail(errc::chain_error, "failed to estimate gas: " + revert_message(*reverted));
  m.nonce = chain.pool().next_nonce(chain.state(), m.from);
  m.gas_limit = gas_limit(m);
  m.gas_premium = token_amount{provider_premium};
  m.gas_fee_cap = token_amount{2 * chain.params().base_fee + provider_premium};
  WEIR_TRY(const auto sent, ethereum::sign_message(key_, std::move(m), contracts::chain_id));
  WEIR_CHECK(node_.push(sent));
  return verified_transaction_hash(sent);
}

std::string warm_provider::submit(const eth_address& to, const bytes& call_data) {
  std::string hash;
  if (is("paused")) {
    auto held = to_bytes(to.data);
    held.insert(held.end(), call_data.begin(), call_data.end());
    hash = ethereum::data_text(ethereum::keccak_256(held).data);
    if (!write_file_durably(folder_ / "held" / hash, held))
      throw pdp_refusal{500, "Internal server error"};
  } else {
    const auto sent = send(to, call_data);
    if (!sent)
      throw pdp_refusal{500, "Failed to send transaction: " + sent.error().message};
    hash = ethereum::data_text(sent->data);
  }
  if (is("lose-answer"))
    throw pdp_refusal{503, "Service Unavailable"};
  return hash;
}

void warm_provider::release_held() {
  std::error_code ignored;
  for (const auto& file : std::filesystem::directory_iterator{folder_ / "held", ignored}) {
    eth_address to;
    if (const auto held = read_small_file(file.path()); held && held->size() > to.data.size()) {
      std::copy_n(as_bytes(*held).begin(), to.data.size(), to.data.begin());
      (void)send(to, as_bytes(*held).subspan(to.data.size())); // one that would revert by now is dropped
    }
    (void)remove_file(file.path());
  }
}

std::set<cid> warm_provider::pieces_on_chain(bool only_indexed) const {
  std::set<cid> pieces;
  for (const auto& [number, set] : state().sets)
    if (set.provider == id_ && (!only_indexed || is_indexed_set(set)))
      for (const auto& [piece_id, stored] : *set.pieces)
        pieces.insert(to_piece_cid_v1(stored.piece).value_or({}));
  return pieces;
}

void warm_provider::on_chain_changed(bool clock_runs) {
  head_noticed_at_ = clock_runs ? std::optional{loop_.now() + watcher_lag} : std::nullopt;
  if (url_.empty() || is("paused")) // a transaction that is held back keeps its pieces
    return;
  std::erase_if(not_added_, [this](const auto& row) { return loop_.now() - row.second >= addition_wait; });
  const auto& now = node_.chain().state().evm;
  const bool same_pieces = std::ranges::equal(now->sets, swept_->sets, [](const auto& a, const auto& b) {
    return a.second.pieces.shares_with(b.second.pieces);
  });
  auto spared = [&](const cid& piece) { return clock_runs && not_added_.contains(piece); };
  if (!shelf_.expire_leases(head(), spared) && same_pieces)
    return;
  swept_ = now;
  shelf_.keep_only(pieces_on_chain(false));
  std::erase_if(terminations_, [&](const auto& row) { return !now->sets.contains(row.first); });
}

} // namespace weir::devnet
