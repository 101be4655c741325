#include "adapters/gateway/redirects.hpp"
#include "adapters/routing/http_source.hpp"
#include "adapters/routing/paths.hpp"

#include <gtest/gtest.h>

namespace weir::routing {
namespace {

constexpr const char* example_peer = "12D3KooWRBy97UB99e3J6hiPesre1MZeuNQvfan4gBziswrRJsNK";
constexpr const char* example_name = "k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8";

TEST(content_paths, are_normalized_or_refused) {
  const auto text_of = [](const std::string& text) {
    const auto path = content_path::parse(text, "/ipns/");
    return path ? path->text() : "refused";
  };
  EXPECT_EQ(text_of(std::string{example_peer} + "/A/"), "/ipns/" + std::string{example_name} + "/A/");
  EXPECT_EQ(text_of("/ipns/Docs.Example/A"), "/ipns/docs.example/A");
  EXPECT_EQ(text_of("/ipfs/bafkqaaa"), "/ipfs/bafkqaaa");
  for (const auto* bad : {"", "/", "/ipfs/", "/ipld/bafkqaaa", "bafkqaaa", "localhost", "10.0.0.1", "a..b", "a b.org"})
    EXPECT_EQ(text_of(bad), "refused") << bad;
  EXPECT_EQ(text_of("a.org/" + std::string(max_path_size, 'x')), "refused");
}

TEST(dnslink, the_first_valid_record_in_alphabetical_order_counts) {
  const auto chosen = choose_dnslink({"dnslink=/ipns/z.org", "v=spf1", "dnslink=/ipfs/no", "dnslink=/ipns/a.org "});
  EXPECT_EQ(chosen.value_or({}).text(), "/ipns/a.org");
  EXPECT_EQ(choose_dnslink({"/ipns/a.org"}).error().code, errc::not_found);
}

TEST(router_responses, keep_only_usable_providers_and_addresses) {
  const std::string id = R"("ID":")" + std::string{example_name} + R"(",)";
  const auto routes =
      parse_routes(R"({"Providers":[7,{"ID":"x"},{)" + id + R"("Addrs":["/ip4/1.1.1.1/tcp/1","/what",null]},{)" + id
                       + R"("Addrs":["/ip4/2.2.2.2/tcp/2"],"Protocols":["transport-graphsync-filecoinv1"]}],)"
                       + R"("MultihashResults":[{"ProviderResults":[{"Metadata":"kBKg","Provider":{)" + id
                       + R"("Addrs":["/ip4/3.3.3.3/tcp/3"]}},{"Metadata":"oBIA","Provider":{)" + id
                       + R"("Addrs":["/ip4/4.4.4.4/tcp/4/http","/ip4/1.1.1.1/tcp/1"]}}]}]})",
                   "url");
  ASSERT_EQ(routes.value_or({}).size(), 1U);
  EXPECT_EQ(routes->front().id, example_peer);
  EXPECT_EQ(routes->front().addresses, (std::vector<std::string>{"/ip4/1.1.1.1/tcp/1", "/ip4/4.4.4.4/tcp/4/http"}));
  EXPECT_EQ(parse_routes("<html>", "url").error().code, errc::protocol);
}

TEST(router_responses, are_also_read_line_by_line) {
  const auto peer = R"({"ID":")" + std::string{example_peer} + R"(","Addrs":["/ip4/1.1.1.1/tcp/1"])";
  EXPECT_EQ(parse_route_line(peer + "}", "url").size(), 1U);
  EXPECT_EQ(parse_route_line(R"({"Metadata":"gBI=","Provider":)" + peer + "}}", "url").size(), 1U);
  for (const auto& line : {peer, peer + R"(,"Protocols":["transport-graphsync-filecoinv1"]})", std::string{},
                           R"({"Metadata":"kBKg","Provider":)" + peer + "}}"})
    EXPECT_TRUE(parse_route_line(line, "url").empty()) << line;
}

TEST(router_urls, are_private_only_with_a_private_address) {
  for (const auto* url : {"http://127.0.0.1:1/x", "http://localhost", "https://10.1.2.3", "http://[::1]:1"})
    EXPECT_TRUE(is_private_url(url)) << url;
  for (const auto* url : {"https://router.example", "http://1.1.1.1", "nonsense"})
    EXPECT_FALSE(is_private_url(url)) << url;
}

TEST(redirects_file, applies_the_first_matching_rule) {
  const auto apply = [](std::string_view path) {
    const auto rule = gateway::find_redirect("# old pages\r\n/a /b\r\n\n/p/:id/:id2 /q/:id2/:id 302\n/go/* /:splat\n"
                                             "/a /never\n/app/*\t/index.html 200",
                                             path)
                          .value_or({});
    return rule ? std::to_string(rule->status) + " " + rule->target : "none";
  };
  EXPECT_EQ(apply("/a/"), "301 /b");
  EXPECT_EQ(apply("/p/x y/:id"), "302 /q/%3Aid/x%20y");
  EXPECT_EQ(apply("/go//other.example/x"), "301 /other.example/x");
  EXPECT_EQ(apply("/app"), "200 /index.html");
  EXPECT_EQ(apply("/p/x"), "none");
  EXPECT_EQ(apply("/a/b"), "none");
  for (const std::string bad : {"/a", "a /b", "/a b", "/a /b 999", "/a /b 301!", "/*/a /b", "/a https://x.org 200"})
    EXPECT_TRUE(gateway::find_redirect("/a /b\n" + bad, "/a").error().message.starts_with("Line 2 ")) << bad;
}

} // namespace
} // namespace weir::routing
