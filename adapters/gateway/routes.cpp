#include "adapters/gateway/routes.hpp"

#include "adapters/gateway/transfer.hpp"
#include "adapters/http/guard.hpp"

namespace weir::gateway {

namespace {

constexpr const char* allowed_methods = "GET, HEAD, OPTIONS";

/// Lets a page of any origin read the response. Browsers never combine the wildcard with cookies.
http::headers open_fields() {
  return {{"Vary", "Accept, Authorization, Origin"},
          {"Access-Control-Allow-Origin", "*"},
          {"Access-Control-Allow-Methods", allowed_methods},
          {"Access-Control-Allow-Headers", "Accept, Authorization, Cache-Control, Content-Type, If-None-Match, "
                                           "If-Range, Range, User-Agent, X-Requested-With"},
          {"Access-Control-Expose-Headers", "Content-Disposition, Content-Length, Content-Range, ETag, "
                                            "X-Chunked-Output, X-Ipfs-Path, X-Ipfs-Roots, X-Stream-Output"}};
}

/// Names the gateway's own origin, so that no other origin can read the response from the browser's cache either.
http::headers same_origin_fields(const http::request& r) {
  return {{"Vary", "Accept, Authorization, Origin"},
          {"Access-Control-Allow-Origin", "http://" + r.host},
          {"Cross-Origin-Resource-Policy", "same-origin"}};
}

status check_same_origin(const http::request& r) {
  return http::check_guard({.hosts = {}, .any_host = true, .origins = {}, .same_origin = true}, r);
}

struct gateway_state {
  backend node;
  std::shared_ptr<transfer_pool> transfers;
};

/// One request on its way through authentication, name resolution and authorization.
class admission : public std::enable_shared_from_this<admission> {
public:
  admission(std::shared_ptr<gateway_state> gateway, http::exchange_ptr x)
      : gateway_{std::move(gateway)}, x_{std::move(x)}, has_token_{x_->request().fields.has("Authorization")},
        fields_{has_token_ ? open_fields() : same_origin_fields(x_->request())}, client_{identify()} {}

  void start() {
    const auto& r = x_->request();
    // A token that is sent must be valid, even for a public root.
    if (!client_ && (has_token_ || !gateway_->node.is_public))
      return refuse(client_.error());
    auto parsed = parse_request(r);
    if (!parsed)
      return refuse(parsed.error(), parsed.error().code == errc::unsupported ? 406 : 0);
    request_ = *std::move(parsed);
    target_.path = r.capture("path");
    if (const auto name = r.capture("name"); !name.empty())
      return gateway_->node.resolve_name(
          std::string{name}, [me = shared_from_this()](const result<resolved_name>& to) { me->on_name(to); });
    const auto root = cid::parse(r.capture("cid"));
    root ? authorize(*root) : refuse(root.error());
  }

private:
  result<client> identify() const {
    if (!has_token_)
      WEIR_CHECK(check_same_origin(x_->request()));
    return gateway_->node.authenticate(x_->request());
  }

  void refuse(const error& why, int status = 0) const { respond_error(*x_, why, fields_, status); }

  void on_name(const result<resolved_name>& to) {
    if (!to)
      return refuse(to.error());
    target_.path = to->path + "/" + target_.path;
    target_.ttl_s = to->ttl_s;
    authorize(to->root);
  }

  void authorize(const cid& root) {
    target_.root = root;
    if (gateway_->node.is_public && gateway_->node.is_public(root)) {
      fields_ = open_fields();
      target_.shared_caches = true;
      return respond({root.text()});
    }
    if (!client_)
      return refuse(client_.error());
    // `public` would let a proxy give one client's response to the next one.
    target_.shared_caches = !has_token_ && !x_->request().fields.has("Cookie");
    const bool verifiable = request_.wanted == format::raw || request_.wanted == format::car;
    client_->authorize({root, verifiable, request_.cached_only},
                       [me = shared_from_this()](const result<root_access>& access) { me->on_access(access); });
  }

  void on_access(const result<root_access>& access) {
    if (access)
      return respond(*access);
    const bool unknown = access.error().code == errc::not_found;
    if (!unknown || target_.root.hash_code() != hash_code::identity)
      return refuse(access.error(), unknown && request_.cached_only ? 412 : 0);
    // An identity CID contains its own data. Its links could name anyone's blocks, and are not followed.
    target_.inline_only = true;
    fields_ = open_fields();
    respond({target_.root.text(), true, false});
  }

  void respond(const root_access& access) {
    target_.name = access.name;
    target_.local = access.local;
    target_.now_s = gateway_->node.clock().value / 1000;
    const bool cached_only = request_.cached_only;
    gateway_->transfers->start({x_, client_ ? client_->owner : std::string{},
                                std::make_shared<responder>(std::move(request_), std::move(target_)),
                                gateway_->node.open_reader(access.retrievable && !cached_only), std::move(fields_),
                                cached_only});
  }

  std::shared_ptr<gateway_state> gateway_;
  http::exchange_ptr x_;
  bool has_token_;
  http::headers fields_;
  result<client> client_;
  request request_;
  content_target target_;
};

} // namespace

void add_routes(http::router& routes, backend node, std::size_t max_transfers) {
  auto transfers = std::make_shared<transfer_pool>(max_transfers, node.clock);
  const auto state = std::make_shared<gateway_state>(gateway_state{std::move(node), std::move(transfers)});
  const auto serve = [state](const http::exchange_ptr& x) { std::make_shared<admission>(state, x)->start(); };
  routes.add("GET", "/ipfs/{cid}", serve);
  routes.add("GET", "/ipfs/{cid}/{path*}", serve);
  if (!state->node.resolve_name)
    return;
  routes.add("GET", "/ipns/{name}", serve);
  routes.add("GET", "/ipns/{name}/{path*}", serve);
}

http::handler guarded(bool any_host, http::handler routes) {
  return [any_host, routes = std::move(routes)](const http::exchange_ptr& x) {
    const auto& r = x->request();
    const bool is_content = r.raw_path.starts_with("/ipfs/") || r.raw_path.starts_with("/ipns/");
    const auto allowed =
        http::check_guard({.hosts = {}, .any_host = any_host, .origins = {}, .same_origin = !is_content}, r);
    if (!allowed)
      return x->respond(http::response::problem(allowed.error()));
    if (!is_content || r.verb != http::method::options)
      return routes(x);
    http::response preflight{204, open_fields(), {}};
    preflight.fields.add("Allow", allowed_methods);
    preflight.fields.add("Access-Control-Max-Age", "86400");
    x->respond(std::move(preflight));
  };
}

} // namespace weir::gateway
