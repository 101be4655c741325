// The table of endpoints against a running node: who may call what, and what
// comes back. Without a network, so nothing here waits for a chain.
#include "actors/model/credentials/tokens.hpp"
#include "messages/types/text.hpp"
#include "node/api/core/routes.hpp"
#include "node/cli/help.hpp"
#include "node/cli/program/run.hpp"
#include "node/operations/core/pages.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <regex>
#include <sstream>

namespace weir {
namespace {

using role = weir::access::role;

api::operations api_operations() {
  auto found = api::all_operations();
  std::erase_if(found, [](const api::operation& op) { return op.prefix != "/api/v1"; });
  return found;
}

struct api_table : testing::Test {
  static void SetUpTestSuite() {
    folder = std::make_unique<test::temp_dir>();
    node = std::make_unique<test::running_node>(folder->path());
  }
  static void TearDownTestSuite() {
    node.reset();
    folder.reset();
  }
  static std::string token_of(const std::string& name, const std::string& more = {}) {
    return node->post("/tokens", "{\"name\":\"" + name + "\"" + more + "}").json["token"].text;
  }
  static http::headers bearer(const std::string& token) { return {{"Authorization", "Bearer " + token}}; }
  /// With something harmless in each capture.
  static std::string path_of(const api::operation& e) {
    return "/api/v1" + std::regex_replace(std::string{e.path}, std::regex{"\\{[^}]*\\}"}, "nothing-of-this-name");
  }

  static std::unique_ptr<test::temp_dir> folder;
  static std::unique_ptr<test::running_node> node;
};
std::unique_ptr<test::temp_dir> api_table::folder;
std::unique_ptr<test::running_node> api_table::node;

TEST_F(api_table, a_token_that_is_given_must_be_valid) {
  for (const auto& e : api_operations()) {
    if (e.allowed.needs == role::anyone)
      continue;
    auto a = node->call(std::string{e.verb}, path_of(e), "", bearer("weir_wrong"));
    EXPECT_EQ(a.status, 401) << e.verb << " " << e.path;
    EXPECT_EQ(a.json["code"].text, "unauthenticated") << a.body;
    EXPECT_TRUE(a.fields.has("www-authenticate"));
  }
}

TEST_F(api_table, who_comes_through_a_proxy_is_not_the_operator) {
  http::headers through{{"X-Forwarded-For", "203.0.113.7"}};
  for (const auto& e : api_operations())
    if (e.allowed.needs != role::anyone) {
      EXPECT_EQ(node->call(std::string{e.verb}, path_of(e), "{}", through).status, 401) << e.verb << " " << e.path;
    }
  EXPECT_EQ(node->call("GET", "/ipfs/nothing", "", {{"Forwarded", "for=203.0.113.7"}}, "gateway").status, 401);
}

TEST_F(api_table, what_is_the_operators_needs_an_admin_token) {
  auto token = token_of("plain");
  ASSERT_TRUE(token.starts_with("weir_")) << token;
  for (const auto& e : api_operations()) {
    if (e.allowed.needs != role::admin)
      continue;
    auto a = node->call(std::string{e.verb}, path_of(e), "{}", bearer(token));
    EXPECT_EQ(a.status, 403) << e.verb << " " << e.path << a.body;
  }
}

TEST_F(api_table, what_does_not_exist_is_a_problem_that_says_so) {
  for (const auto& e : api_operations()) {
    if (e.path.find('{') == e.path.npos || e.path.starts_with("/devnet"))
      continue;
    auto a = node->call(std::string{e.verb}, path_of(e), "{}");
    EXPECT_GE(a.status, 400) << e.verb << " " << e.path;
    EXPECT_LT(a.status, 500) << e.verb << " " << e.path << a.body;
    EXPECT_EQ(a.fields.get("content-type"), "application/problem+json") << e.path;
    EXPECT_FALSE(a.json["detail"].text.empty()) << e.path;
  }
}

TEST_F(api_table, other_methods_and_other_paths) {
  EXPECT_EQ(node->call("PUT", "/api/v1/contents").status, 405);
  EXPECT_EQ(node->call("GET", "/api/v1/contentss").status, 404);
  EXPECT_EQ(node->call("GET", "/").fields.get("content-type"), "text/html; charset=utf-8");
}

TEST_F(api_table, foreign_pages_are_refused) {
  EXPECT_EQ(node->call("GET", "/api/v1/node", "", {{"Host", "evil.example"}}).status, 403);
  EXPECT_EQ(node->call("POST", "/api/v1/buckets", "{}", {{"Origin", "http://evil.example"}}).status, 403);
  EXPECT_EQ(node->call("POST", "/api/v1/buckets", "{}", {{"Origin", node->url("gateway")}}).status, 403)
      << "what strangers stored must not drive the node";
}

TEST_F(api_table, bad_input_is_named) {
  EXPECT_EQ(node->get("/contents?limit=0").json["code"].text, "invalid-argument");
  EXPECT_EQ(node->get("/contents?limit=1001").json["limit"].text, "1 to 1000");
  EXPECT_EQ(node->get("/contents?cid=nonsense").json["code"].text, "invalid-cid");
  EXPECT_EQ(node->get("/contents?state=lost").json["value"].text, "lost");
  EXPECT_EQ(node->get("/contents?at=999999999").status, 400);
  EXPECT_EQ(node->post("/buckets", "{").json["code"].text, "malformed");
  EXPECT_EQ(node->post("/buckets", "[]").json["code"].text, "malformed");
  EXPECT_EQ(node->post("/buckets", "{\"name\":\"x\",\"threshold\":\"big\"}").json["value"].text, "big");
  auto unknown = node->post("/buckets", R"({"name":"x","maxCont":1})");
  EXPECT_EQ(unknown.json["value"].text, "maxCont");
  EXPECT_NE(unknown.json["detail"].text.find("maxCount"), std::string::npos) << unknown.body;
  auto mistyped = node->get("/contents?stat=failed");
  EXPECT_EQ(mistyped.status, 400);
  EXPECT_EQ(mistyped.json["value"].text, "stat");
  EXPECT_NE(mistyped.json["detail"].text.find("Did you mean state?"), std::string::npos) << mistyped.body;
  EXPECT_EQ(node->get("/contents?removed=yes").json["limit"].text, "1 or 0");
  EXPECT_EQ(node->call("DELETE", "/api/v1/pins/bafkqaaa?ownr=x").json["value"].text, "ownr");
  for (const auto& e : api_operations())
    if (e.verb == "GET" && e.produces != api::event_stream && !e.path.starts_with("/devnet")) {
      EXPECT_NE(node->call("GET", path_of(e) + "?at=1&limit=10&after=").json["detail"].text.substr(0, 8), "Unknown ")
          << "who looks at the past, or page by page, need not know which has none: " << e.path;
    }
  EXPECT_EQ(node->get("/events?kind=content.stord").json["code"].text, "invalid-argument");
  EXPECT_EQ(node->get("/flow?window=1").status, 400);
}

TEST_F(api_table, contents_come_in_the_order_that_is_asked_for) {
  test::temp_dir elsewhere;
  test::running_node fresh{elsewhere.path()};
  for (auto [name, size] : {std::pair{"Beta", 10}, {"alpha", 30}, {"gamma", 20}})
    fresh.add(name, {{"", std::string(static_cast<std::size_t>(size), 'x')}});
  auto by = [&](const std::string& order) {
    std::string names, after;
    do {
      auto page = fresh.get("/contents?limit=1&sort=" + order + "&after=" + after).json;
      for (const auto& c : page["items"].items)
        names += c["name"].text + " ";
      after = page["next"].text;
    } while (!after.empty());
    return names;
  };
  EXPECT_EQ(by("name"), "alpha Beta gamma ");
  EXPECT_EQ(by("size"), "alpha gamma Beta ");
  EXPECT_EQ(by("size&q=m"), "gamma ") << "filtered, too";
  EXPECT_EQ(fresh.get("/contents?sort=colour").json["limit"].text, "created size name");
  EXPECT_EQ(fresh.get("/contents?sort=name&after=x").status, 400);
}

TEST_F(api_table, a_user_has_pages_of_what_is_theirs) {
  test::temp_dir elsewhere;
  test::running_node fresh{elsewhere.path()};
  auto alice = bearer(fresh.post("/tokens", R"({"name":"alice"})").json["token"].text);
  fresh.add("the operator's", {{"", "x"}});
  for (std::string name : {"b", "a", "c"}) {
    auto id = fresh.call("POST", "/api/v1/uploads", "{\"name\":\"" + name + "\"}", alice).json["id"].text;
    EXPECT_EQ(fresh.call("PUT", "/api/v1/uploads/" + id + "/files/", name, alice).status, 201);
    EXPECT_EQ(fresh.call("POST", "/api/v1/uploads/" + id + "/commit", "{}", alice).status, 201);
    auto newest = fresh.call("GET", "/api/v1/contents?sort=created&limit=1", "", alice).json["items"].items.at(0);
    EXPECT_EQ(newest["name"].text, name) << "at once";
  }
  auto by = [&](const std::string& order) {
    std::string names, after;
    do {
      auto page = fresh.call("GET", "/api/v1/contents?limit=1" + order + "&after=" + after, "", alice).json;
      for (const auto& c : page["items"].items)
        names += c["name"].text;
      after = page["next"].text;
    } while (!after.empty());
    return names;
  };
  EXPECT_EQ(by("&sort=name"), "abc");
  auto all = by("");
  std::ranges::sort(all);
  EXPECT_EQ(all, "abc");
}

TEST_F(api_table, a_repeated_write_has_its_first_answer) {
  http::headers key{{"Idempotency-Key", "once"}};
  auto first = node->call("POST", "/api/v1/buckets", R"({"name":"idem","maxCount":3})", key);
  auto again = node->call("POST", "/api/v1/buckets", R"({"name":"idem","maxCount":3})", key);
  EXPECT_EQ(first.status, 201) << first.body;
  EXPECT_EQ(again.status, 201);
  EXPECT_EQ(first.body, again.body);
  EXPECT_EQ(again.fields.get("idempotency-replayed"), "true");
  EXPECT_EQ(node->call("POST", "/api/v1/buckets", R"({"name":"other"})", key).json["code"].text, "invalid-argument");
}

TEST_F(api_table, tokens_are_shown_once_and_revoked_at_once) {
  auto made = node->post("/tokens", R"({"name":"short","owner":"bob"})");
  auto token = made.json["token"].text;
  EXPECT_EQ(made.status, 201);
  EXPECT_EQ(node->get("/tokens").body.find(token), std::string::npos);
  EXPECT_EQ(node->call("GET", "/api/v1/contents", "", bearer(token)).status, 200);
  EXPECT_EQ(node->post("/tokens", R"({"name":"short"})").status, 409);
  EXPECT_EQ(node->call("DELETE", "/api/v1/tokens/short").status, 204);
  EXPECT_EQ(node->call("GET", "/api/v1/contents", "", bearer(token)).status, 401);
}

TEST_F(api_table, a_session_is_a_strict_cookie) {
  auto token = token_of("browser");
  auto opened = node->post("/session", "{\"token\":\"" + token + "\"}");
  ASSERT_EQ(opened.status, 200) << opened.body;
  std::string cookie{opened.fields.get("set-cookie").value_or("")};
  EXPECT_NE(cookie.find("HttpOnly"), std::string::npos);
  EXPECT_NE(cookie.find("SameSite=Strict"), std::string::npos);
  http::headers with{{"Cookie", cookie.substr(0, cookie.find(';'))}};
  EXPECT_EQ(node->call("GET", "/api/v1/wallets", "", with).status, 403) << "the token's rights, not the operator's";
  EXPECT_EQ(node->post("/session", R"({"token":"weir_no"})").status, 401);
  EXPECT_EQ(node->call("DELETE", "/api/v1/tokens/browser").status, 204);
  EXPECT_EQ(node->call("GET", "/api/v1/node", "", with).status, 401) << "revoked";
}

TEST_F(api_table, the_session_of_another_node_is_none) {
  test::temp_dir elsewhere;
  test::running_node other{elsewhere.path()};
  auto token = other.post("/tokens", R"({"name":"browser"})").json["token"].text;
  auto opened = other.post("/session", "{\"token\":\"" + token + "\"}");
  std::string cookie{opened.fields.get("set-cookie").value_or("")};
  http::headers with{{"Cookie", cookie.substr(0, cookie.find(';'))}};
  EXPECT_EQ(other.call("GET", "/api/v1/wallets", "", with).status, 403);
  EXPECT_EQ(node->call("GET", "/api/v1/wallets", "", with).status, 200) << "browsers send it to every port";
}

TEST_F(api_table, the_openapi_document_has_every_operation_under_its_own_id) {
  const auto paths = node->get("/openapi.json").json["paths"];
  std::set<std::string_view> names;
  for (const auto& e : api::all_operations()) {
    auto path = std::regex_replace(std::string{e.prefix} + std::string{e.path}, std::regex{"\\*"}, "");
    EXPECT_EQ(paths[path][ascii_lower(e.verb)]["operationId"].text, e.name) << path;
    EXPECT_TRUE(names.insert(e.name).second) << e.name;
  }
}

TEST_F(api_table, every_path_parameter_is_a_field_and_every_field_has_help) {
  const std::regex parameter{"\\{(\\w+)"};
  for (const auto& e : api::all_operations()) {
    const std::string path{e.path};
    for (std::sregex_iterator at{path.begin(), path.end(), parameter}, end; at != end; ++at)
      EXPECT_NE(e.request->find((*at)[1].str()) != nullptr, e.allowed.needs == role::tenant && (*at)[1] == "instance")
          << e.name;
    EXPECT_LE(e.request->fields.size(), 64u) << e.name;
    for (const auto& f : e.request->fields)
      EXPECT_TRUE(f.is_rpc_only || f.help.ends_with('.')) << e.name << " " << f.name;
  }
}

TEST_F(api_table, fields_of_capnp_alone_are_refused) {
  EXPECT_EQ(node->get("/contents?brief=1").json["value"].text, "brief");
  EXPECT_EQ(node->post("/pins", R"({"cid":"bafkqaaa","direct":true})").json["value"].text, "direct");
}

TEST_F(api_table, a_missing_field_is_named_and_keeps_the_code_of_its_type) {
  const auto name = node->post("/buckets", "{}").json, cid = node->post("/pins", "{}").json;
  EXPECT_EQ(name["code"].text + " " + name["detail"].text, "invalid-argument `name` is required.");
  EXPECT_EQ(cid["code"].text + " " + cid["detail"].text, "invalid-cid `cid` is required.");
}

/// Each call of Powergate has a word that exists, and a route that does.
TEST_F(api_table, the_words_for_powergates_calls_exist) {
  std::ifstream file{std::string{WEIR_TEST_DATA} + "/../../docs/reference/ffs-commands.md"};
  const std::regex quoted{"`([^`]+)`"};
  int calls = 0;
  for (std::string line; std::getline(file, line);) {
    bool is_call = line.starts_with("| `");
    calls += is_call;
    for (std::sregex_iterator at{line.begin(), line.end(), quoted}, end; is_call && at != end; ++at) {
      std::istringstream text{(*at)[1].str()};
      std::vector<std::string> words{std::istream_iterator<std::string>{text}, {}};
      if (words[0] == "weir") {
        auto found = cli::find_command(cli::commands(), std::span{words}.subspan(1));
        ASSERT_TRUE(found) << line;
        EXPECT_NE(found->which->name, "ffs") << line;
        for (const auto& word : words)
          if (word.starts_with("--")) {
            auto help = cli::command_help(*found->which);
            EXPECT_NE(help.find("  " + word + " "), std::string::npos) << word << " of " << line;
          }
      } else if (words.size() == 2 && words[1].starts_with("/")) {
        auto routed = std::ranges::any_of(api_operations(), [&](const api::operation& e) {
          auto form = std::regex_replace(std::string{e.path}, std::regex{"\\{[^}]*\\}"}, "[^/]+");
          return e.verb == words[0] && std::regex_match(words[1], std::regex{form});
        });
        EXPECT_TRUE(routed) << words[1] << " of " << line;
      }
    }
  }
  EXPECT_EQ(calls, 29 + 16);
}

TEST_F(api_table, machines_can_look_after_it) {
  EXPECT_EQ(node->call("GET", "/health").json["status"].text, "ok");
  EXPECT_EQ(node->call("GET", "/ready").status, 200);
  EXPECT_NE(node->call("GET", "/metrics").body.find("weir_revision "), std::string::npos);
}

} // namespace
} // namespace weir
