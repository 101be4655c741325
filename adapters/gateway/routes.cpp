#include "adapters/gateway/routes.hpp"

#include "adapters/gateway/media_type.hpp"
#include "adapters/gateway/subdomains.hpp"
#include "adapters/gateway/transfer.hpp"
#include "adapters/http/guard.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/routing/paths.hpp"
#include "storage/hash/digest.hpp"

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
  std::shared_ptr<transfer_pool> local, offloaded, from_network; ///< apart, so that local data always has room
};

/// One request on its way through authentication, name resolution and authorization.
class admission : public std::enable_shared_from_this<admission> {
public:
  admission(std::shared_ptr<gateway_state> gateway, http::exchange_ptr x, site website)
      : gateway_{std::move(gateway)}, x_{std::move(x)}, website_{std::move(website)},
        has_token_{x_->request().fields.has("Authorization")},
        fields_{has_token_ ? open_fields() : same_origin_fields(x_->request())}, client_{identify()} {}

  void start() {
    const auto& r = x_->request();
    // A token that is sent must be valid, even for a public root.
    if (!client_ && website_.empty() && (has_token_ || !gateway_->node.is_public))
      return refuse(client_.error());
    auto parsed = parse_request(r, website_);
    if (!parsed)
      return refuse(parsed.error(), parsed.error().code == errc::unsupported ? 406 : 0);
    request_ = *std::move(parsed);
    target_.path = website_.empty() ? r.capture("path") : std::string_view{r.path};
    if (!website_.empty() && !website_.is_cid)
      return resolve(website_.root);
    if (const auto name = r.capture("name"); !name.empty())
      return resolve(std::string{name});
    if (request_.wanted == format::ipns_record)
      return refuse(fail(errc::unsupported, "Only /ipns/NAME has an IPNS record."), 406);
    const auto root = cid::parse(website_.empty() ? r.capture("cid") : std::string_view{website_.root});
    root ? authorize(*root) : refuse(client_ || !website_.empty() ? root.error() : client_.error());
  }

private:
  result<client> identify() const {
    if (!website_.empty())
      return fail(errc::not_found, "This host does not lead to public content.", website_.root);
    if (!has_token_)
      WEIR_CHECK(check_same_origin(x_->request()));
    return gateway_->node.authenticate(x_->request());
  }

  void refuse(const error& why, int status = 0) const { respond_error(*x_, why, fields_, status); }

  void resolve(const std::string& name) {
    if (name.find('/') != name.npos)
      return refuse(fail(errc::invalid_argument, "A name must be an IPNS key or a domain.", name));
    const auto key = routing::canonical_name(name);
    const auto& node = gateway_->node;
    if (node.is_denied_name && (node.is_denied_name(name, {}) || node.is_denied_name(name, target_.path)))
      return refuse(fail(errc::forbidden, "The operator of this gateway has put this name on its denylist.", name),
                    410);
    if (request_.wanted == format::ipns_record) {
      if (!key || target_.path.find_first_not_of('/') != std::string::npos || !node.find_record)
        return refuse(fail(errc::invalid_argument, "Only an IPNS key without a path has an IPNS record.", name));
      return node.find_record(*key, [me = shared_from_this(), key = *key](const result<name_record>& record) {
        record ? me->send_record(key, *record) : me->refuse(record.error());
      });
    }
    if (key && (name.starts_with("Qm") || name.starts_with('1'))) {
      const auto rest = http::percent_encode(request_.url_path.substr(("/ipns/" + name).size()), true);
      http::response moved{302, fields_, {}};
      moved.fields.add("Location", "/ipns/" + *key + rest + (request_.query.empty() ? "" : "?" + request_.query));
      return x_->respond(std::move(moved));
    }
    node.resolve_name(name, [me = shared_from_this(), name, is_key = key.ok()](const result<resolved_name>& to) {
      // A record that was not found may still exist, so that is a failure of the gateway and not a 404.
      to ? me->on_name(name, *to) : me->refuse(to.error(), is_key && to.error().code == errc::not_found ? 502 : 0);
    });
  }

  void send_record(const std::string& name, const name_record& record) {
    const bool is_open = static_cast<bool>(gateway_->node.is_public);
    const auto etag = http::entity_tag(to_hex(sha2_256(record.data)));
    const bool unchanged = http::none_match(request_.conditions.get("If-None-Match").value_or(""), etag);
    http::response response{unchanged ? 304 : 200, is_open ? open_fields() : fields_,
                            unchanged ? bytes{} : record.data};
    response.fields.add("Content-Type", std::string{media_type_of(format::ipns_record)});
    response.fields.add(
        "Content-Disposition",
        content_disposition(true, request_.filename.empty() ? name + ".ipns-record" : request_.filename));
    response.fields.add("Cache-Control",
                        (is_open ? "public, max-age=" : "private, max-age=") + std::to_string(record.ttl_s));
    response.fields.add("ETag", etag);
    response.fields.add("X-Content-Type-Options", "nosniff");
    x_->respond(std::move(response));
  }

  void on_name(const std::string& name, const resolved_name& to) {
    if (gateway_->node.is_denied_name) // Index pages and rewrites lead to further paths below the name.
      target_.is_denied = [gateway = gateway_, name, to](const cid& block, std::string_view path) {
        return gateway->node.is_denied(block, path)
               || (block == to.root && path.starts_with(to.path)
                   && gateway->node.is_denied_name(name, path.substr(to.path.size())));
      };
    target_.site_path = to.path;
    target_.path = to.path + "/" + target_.path;
    target_.ttl_s = to.ttl_s;
    authorize(to.root);
  }

  void authorize(const cid& root) {
    target_.root = root;
    if (const auto& is_denied = gateway_->node.is_denied;
        is_denied && (is_denied(root, {}) || is_denied(root, target_.path)))
      return refuse(denied_content(root), 410);
    if (gateway_->node.is_public && gateway_->node.is_public(root))
      return respond_to_anyone({});
    if (!client_ && gateway_->node.open_network_reader)
      return respond_from_network();
    // Anyone may read an identity CID where anyone may read public data.
    if (!client_ && root.hash_code() == hash_code::identity)
      return on_access(fail(errc::not_found));
    if (!client_)
      return respond_with_public_blocks(client_.error(), 0);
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
    if (unknown && gateway_->node.open_network_reader)
      return respond_from_network();
    if (!unknown || target_.root.hash_code() != hash_code::identity)
      return respond_with_public_blocks(access.error(), unknown && request_.cached_only ? 412 : 0);
    // An identity CID contains its own data. Its links could name anyone's blocks, and are not followed.
    target_.inline_only = true;
    fields_ = open_fields();
    respond({target_.root.text(), true, false});
  }

  /// Serves a root whose own block is public, as far as it links to such blocks. Refuses any other root.
  void respond_with_public_blocks(const error& refusal, int status) {
    const auto& is_public_block = gateway_->node.is_public_block;
    if (!is_public_block || !is_public_block(target_.root))
      return refuse(refusal, status);
    respond_to_anyone(
        {{}, true, false, [is_public_block](const cid& id, block_source&) { return is_public_block(id); }});
  }

  void respond_from_network() {
    target_.from_network = true;
    respond_to_anyone({});
  }

  void respond_to_anyone(const root_access& access) {
    fields_ = open_fields();
    if (!website_.parent.empty())
      fields_.add("Vary", "X-Forwarded-Host");
    target_.is_public = true;
    target_.shared_caches = static_cast<bool>(gateway_->node.is_public); // Otherwise every client needs a token.
    respond(access);
  }

  void respond(const root_access& access) {
    target_.filter = access.filter;
    target_.name = access.name;
    target_.local = access.local;
    const auto& node = gateway_->node;
    if (!target_.is_denied)
      target_.is_denied = node.is_denied;
    if (target_.is_public && request_.wanted == format::raw)
      target_.on_public_block = node.on_public_block;
    target_.now_s = node.clock().value / 1000;
    const bool cached_only = request_.cached_only;
    const std::stop_source closed;
    auto reader = target_.from_network ? node.open_network_reader(!cached_only, closed.get_token())
                                       : node.open_reader(access.retrievable && !cached_only);
    const auto& pool = target_.from_network ? gateway_->from_network
                       : access.local       ? gateway_->local
                                            : gateway_->offloaded;
    pool->start({x_, client_ ? client_->owner : std::string{},
                 std::make_shared<responder>(std::move(request_), std::move(target_)), std::move(reader),
                 std::move(fields_), cached_only, closed});
  }

  std::shared_ptr<gateway_state> gateway_;
  http::exchange_ptr x_;
  site website_;
  bool has_token_;
  http::headers fields_;
  result<client> client_;
  request request_;
  content_target target_;
};

void respond_to_preflight(http::exchange& x) {
  http::response preflight{204, open_fields(), {}};
  preflight.fields.add("Allow", allowed_methods);
  preflight.fields.add("Access-Control-Max-Age", "86400");
  x.respond(std::move(preflight));
}

void serve_website(const std::shared_ptr<gateway_state>& state, const http::exchange_ptr& x, site website) {
  const auto verb = x->request().verb;
  if (verb == http::method::options)
    return respond_to_preflight(*x);
  if (verb != http::method::get && verb != http::method::head)
    return respond_error(*x, fail(errc::unsupported, "A website can only be read."), {{"Allow", allowed_methods}}, 405);
  std::make_shared<admission>(state, x, std::move(website))->start();
}

bool serve_subdomain(const std::shared_ptr<gateway_state>& state, const http::exchange_ptr& x) {
  auto route = route_by_host(x->request(), state->node.domains);
  if (auto* website = std::get_if<site>(&route))
    serve_website(state, x, std::move(*website));
  else if (auto* response = std::get_if<http::response>(&route))
    x->respond(std::move(*response));
  return !std::holds_alternative<std::monostate>(route);
}

/// A client that uses the gateway as its proxy may ask for a tunnel. Whatever host it names, it reaches this listener.
void respond_to_connect(http::exchange& x, bool is_proxy) {
  x.respond(
      is_proxy ? http::response::empty(200)
               : http::response::problem(fail(errc::unsupported, "The HTTP method is not supported.", "CONNECT"), 501));
}

} // namespace

subdomain_handler add_routes(http::router& routes, backend node, std::size_t max_transfers) {
  const auto pool = [clock = node.clock](std::size_t places) { return std::make_shared<transfer_pool>(places, clock); };
  const auto state = std::make_shared<gateway_state>(
      gateway_state{std::move(node), pool(max_transfers), pool(max_transfers), pool(2 * max_transfers)});
  const auto serve = [state](const http::exchange_ptr& x) { std::make_shared<admission>(state, x, site{})->start(); };
  routes.add("GET", "/ipfs/{cid}", serve);
  routes.add("GET", "/ipfs/{cid}/{path*}", serve);
  if (!state->node.resolve_name)
    return {};
  routes.add("GET", "/ipns/{name}", serve);
  routes.add("GET", "/ipns/{name}/{path*}", serve);
  if (!state->node.websites)
    return {};
  routes.fallback([state](const http::exchange_ptr& x) {
    const auto& r = x->request();
    auto website = website_of(r);
    if (website.empty())
      return x->respond(http::response::problem(fail(errc::not_found, "The gateway has no such route.", r.path)));
    serve_website(state, x, {std::move(website)});
  });
  return state->node.domains.empty() ? subdomain_handler{} : std::bind_front(serve_subdomain, state);
}

http::handler guarded(bool any_host, http::handler routes, bool websites, subdomain_handler subdomains) {
  return [any_host, websites, routes = std::move(routes),
          subdomains = std::move(subdomains)](const http::exchange_ptr& x) {
    const auto& r = x->request();
    if (r.verb_name == "CONNECT")
      return respond_to_connect(*x, static_cast<bool>(subdomains));
    if (subdomains && subdomains(x))
      return;
    const bool is_website = websites && !website_of(r).empty();
    const bool is_content = is_website || r.raw_path.starts_with("/ipfs/") || r.raw_path.starts_with("/ipns/");
    const bool for_any_host = any_host || is_website || (is_content && subdomains);
    const auto allowed =
        http::check_guard({.hosts = {}, .any_host = for_any_host, .origins = {}, .same_origin = !is_content}, r);
    if (!allowed)
      return x->respond(http::response::problem(allowed.error()));
    if (is_content && r.verb == http::method::options)
      return respond_to_preflight(*x);
    routes(x);
  };
}

} // namespace weir::gateway
