// Which host and path lead to which site, and the gateway that serves such sites and fetches from the network.
#include "adapters/gateway/routes.hpp"
#include "adapters/gateway/subdomains.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/data.hpp"
#include "tests/adapters/http/server_fixture.hpp"

#include <gmock/gmock.h>

namespace weir::gateway {
namespace {

/// Describes the route as "site ROOT", as the status with the Location or the body, or as "other".
std::string route_of(const std::string& host, const std::string& target, http::headers fields = {}) {
  const auto parts = *http::split_target(target);
  http::request r;
  r.host = host;
  r.raw_path = parts.path;
  r.path = *http::percent_decode(parts.path);
  r.raw_query = parts.query;
  r.params = *http::query::parse(parts.query);
  r.fields = std::move(fields);
  const auto route = route_by_host(r, {"localhost", "gw.example"});
  if (const auto* found = std::get_if<site>(&route))
    return "site " + found->root;
  const auto* response = std::get_if<http::response>(&route);
  if (response == nullptr)
    return "other";
  return std::to_string(response->status) + " "
         + std::string{response->fields.get("Location").value_or(as_text(response->body.view))};
}

const std::string folder_v0 = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";
const std::string folder_v1 = "bafybeiczsscdsbs7ffqz55asqdf3smv6klcw3gofszvwlyarci47bgf354";
const std::string key_as_peer = "12D3KooWRBy97UB99e3J6hiPesre1MZeuNQvfan4gBziswrRJsNK";
const std::string key_as_name = "k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8";

TEST(gateway_subdomains, a_path_on_the_domain_moves_to_its_subdomain) {
  EXPECT_EQ(route_of("GW.example:81", "/ipfs/" + folder_v0 + "/a%20b+%252C?x=1"),
            "301 http://" + folder_v1 + ".ipfs.gw.example:81/a%20b+%252C?x=1");
  EXPECT_EQ(route_of("localhost", "/ipns/" + key_as_peer), "301 http://" + key_as_name + ".ipns.localhost/");
  EXPECT_EQ(route_of("inside", "/ipns/My-site.example/a",
                     {{"X-Forwarded-Host", "gw.example"}, {"X-Forwarded-Proto", "https"}}),
            "301 https://my--site-example.ipns.gw.example/a");
  EXPECT_EQ(route_of("gw.example", "/ipfs/?uri=ipns%3A%2F%2Fa.example%2Fb"), "301 /ipns/a.example/b");
}

TEST(gateway_subdomains, other_hosts_and_requests_with_credentials_stay_on_the_path_gateway) {
  const auto path = "/ipfs/" + folder_v1;
  for (const auto* host : {"other.example", "notgw.example", "a.gw.example", "ipfs.gw.example", "127.0.0.1"})
    EXPECT_EQ(route_of(host, path), "other") << host;
  EXPECT_EQ(route_of("gw.example", "/health"), "other");
  EXPECT_EQ(route_of("gw.example", path, {{"Authorization", "Bearer x"}}), "other");
  EXPECT_EQ(route_of("gw.example", path, {{"Cookie", "a=b"}, {"X-Forwarded-Host", folder_v1 + ".ipfs.gw.example"}}),
            "other");
}

TEST(gateway_subdomains, a_subdomain_is_a_site_whatever_the_path_is) {
  EXPECT_EQ(route_of(folder_v1 + ".ipfs.gw.example", "/ipfs/x"), "site " + folder_v1);
  EXPECT_EQ(route_of(key_as_name + ".ipns.localhost:1", "/health"), "site " + key_as_name);
  EXPECT_EQ(route_of("my--site-example.ipns.gw.example", "/"), "site my-site.example");
  EXPECT_EQ(route_of("my-site.example.ipns.gw.example", "/"), "site my-site.example");
  const auto other_codec = cid::v1(codec::dag_pb, cid::parse(key_as_name)->multihash()).text(multibase::base36);
  EXPECT_EQ(route_of(other_codec + ".ipns.gw.example", "/a"), "301 http://" + key_as_name + ".ipns.gw.example/a");
}

TEST(gateway_subdomains, what_fits_no_label_is_refused) {
  const auto large = cid_of({.hash = hash_code::sha2_512}, {})->text();
  for (const auto& route : {route_of("gw.example", "/ipfs/" + large), route_of(large + ".ipfs.gw.example", "/")})
    EXPECT_THAT(route, testing::HasSubstr("CID incompatible with DNS label length limit of 63"));
  EXPECT_THAT(route_of("gw.example", "/ipfs/QmBad"), testing::StartsWith(R"(400 invalid path "/ipfs/QmBad")"));
  for (const auto& target :
       std::vector<std::string>{"/ipns/" + std::string(60, 'a') + ".example", "/ipns/evil.example%2F",
                                "/ipns/a@b.example", "/ipfs/?uri=https://other.example"})
    EXPECT_THAT(route_of("gw.example", target), testing::StartsWith("400")) << target;
}

/// The store has the public and the private roots, and the network has others. A token reads the private ones.
struct site_gateway : test::server_fixture {
  ~site_gateway() override { stop(); }

  void start() {
    node.clock = [] { return unix_ms{}; };
    node.authenticate = [this](const http::request& r) -> result<client> {
      if (!r.fields.has("Authorization"))
        return fail(errc::unauthenticated);
      return client{"owner", [this](const root_query& q, const auto& done) {
                      done(stored.size_of(q.root) ? result<root_access>{root_access{}} : fail(errc::not_found));
                    }};
    };
    node.open_reader = [this](bool) -> block_reader {
      return [this](const auto& step, const auto& done) { done(step(stored)); };
    };
    node.is_public = [this](const cid& root) { return public_roots.contains(root); };
    node.is_denied = [this](const cid& id, std::string_view path) {
      return id == denied || path.ends_with(denied_name);
    };
    node.resolve_name = [](const std::string&, const auto& done) { done(fail(errc::not_found)); };
    node.websites = true;
    node.domains = {"gw.example"};
    http::router own;
    auto subdomains = add_routes(own, node);
    options.passes_connect = true;
    server = std::make_unique<http::server>(loop, options, guarded(true, own.handler(), true, std::move(subdomains)));
    loop.start();
    port = server->listen()->port;
  }
  void fetch_from_network() {
    node.open_network_reader = [this](bool may_fetch, const std::stop_token&) -> block_reader {
      return
          [this, may_fetch](const auto& step, const auto& done) { done(step(may_fetch ? network : nothing_cached)); };
    };
  }

  static cid put(memory_blocks& into, const std::string& text) {
    auto id = *cid_of({}, as_bytes(text));
    EXPECT_TRUE(into.put(id, as_bytes(text)));
    return id;
  }
  cid put_site(const std::map<std::string, std::string>& files) {
    pb_node folder{{}, unixfs::encode({.type = unixfs::data_type::directory})};
    for (const auto& [name, text] : files)
      folder.links.push_back({put(stored, text), name, text.size()});
    const auto block = encode_dag_pb(folder);
    auto id = *cid_of({.codec = codec::dag_pb}, block);
    EXPECT_TRUE(stored.put(id, block));
    public_roots.insert(id);
    return id;
  }
  static std::string at(const cid& root, const std::string& path, const std::string& more = {}) {
    return "GET " + path + " HTTP/1.1\r\nHost: " + root.text() + ".ipfs.gw.example\r\n" + more + "\r\n";
  }

  const std::string with_token = "Authorization: Bearer good\r\n";
  memory_blocks stored, network, nothing_cached;
  std::set<cid> public_roots;
  cid denied;
  std::string denied_name = "banned";
  backend node;
};

TEST_F(site_gateway, serves_a_public_site_with_its_redirects_and_without_a_sandbox) {
  using testing::HasSubstr;
  const auto site =
      put_site({{"404.html", "lost"}, {"_redirects", "/old /new\n/gone/* /404.html 404"}, {"health", "mine"}});
  const auto broken = put_site({{"_redirects", "/a /b 301!"}});
  start();
  const auto page = talk(at(site, "/health"));
  EXPECT_EQ(body_of(page), "mine");
  EXPECT_THAT(page, testing::Not(HasSubstr("sandbox")));
  EXPECT_THAT(page, HasSubstr("X-Ipfs-Path: /ipfs/" + site.text() + "/health\r\n"));
  EXPECT_THAT(talk(at(site, "/old")), HasSubstr("Location: /new\r\n"));
  EXPECT_THAT(talk(at(site, "/gone/x")),
              testing::AllOf(testing::StartsWith("HTTP/1.1 404"), testing::EndsWith("lost"),
                             HasSubstr("Cache-Control: public, max-age=29030400, immutable")));
  EXPECT_THAT(talk(at(broken, "/x")), testing::AllOf(HasSubstr("could not parse _redirects:"), HasSubstr("no-store")));
  EXPECT_THAT(talk(at(site, "/")), HasSubstr(R"(/ipfs/<a href="//gw.example/ipfs/)" + site.text() + "\">"));
}

TEST_F(site_gateway, a_subdomain_gives_no_private_data_even_for_a_token) {
  const auto secret = put(stored, "secret");
  start();
  EXPECT_THAT(talk(at(secret, "/", with_token)), testing::StartsWith("HTTP/1.1 404"));
  EXPECT_EQ(body_of(talk(get("/ipfs/" + secret.text(), with_token))), "secret");
}

TEST_F(site_gateway, works_as_a_proxy_whose_tunnels_lead_only_to_itself) {
  const auto site = put_site({{"a", "through"}});
  start();
  const auto request = "GET http://" + site.text() + ".ipfs.gw.example/a HTTP/1.1\r\nHost: x\r\n\r\n";
  EXPECT_EQ(body_of(talk(request)), "through");
  const std::string connect = "CONNECT gw.example:80 HTTP/1.1\r\nHost: gw.example:80\r\n";
  EXPECT_THAT(talk(connect + "\r\n" + request),
              testing::AllOf(testing::StartsWith("HTTP/1.1 200"), testing::EndsWith("through")));
  EXPECT_THAT(talk(connect + "Content-Length: 5\r\n\r\n" + request), testing::StartsWith("HTTP/1.1 501"));
}

TEST_F(site_gateway, a_denied_block_or_path_is_gone_for_every_client) {
  const auto site = put_site({{"bad", "bad"}, {"banned", "x"}, {"good", "good"}});
  denied = put(stored, "bad");
  start();
  for (const auto& request : {at(site, "/bad"), at(site, "/banned"), get("/ipfs/" + denied.text(), with_token),
                              get("/ipfs/" + site.text() + "?format=tar")})
    EXPECT_THAT(talk(request), testing::StartsWith("HTTP/1.1 410")) << request;
  EXPECT_EQ(body_of(talk(at(site, "/good"))), "good");
}

TEST_F(site_gateway, a_denied_page_is_not_served_as_an_index_or_through_a_rewrite) {
  const auto site = put_site({{"_redirects", "/app /index.html 200"}, {"index.html", "bad"}});
  denied_name = "index.html";
  start();
  for (const auto* path : {"/index.html", "/", "/app"})
    EXPECT_THAT(talk(at(site, path)), testing::StartsWith("HTTP/1.1 410")) << path;
}

TEST_F(site_gateway, reads_redirects_that_begin_with_a_byte_order_mark) {
  const auto site = put_site({{"_redirects", "\xef\xbb\xbf/old /new\r\n"}});
  start();
  EXPECT_THAT(talk(at(site, "/old")), testing::HasSubstr("Location: /new\r\n"));
}

TEST_F(site_gateway, fetches_what_the_client_may_not_read_here) {
  const auto remote = put(network, "remote"), secret = put(stored, "secret");
  fetch_from_network();
  start();
  for (const auto& request :
       {get("/ipfs/" + remote.text()), get("/ipfs/" + remote.text(), with_token), at(remote, "/")})
    EXPECT_THAT(talk(request),
                testing::AllOf(testing::HasSubstr("Weir-Source: network\r\n"), testing::EndsWith("remote")));
  EXPECT_THAT(talk(at(remote, "/", "Cache-Control: only-if-cached\r\n")), testing::StartsWith("HTTP/1.1 412"));
  EXPECT_THAT(talk(get("/ipfs/" + secret.text())), testing::StartsWith("HTTP/1.1 404"));
}

} // namespace
} // namespace weir::gateway
