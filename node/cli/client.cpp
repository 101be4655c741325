#include "node/cli/client.hpp"

#include "adapters/http/blocking_client.hpp"
#include "adapters/http/sse.hpp"
#include "adapters/http/stream_framing.hpp"
#include "adapters/http/url.hpp"
#include "messages/types/ids.hpp"
#include "messages/types/text.hpp"
#include "node/cli/node_version.hpp"
#include "node/support/problem.hpp"

#include <optional>

namespace weir::cli {

namespace {

constexpr loop::milliseconds answer_time{15 * 60 * 1000};
constexpr loop::milliseconds event_time{60'000}; // four heartbeats

/// A port that serves TLS breaks a plain request off or answers it with 400, and port 80 is closed or redirects.
error with_tls_hint(error e, const std::string& base) {
  constexpr std::string_view plain = "http://";
  if (!base.starts_with(plain))
    return e;
  const auto host = base.substr(plain.size(), base.size() - plain.size() - (base.ends_with(":80") ? 3 : 0));
  e.message += " If the node has TLS, pass `--api https://" + host + "`.";
  return e;
}

error problem_of_response(int status, const std::string& body, const std::string& base) {
  auto e = json::read_problem(status, body);
  const bool may_need_tls = status / 100 == 3 || status == 400 || status == 404 || status == 426;
  return may_need_tls && e.code == errc::protocol ? with_tls_hint(std::move(e), base) : e;
}

/// The body of an error, while bytes of a success go to the sink.
struct split_answer {
  int status = 0;
  std::string problem;
  weir::status sunk;
  std::optional<http::stream_framing> framing; ///< shows a failure that a proxy has hidden

  void begin(const http::client_head& head) {
    status = head.status;
    framing = http::stream_framing::of(head.fields.get(http::stream_format_field).value_or(""));
  }
  bool good() const { return status >= 200 && status < 300; }
  bool data(bytes_view more, const byte_sink& sink) {
    if (framing)
      framing->advance(more);
    if (good())
      return (sunk = sink(more)).ok();
    problem += as_text(more.first(std::min<std::size_t>(more.size(), (64u << 10) - problem.size())));
    return true;
  }
  /// In the middle of a success.
  bool broke_off(const weir::status& how) const { return good() && sunk && !how; }
  weir::status outcome(weir::status how) const {
    if (!sunk)
      return sunk;
    if (how && framing && framing->is_cut())
      return fail(errc::unreachable,
                  "The response broke off before its end, so the download is incomplete. Try again.");
    return how;
  }
};

} // namespace

struct client::impl {
  http::blocking_client http;
  result<std::string> token = std::string{}; ///< an error fails every request, so that none goes out without it
  std::optional<std::string> node_version;   ///< once it has been asked for; empty if the node does not tell it

  http::client_request request(std::string verb, const std::string& url) const {
    http::client_request r;
    r.verb = std::move(verb);
    r.url = url;
    r.stall_timeout = answer_time;
    if (token && !token->empty())
      r.fields.add("Authorization", "Bearer " + *token);
    return r;
  }

  result<json::value> answer(http::client_request r, const std::string& base) {
    WEIR_CHECK(token);
    auto got = http.fetch(std::move(r));
    if (!got)
      return explained(got.error(), base);
    if (got->status < 200 || got->status > 299)
      return refusal(got->status, got->body, base);
    return got->body.empty() ? result<json::value>{json::value{}} : json::parse(got->body);
  }

  error refusal(int status, const std::string& body, const std::string& base) {
    auto e = problem_of_response(status, body, base);
    if (!may_be_unknown_request(e))
      return e;
    if (!node_version) {
      const auto got = http.fetch(request("GET", base + "/api/v1/node"));
      node_version = got ? json::parse(got->body).value_or({})["version"].text : "";
    }
    return explain_by_version(std::move(e), *node_version);
  }

  /// No more than that is known where not even the head of an answer came.
  weir::status outcome(const split_answer& split, const weir::status& how, const std::string& base) {
    if (split.status != 0 && !split.good())
      return refusal(split.status, split.problem, base);
    auto out = split.outcome(how);
    return out || split.status != 0 ? out : weir::status{explained(out.error(), base)};
  }

  static error explained(error e, const std::string& base) {
    if (e.code != errc::unreachable)
      return e.code == errc::protocol ? with_tls_hint(std::move(e), base) : e;
    const bool is_local = base.starts_with("http://127.") || base.starts_with("http://localhost:");
    e.message =
        "No node answers at " + base + ". "
        + (is_local ? "Start its service with `systemctl --user start weir`, start one with `weir node`, or pass "
                      "its address with --api. "
                    : "")
        + e.message;
    return base == "http://127.0.0.1:3004" ? e : with_tls_hint(std::move(e), base); // the node itself has no TLS
  }
};

std::string base_of(std::string api) {
  if (api.find("://") == api.npos)
    api = "http://" + api;
  while (api.ends_with('/'))
    api.pop_back();
  return api;
}

std::string query_text(const query& q) {
  http::query out;
  for (const auto& [name, value] : q)
    if (!value.empty())
      out.add(name, value);
  auto text = out.text();
  return text.empty() ? text : "?" + text;
}

std::string coded(std::string_view text, bool keep_slash) {
  return http::percent_encode(text, keep_slash);
}

client::client(std::string api, std::string token, std::string_view below)
    : base_{base_of(std::move(api))}, root_{base_ + std::string{below}}, impl_{std::make_unique<impl>()} {
  impl_->token = token.empty() ? std::move(token) : parse_bearer_token(token);
}

client::client(error failure) : impl_{std::make_unique<impl>()} {
  impl_->token = std::move(failure);
}

client::client(std::shared_ptr<local_api> local) : client{fail(errc::unsupported, "This needs a node.")} {
  local_ = std::move(local);
}

client::~client() = default;

client::client(const client& other)
    : client{other.base_, {}, std::string_view{other.root_}.substr(other.base_.size())} {
  impl_->token = other.impl_->token;
  local_ = other.local_;
}

result<json::value> client::get(const std::string& path) {
  return local_ ? local_->get(path) : impl_->answer(impl_->request("GET", root_ + path), base_);
}

result<json::value> client::send(const std::string& verb, const std::string& path, const std::string& body) {
  auto key = make_uuid();
  auto attempt = [&] {
    auto r = impl_->request(verb, root_ + path);
    r.fields.add("Idempotency-Key", key);
    if (path == "/store/check" || path == "/contents/reencrypt") // they read all data, which can take days
      r.stall_timeout = std::chrono::days{20};
    if (!body.empty())
      r.fields.add("Content-Type", "application/json");
    r.body = http::owned_bytes{body};
    return impl_->answer(std::move(r), base_);
  };
  auto first = attempt();
  bool unknown = !first && (first.error().code == errc::outcome_unknown || first.error().code == errc::timeout);
  return unknown ? attempt() : std::move(first);
}

result<json::value> client::post(const std::string& path, bytes body) {
  auto r = impl_->request("POST", root_ + path);
  r.fields.add("Content-Type", "application/octet-stream");
  r.body = std::move(body);
  return impl_->answer(std::move(r), base_);
}

result<json::value> client::put(const std::string& path, std::optional<std::uint64_t> length,
                                const byte_source& source) {
  auto r = impl_->request("PUT", root_ + path);
  status read;
  r.source = http::upload{[&](std::span<std::uint8_t> into) {
                            auto got = source(into);
                            if (!got)
                              read = got.error();
                            return !got        ? http::upload_step::failed()
                                   : *got == 0 ? http::upload_step::end()
                                               : http::upload_step::bytes(*got);
                          },
                          length};
  auto answer = impl_->answer(std::move(r), base_);
  if (!read)
    return read.error();
  return answer;
}

status client::download(const std::string& path, const byte_sink& sink) {
  return download_from(path, 0, sink);
}

status client::download(const std::string& path, bytes body, const byte_sink& sink) {
  if (!impl_->token)
    return impl_->token.error();
  auto r = impl_->request("POST", root_ + path);
  r.fields.add("Content-Type", "application/octet-stream");
  r.body = std::move(body);
  r.max_body = UINT64_MAX;
  split_answer split;
  const auto how = impl_->http.stream(std::move(r), {[&](const http::client_head& h) { split.begin(h); },
                                                     [&](bytes_view data) { return split.data(data, sink); }});
  return impl_->outcome(split, how, base_);
}

status client::download_from(const std::string& path, std::uint64_t offset, const byte_sink& sink) {
  if (local_)
    return local_->download(path, offset, sink);
  WEIR_CHECK(impl_->token);
  for (std::uint64_t done = offset;;) {
    const auto from = done;
    split_answer split;
    bool ranges = false;
    auto r = impl_->request("GET", root_ + path);
    r.max_body = UINT64_MAX;
    if (from != 0)
      r.fields.add("Range", "bytes=" + std::to_string(from) + "-");
    auto begin = [&](const http::client_head& h) {
      split.begin(h);
      ranges = h.fields.get("Accept-Ranges") == "bytes";
    };
    auto take = [&](bytes_view data) {
      done += split.good() ? data.size() : 0;
      return (from == 0 || split.status != 200) && split.data(data, sink); // 200 begins anew
    };
    auto how = impl_->http.stream(std::move(r), {begin, take});
    if (from != 0 && split.status == 200)
      return fail(errc::protocol, "The server ignored the range, so the download cannot be continued.");
    if (!ranges || done == from || !split.broke_off(how))
      return impl_->outcome(split, how, base_);
  }
}

status client::watch(const std::string& path, const event_sink& sink, const std::function<void()>& opened,
                     std::chrono::milliseconds timeout) {
  WEIR_CHECK(impl_->token);
  bool enough = false;
  http::sse_reader events{[&](const http::sse_event& e) { enough = enough || !sink(e.event, e.data); }};
  split_answer split;
  auto r = impl_->request("GET", root_ + path);
  r.stall_timeout = event_time;
  r.timeout = timeout;
  r.max_body = UINT64_MAX;
  auto take = [&](bytes_view data) -> status {
    WEIR_CHECK(events.feed(data));
    return enough ? status{fail(errc::cancelled)} : status{};
  };
  auto begin = [&](const http::client_head& h) {
    split.status = h.status;
    if (opened && split.good())
      opened();
  };
  auto how = impl_->http.stream(std::move(r), {begin, [&](bytes_view data) { return split.data(data, take); }});
  return enough ? status{} : impl_->outcome(split, how, base_);
}

status client::each(const std::string& path, query q, const std::function<bool(const json::value&)>& use) {
  q.emplace_back("limit", "500");
  while (true) {
    WEIR_TRY(auto page, get(path + query_text(q)));
    if (!page.has("items") && !page.has("entries")) // a single resource is a list of one
      return use(page), status{};
    for (const auto& item : page[page.has("items") ? "items" : "entries"].items)
      if (!use(item))
        return {};
    auto next = http::percent_decode(page["encodedNext"].text).value_or("");
    next = next.empty() ? page["next"].string() : next;
    if (next.empty())
      return {};
    std::erase_if(q, [](const auto& parameter) { return parameter.first == "after"; });
    q.emplace_back("after", next);
  }
}

} // namespace weir::cli
