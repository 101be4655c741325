#include "adapters/ipfs/gateway_fetch.hpp"

#include "adapters/http/blocking_client.hpp"
#include "adapters/libp2p/bitswap/dag_walker.hpp"
#include "storage/car/car_parser.hpp"
#include "storage/hash/block_cid.hpp"

#include <algorithm>

namespace weir::ipfs {

namespace {

class gateway_walk {
public:
  gateway_walk(const libp2p::fetch_request& request, std::stop_token stop)
      : request_{request}, stop_{std::move(stop)}, walker_{request} {}

  result<gateway_outcome> run(const std::string& base_url) {
    find_next();
    const auto downloaded = base_url.empty() || !is_running() ? status{} : download(base_url);
    if (stop_.stop_requested())
      return fail(errc::cancelled, "The fetch was cancelled.");
    WEIR_CHECK(fatal_);
    return gateway_outcome{walker_.progress(), wanted_.id,
                           downloaded ? "" : base_url + ": " + downloaded.error().message};
  }

private:
  using clock = std::chrono::steady_clock;

  bool is_running() const { return fatal_ && !wanted_.id.empty(); }

  void find_next() {
    wanted_ = {};
    while (fatal_ && wanted_.id.empty() && !walker_.exhausted() && !stop_.stop_requested()) {
      auto links = walker_.next(1, SIZE_MAX);
      if (!links)
        fatal_ = links.error();
      else if (!links->empty())
        wanted_ = std::move(links->front());
      if (request_.on_progress)
        request_.on_progress(walker_.progress());
    }
    last_progress_ = clock::now();
  }

  void accept(bytes_view block) {
    fatal_ = walker_.store(wanted_, block);
    find_next();
  }

  status download(const std::string& base_url) {
    http::client_options options;
    options.buffer_size = 256 << 10;
    options.public_only = [scope = request_.scope] { return scope == libp2p::address_scope::public_only; };
    http::blocking_client client{std::move(options)};
    const std::stop_callback cancel{stop_, [&client] { client.cancel(); }};
    while (is_running()) {
      const auto first = wanted_.id;
      http::client_request get;
      get.url = base_url + "/ipfs/" + first.text();
      get.stall_timeout = request_.limits.progress_timeout;
      if (request_.recursive && first.codec() != codec::raw) {
        auto streamed = get_car(client, get);
        if (wanted_.id != first)
          continue;
        if (!streamed && streamed.error().code != errc::unsupported)
          return streamed;
      }
      WEIR_CHECK(get_block(client, std::move(get)));
    }
    return {};
  }

  static error refusal(int http_status) {
    return fail(errc::unsupported, "The gateway answered with status " + std::to_string(http_status) + ".");
  }

  status get_block(http::blocking_client& client, http::client_request get) {
    get.url += "?format=raw";
    get.fields.add("Accept", "application/vnd.ipld.raw");
    get.max_body = max_block_size;
    get.timeout = request_.limits.progress_timeout;
    WEIR_TRY(const auto answer, client.fetch(std::move(get)));
    if (answer.status != 200)
      return refusal(answer.status);
    WEIR_CHECK(verify_block(wanted_.id, as_bytes(answer.body)));
    accept(as_bytes(answer.body));
    return {};
  }

  status get_car(http::blocking_client& client, http::client_request get) {
    get.url += "?format=car&dag-scope=all";
    get.fields.add("Accept", "application/vnd.ipld.car; version=1; order=dfs; dups=n");
    get.max_body = UINT64_MAX;
    car_parser parser{[this](const cid& id, bytes_view block, const car_position&) {
      if (is_running() && std::ranges::equal(id.multihash(), wanted_.id.multihash()))
        accept(block);
      return status{};
    }};
    status problem;
    auto on_head = [&](const http::client_head& head) {
      if (head.status != 200)
        problem = refusal(head.status);
    };
    auto on_data = [&](bytes_view data) {
      if (problem)
        problem = parser.feed(data);
      if (problem && clock::now() - last_progress_ > request_.limits.progress_timeout)
        problem = fail(errc::timeout, "The gateway sent no block of the DAG in time.");
      return problem && is_running();
    };
    const auto streamed = client.stream(std::move(get), {on_head, on_data});
    return problem ? streamed : problem;
  }

  const libp2p::fetch_request& request_;
  const std::stop_token stop_;
  libp2p::dag_walker walker_;
  libp2p::dag_link wanted_; ///< its CID is empty at the end
  clock::time_point last_progress_;
  status fatal_;
};

} // namespace

result<gateway_outcome> fetch_from_gateway(const libp2p::fetch_request& request, const std::string& base_url,
                                           const std::stop_token& stop) {
  return gateway_walk{request, stop}.run(base_url);
}

} // namespace weir::ipfs
