// What a provider with the setting `boost` answers over libp2p. Source: github.com/filecoin-project/boost,
// storagemarket/lp2pimpl/net.go and retrievalmarket/lp2pimpl/transports.go.
#include "adapters/devnet/provider/provider.hpp"
#include "adapters/libp2p/deals/boost.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/keys.hpp"

namespace weir::devnet {

namespace {

using libp2p::boost_deals::request_kind;

constexpr loop::milliseconds boost_read_timeout{10'000};

/// Closes the stream on the host's loop when it is destroyed.
class stream_call final : public market_call {
public:
  stream_call(loop::uv_loop& loop, libp2p::stream_ptr stream) : loop_{loop}, stream_{std::move(stream)} {}
  ~stream_call() override { // NOLINT(bugprone-exception-escape): only allocation can throw
    loop_.wake([stream = std::move(stream_)] {});
  }

  bool boost() const override { return true; }
  void respond(bytes cbor) override {
    loop_.wake([stream = std::move(stream_), cbor = std::move(cbor)] { stream->write(cbor); });
  }
  void refuse(int, std::string) override { respond({}); }
  void send_endless() override {
    bytes start{0x5a, 0, 0x20, 0, 0}; // a string of 2 MiB
    start.resize(1 << 20);
    respond(std::move(start));
  }

private:
  loop::uv_loop& loop_;
  libp2p::stream_ptr stream_;
};

/// Keeps a stream open, and silent, until the client gives up.
void ignore_stream(const libp2p::stream_ptr& stream) {
  stream->read_some(4096, libp2p::no_timeout, [stream](const result<std::optional<bytes>>& part) {
    if (part && *part)
      ignore_stream(stream);
  });
}

/// Returns whether the provider's settings keep it from answering on this stream.
bool drops_stream(const behaviour& settings, const libp2p::stream_ptr& stream) {
  if (settings.offline)
    stream->reset();
  else if (settings.hang)
    ignore_stream(stream);
  return settings.offline || settings.hang;
}

bytes encode_transports(const provider_addresses& at, bool has_http) {
  std::vector<std::pair<std::string, std::string>> transports{{"libp2p", at.swarm + "/p2p/" + at.peer}};
  if (has_http)
    transports.emplace_back("http", at.http);
  filecoin::cbor_writer out;
  out.map(1);
  out.text("Protocols");
  out.array(transports.size());
  for (const auto& [name, text] : transports) {
    out.map(2);
    out.text("Name");
    out.text(name);
    out.text("Addresses");
    out.array(1);
    out.byte_string(filecoin::multiaddr::parse(text).value_or({}).data());
  }
  return out.take();
}

/// In Boost's words; empty if the download may begin.
std::string failure_of_head(const result<http::client_response>& got, std::uint64_t size) {
  if (!got)
    return "failed to send HEAD http req: " + got.error().message;
  if (got->status != 200)
    return "http HEAD req failed: code: " + std::to_string(got->status);
  const std::string length{got->fields.get("Content-Length").value_or("")};
  if (length.empty())
    return "can't determine deal size from the head request, no header";
  return length == std::to_string(size) ? ""
                                        : "deal size mismatch: head: " + length + ", dealInfo: " + std::to_string(size);
}

std::pair<const char*, const char*> boost_checkpoint(deal_step step) {
  switch (step) {
  case deal_step::accepted:
    return {"Accepted", ""};
  case deal_step::verified:
    return {"Transferred", ""};
  case deal_step::publishing:
    return {"Published", ""};
  case deal_step::sealing:
  case deal_step::activating:
    return {"IndexedAndAnnounced", "PreCommit1"};
  case deal_step::active:
    return {"IndexedAndAnnounced", "Proving"};
  default:
    return {"Complete", ""};
  }
}

} // namespace

status provider::listen_libp2p() {
  if (swarm_)
    return {};
  WEIR_TRY(auto self, libp2p::identity::from_seed(options_.identity_seed));
  auto start_at = [&](std::uint16_t port) -> result<std::unique_ptr<libp2p::host>> {
    libp2p::host_options settings;
    WEIR_TRY(auto address, filecoin::multiaddr::parse("/ip4/127.0.0.1/tcp/" + std::to_string(port)));
    WEIR_TRY(auto websocket, filecoin::multiaddr::parse("/ip4/127.0.0.1/tcp/0/ws"));
    settings.listen = {address, websocket};
    settings.agent = "weir-devnet-boost";
    return libp2p::host::start(self, std::move(settings));
  };
  auto started = start_at(remembered_port(swarm_port_file()));
  if (!started)
    started = start_at(0);
  WEIR_TRY(swarm_, std::move(started));
  const auto& bound = swarm_->info().addresses.front();
  WEIR_CHECK(write_file_durably(swarm_port_file(), as_bytes(bound.parts().back().value)));
  {
    std::lock_guard lock{mutex_};
    swarm_address_ = bound.text();
    websocket_address_ = swarm_->info().addresses.back().text();
    swarm_peer_ = self.id().text();
  }

  auto& loop = swarm_->event_loop();
  auto serve = [&](request_kind kind, const libp2p::host::stream_handler& answer) -> status {
    for (const auto& protocol : libp2p::boost_deals::protocols_of(kind))
      WEIR_CHECK(swarm_->add_protocol(protocol, [this, answer](const libp2p::stream_ptr& stream) {
        if (auto settings = now(); settings.boost && !drops_stream(settings, stream))
          answer(stream);
      }));
    return {};
  };
  auto market = [this, &loop](market_request kind) {
    return [this, &loop, kind](const libp2p::stream_ptr& stream) {
      libp2p::boost_deals::read_item(stream, loop, boost_read_timeout,
                                     [this, &loop, kind, stream](const result<bytes>& body) {
                                       if (!body)
                                         return;
                                       if (auto& to = recipient(kind, *body); !drops_stream(to.now(), stream))
                                         to.submit(kind, std::make_shared<stream_call>(loop, stream), *body);
                                     });
    };
  };
  WEIR_CHECK(serve(request_kind::proposal, market(market_request::proposal)));
  WEIR_CHECK(serve(request_kind::status, market(market_request::status)));
  WEIR_CHECK(serve(request_kind::ask, market(market_request::ask)));
  return serve(request_kind::transports, [this](const libp2p::stream_ptr& stream) {
    stream->write(encode_transports(addresses(), now().http_retrieval));
  });
}

/// Source: storagemarket/transfer_limiter.go, whose tick is as long as an epoch, and deal_execution.go.
bool provider::may_download_as_boost(provider_deal& d) {
  if (head_ <= d.since)
    return false;
  const auto [transfer, is_new] = transfers_.try_emplace(d.params.id, boost_transfer{head_ + epochs_per_day});
  if (is_new) {
    send_head(d);
  } else if (head_ >= transfer->second.deadline) {
    loop_.post([this, id = d.params.id] {
      if (const auto running = downloads_.find(id); running != downloads_.end())
        std::shared_ptr {
          running->second
          } -> cancel();
    });
    move(d, deal_step::failed, "data-transfer failed: context deadline exceeded");
    return false;
  }
  return transfer->second.has_size;
}

/// Boost never repeats this request. Source: transport/httptransport/http_transport.go.
void provider::send_head(const provider_deal& d) {
  const auto source = parse_transfer(d.params.data.params).value_or({});
  http::client_request request{.verb = "HEAD", .url = source.url};
  for (const auto& [name, value] : source.headers)
    request.fields.add(name, value);
  ++downloading_;
  const auto on_response = [this, id = d.params.id,
                            size = d.params.data.size](const result<http::client_response>& got) {
    heads_.erase(id);
    thread_.post([this, id, failure = failure_of_head(got, size)] { on_head(id, failure); });
    --downloading_;
  };
  if (!loop_.post([this, id = d.params.id, request, on_response] { heads_[id] = client_.fetch(request, on_response); }))
    --downloading_;
}

void provider::on_head(const uuid& id, const std::string& failure) {
  auto* d = book_.find(id);
  if (d == nullptr || d->step != deal_step::accepted)
    return;
  if (failure.empty()) {
    transfers_[id].has_size = true;
    want_bytes(*d);
  } else {
    move(*d, deal_step::failed, "data-transfer failed: " + failure);
  }
  update_activity();
}

void provider::close_libp2p() {
  swarm_.reset();
}

filecoin::mk12::status_response provider::boost_status(const filecoin::mk12::status_request& request,
                                                       const provider_deal& d) {
  filecoin::mk12::status_response out;
  out.id = request.id;
  auto key = chain_.account_key(d.proposal().client);
  if (!key)
    out.problem = "failed to get account key for client addr " + filecoin::to_text(d.proposal().client);
  else if (!filecoin::verify(request.client_signature, *key, request.id))
    out.problem = "signature verification failed";
  if (!out.problem.empty())
    return out;
  auto [checkpoint, sealing] = boost_checkpoint(d.step);
  const bool paused = d.step == deal_step::verified && now().paused;
  out.deal = {paused ? "recoverable error to publish deal: not enough funds in the publishing wallet" : d.problem,
              checkpoint,
              d.proposal(),
              d.step == deal_step::publishing ? d.message_cid : d.publish_cid,
              deal_id{d.deal_id},
              sealing,
              filecoin::signed_proposal_cid(d.params.proposal)};
  out.transfer_size = d.params.data.size;
  return out;
}

} // namespace weir::devnet
