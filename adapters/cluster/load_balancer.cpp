#include "adapters/cluster/load_balancer.hpp"

#include "adapters/cluster/forward.hpp"
#include "adapters/http/guard.hpp"
#include "adapters/s3/s3_xml.hpp"
#include "messages/support/log.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace weir::cluster {

namespace {

constexpr loop::milliseconds probe_interval{1000}, probe_timeout{3000};
constexpr std::size_t max_remembered_uploads = 100'000, max_upload_response = 64 << 10;
/// After so many timeouts of a member's probes, which take about 20 seconds, all its requests are ended.
constexpr std::size_t max_probe_timeouts = 5;

/// What a request has to do with an upload, whose state is on one member.
struct upload_use {
  std::string id{}; ///< of the upload that it continues
  bool begins = false, is_multipart = false;
};

upload_use upload_use_of(const http::request& r, const std::string& listener) {
  const bool is_post = r.verb == http::method::post;
  if (listener == "s3")
    return {std::string{r.params.get("uploadId").value_or("")}, is_post && r.params.has("uploads"),
            r.params.has("uploadId") || r.params.has("uploads")};
  std::string_view path = r.raw_path;
  auto skip = [&path](std::string_view prefix) {
    const bool matches = path.starts_with(prefix);
    path.remove_prefix(matches ? prefix.size() : 0);
    return matches;
  };
  const bool is_multipart = skip("/api/v1/collections/");
  if (is_multipart)
    path.remove_prefix(std::min(path.find('/'), path.size()));
  if (!skip(is_multipart ? "/uploads" : "/api/v1/uploads"))
    return {};
  skip("/");
  return {std::string{path.substr(0, path.find('/'))}, is_post && path.empty(), is_multipart};
}

/// Unpinned blocks, and the pins that are not cluster pins, exist only on the member that got them. Almost every
/// command of Kubo's RPC can name them.
bool uses_local_blocks(const http::request& r, const std::string& listener) {
  constexpr std::array paths{"/api/v1/blocks", "/api/v1/dag/", "/api/v1/pins", "/api/v1/public-roots"};
  return listener == "kuboApi" || listener == "ipfsProxy"
         || (listener == "api"
             && std::ranges::any_of(paths, [&r](const char* path) { return r.path.starts_with(path); }));
}

/// Kubo's RPC uses POST for everything.
bool is_read_request(const http::request& r) {
  constexpr std::string_view rpc = "/api/v0/";
  constexpr auto reads = std::to_array<std::string_view>(
      {"cat", "get", "ls", "refs", "resolve", "id", "version", "block/get", "block/stat", "dag/get", "dag/stat",
       "dag/resolve", "dag/export", "pin/ls", "name/resolve", "stats/bw"});
  return r.verb == http::method::get || r.verb == http::method::head
         || (r.path.starts_with(rpc) && std::ranges::count(reads, std::string_view{r.path}.substr(rpc.size())) > 0);
}

/// The id in a response of the API or of S3. Empty until enough of the response has arrived.
std::string upload_id_in(const std::string& response) {
  if (response.starts_with('<'))
    return clients::xml_text(response, "UploadId");
  return json::parse(response).value_or({})["id"].text;
}

/// The TLS proxy in front names the client last. Without one it is the peer.
std::string forwarded_client(const http::request& r) {
  const auto forwarded = r.fields.joined("X-Forwarded-For");
  const auto last = http::trimmed(std::string_view{forwarded}.substr(forwarded.rfind(',') + 1));
  return last.empty() ? r.peer.substr(0, r.peer.rfind(':')) : std::string{last};
}

result<json::value> health_in(const result<http::client_response>& answer) {
  if (!answer)
    return answer.error();
  auto body = json::parse(answer->body);
  if (answer->status == 200)
    return body;
  const auto problem = body.value_or({});
  const auto code = errc_from_name(problem["code"].text);
  return fail(problem.has("code") ? code : errc::protocol,
              problem.has("detail") ? problem["detail"].text : "The server is not a member of a Weir cluster.");
}

bool is_loopback_host(const std::string& host) {
  return host == "localhost" || host == "::1" || host.starts_with("127.");
}

bool is_tls_url(const std::string& url) {
  const auto parsed = http::parse_url(url);
  return parsed && parsed->scheme == "https";
}

} // namespace

std::string reachable_url(const json::value& member, const std::string& listener, const std::string& asked_url) {
  const auto& text = member["urls"][listener].text;
  const auto url = http::parse_url(text), asked = http::parse_url(asked_url);
  if (!url || !asked || !is_loopback_host(url->host) || is_loopback_host(asked->host))
    return text;
  for (const auto& address : member["addresses"].items) {
    const auto start = address.text.find('/', 1) + 1; // /ip4/HOST/tcp/PORT
    const auto host = address.text.substr(start, address.text.find('/', start) - start);
    if (!is_loopback_host(host))
      return "http://" + (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":"
             + std::to_string(url->port);
  }
  return {};
}

load_balancer::load_balancer(http::client& client, balancer_options options)
    : client_{client}, options_{std::move(options)}, timer_{client.loop()} {
  for (const auto& url : options_.seeds)
    backends_[url].is_seed = true;
}

void load_balancer::start(std::function<void(const status&)> first_answer) {
  first_answer_ = std::move(first_answer);
  auto probe_all = [this] {
    for (const auto& [url, b] : backends_)
      probe(url);
  };
  timer_.start({}, probe_all, probe_interval);
}

void load_balancer::probe(const std::string& api_url) {
  if (std::exchange(backends_.at(api_url).probing, true))
    return;
  http::client_request request;
  request.url = api_url + "/api/v1/cluster/health?brief=1";
  request.timeout = probe_timeout;
  request.max_body = 4 << 20;
  if (!options_.token.empty())
    request.fields.add("Authorization", "Bearer " + options_.token);
  client_.fetch(std::move(request), [this, api_url](const result<http::client_response>& answer) {
    if (!backends_.contains(api_url) || (!answer && answer.error().code == errc::cancelled))
      return;
    backends_.at(api_url).probing = false;
    const auto health = health_in(answer);
    const auto learned = health ? learn(api_url, *health) : health.error();
    auto& b = backends_.at(api_url);
    if (std::exchange(b.reachable, learned.ok()) != learned.ok())
      spdlog::info("{} is {}", api_url, learned ? "up" : "down: " + to_string(learned.error()));
    b.timeouts = !answer && answer.error().code == errc::timeout ? b.timeouts + 1 : 0;
    if (b.timeouts > 0)
      abandon_requests(b);
    if (first_answer_ && (learned || ++failed_probes_ >= backends_.size()))
      std::exchange(first_answer_, nullptr)(learned);
  });
}

/// A read moves at once. The other requests would fail, so they wait longer for a member that is only busy.
void load_balancer::abandon_requests(backend& silent) {
  const bool has_other = !choose({}).empty();
  std::vector<http::call_ptr> calls; // Cancelling one removes it from `running`.
  for (auto& [number, request] : silent.running) {
    request.abandoned = silent.timeouts >= max_probe_timeouts || (has_other && request.can_move && !request.x->begun());
    if (auto call = request.upstream.lock(); call && request.abandoned)
      calls.push_back(std::move(call));
  }
  for (const auto& call : calls)
    call->cancel();
}

status load_balancer::learn(const std::string& api_url, const json::value& health) {
  const auto& members = health["members"].items;
  const auto self = std::ranges::find(members, health["member"].text, [](const auto& m) { return m["id"].text; });
  if (self == members.end())
    return fail(errc::precondition, "The node was removed from its cluster.");
  auto& b = backends_.at(api_url);
  b.id = health["member"].text;
  b.url = options_.listener == "api" ? api_url : reachable_url(*self, options_.listener, api_url);
  if (is_tls_url(api_url) && !b.url.empty() && !is_tls_url(b.url))
    return fail(errc::precondition,
                "The member is named by an https URL, but it knows only a plain address for this listener, and the "
                "proxy never goes from TLS to plain HTTP. Connect to that listener's TLS address directly, or name "
                "the members by http URLs on a network that you trust.",
                options_.listener);
  // Members report their own listeners, not the TLS proxies in front of them.
  const bool needs_tls = std::ranges::any_of(options_.seeds, is_tls_url);
  const auto heard = std::ranges::count_if(
      members, [](const auto& m) { return m["state"].text == "healthy" || m["state"].text == "draining"; });
  const bool has_majority = 2 * heard > std::ssize(members);
  b.preferred = has_majority && (*self)["api"].boolean() && (*self)["state"].text == "healthy";
  if (has_majority) { // a minority's list may be old
    std::set<std::string> urls, ids;
    for (const auto& m : members) {
      ids.insert(m["id"].text);
      if (auto url = reachable_url(m, "api", api_url); !url.empty() && (!needs_tls || is_tls_url(url)))
        urls.insert(std::move(url));
    }
    std::erase_if(backends_, [&](const auto& entry) {
      return !entry.second.is_seed && entry.first != api_url && entry.second.running.empty()
             && !urls.contains(entry.first);
    });
    for (auto& [url, other] : backends_)
      other.preferred = other.preferred && ids.contains(other.id);
    for (const auto& url : urls)
      if (backends_.try_emplace(url).second)
        probe(url);
  }
  return b.url.empty() ? fail(errc::not_found, "The member has no such listener.", options_.listener) : status{};
}

/// Without a preferred member, any that answers still serves what it holds and explains why it refuses writes.
std::string load_balancer::choose(const std::vector<std::string>& tried) {
  std::string best;
  auto rank = [](const backend& b) { return std::tuple{!b.preferred, b.running.size(), b.last_used}; };
  for (const auto& [url, b] : backends_)
    if (b.reachable && std::ranges::count(tried, url) == 0 && (best.empty() || rank(b) < rank(backends_.at(best))))
      best = url;
  return best;
}

/// The member that gets multipart uploads and blocks. Every proxy chooses the same one, also after a restart, so lists
/// are complete and later requests find them. Empty if no member answers.
std::string load_balancer::home_member() const {
  std::string best;
  auto rank = [](const backend& b) { return std::tuple{!b.preferred, b.id}; };
  for (const auto& [url, b] : backends_)
    if (b.reachable && (best.empty() || rank(b) < rank(backends_.at(best))))
      best = url;
  return best;
}

void load_balancer::serve(const http::exchange_ptr& x) {
  const auto use = upload_use_of(x->request(), options_.listener);
  const auto found = uploads_.find(use.id);
  if (found != uploads_.end() && backends_.contains(found->second))
    send(x, {}, found->second);
  else
    send(x, {}, use.is_multipart || uses_local_blocks(x->request(), options_.listener) ? home_member() : "");
}

void load_balancer::send(const http::exchange_ptr& x, std::vector<std::string> tried, const std::string& only) {
  const auto api_url = only.empty() ? choose(tried) : only;
  if (api_url.empty())
    return x->respond(http::response::problem(fail(errc::unreachable, "No member of the cluster answers."), 503));
  tried.push_back(api_url);
  auto& b = backends_.at(api_url);
  const auto number = b.last_used = ++requests_;
  const auto& request = x->request();
  http::forward_options options{b.url, request.fields, {}, {}, is_read_request(request)};
  options.fields.set("Weir-Proxy", "1");
  if (options_.remote_clients)
    options.fields.set("X-Forwarded-For", forwarded_client(request));
  else if (http::came_through_proxy(request)) // some of its marks end with the connection
    options.fields.add("Via", request.http_1_0 ? "1.0 weir" : "1.1 weir");
  if (is_tls_url(b.url)) // the TLS proxy in front of the member chooses the listener by its own name
    options.fields.remove("Host");
  const auto use = upload_use_of(request, options_.listener);
  if (use.begins)
    options.on_data = [this, api_url, text = std::string{}](bytes_view data) mutable {
      if (text.size() < max_upload_response)
        remember_upload(text += as_text(data), api_url);
    };
  options.done = [this, x, tried, is_bound = !use.id.empty(), api_url, number](const status& outcome, bool may_repeat) {
    auto& used = backends_.at(api_url);
    const bool abandoned = used.running.extract(number).mapped().abandoned;
    if (outcome || (outcome.error().code == errc::cancelled && !abandoned))
      return;
    used.preferred = false; // until its next probe succeeds
    if (may_repeat && !is_bound)
      send(x, tried, {});
    else if (!x->begun())
      x->respond(http::response::problem(
          abandoned ? fail(errc::timeout, "The member has stopped responding. A write may have been applied.")
                    : outcome.error(),
          502));
  };
  b.running.emplace(number, running_request{x, options.is_read && use.id.empty() && !request.has_body});
  const auto upstream = http::forward(client_, x, std::move(options));
  if (const auto running = b.running.find(number); running != b.running.end())
    running->second.upstream = upstream;
}

void load_balancer::remember_upload(const std::string& response, const std::string& api_url) {
  const auto id = upload_id_in(response);
  if (id.empty() || !uploads_.emplace(id, api_url).second)
    return;
  upload_order_.push_back(id);
  if (upload_order_.size() > max_remembered_uploads) {
    uploads_.erase(upload_order_.front());
    upload_order_.pop_front();
  }
}

} // namespace weir::cluster
