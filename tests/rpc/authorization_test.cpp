// Every operation of every HTTP front end with every kind of credential, against the table of authorization.hpp.
// remote_authorization_test.cpp does the same for Cap'n Proto.
#include "messages/types/base64.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/api/cluster/server.hpp"
#include "node/api/core/routes.hpp"
#include "node/api/estuary/server.hpp"
#include "node/api/gateway/doors.hpp"
#include "node/api/reference/reference.hpp"
#include "node/api/s3/server.hpp"
#include "node/api/s3/signature.hpp"
#include "node/api/server/server.hpp"
#include "node/api/singularity/listeners.hpp"
#include "storage/hash/digest.hpp"
#include "storage/support/file.hpp"
#include "tests/rpc/authorization_fixture.hpp"

#include <openssl/hmac.h>

namespace weir {
namespace {

using test::access_row;
using test::authorization;
using test::credential;
using operation_names = std::set<std::string>;

struct front_end {
  std::string table;    ///< the name of its rows in authorization.hpp
  std::string listener; ///< as in addresses.json
  std::vector<access_row> rows;
  operation_names operations; ///< "VERB PATTERN", or the name of a Kubo command
  std::set<credential::form> accepts{credential::form::bearer, credential::form::cookie};
  bool uses_all_rows = true;
};

operation_names names_in(const http::router& router) {
  operation_names names;
  for (const auto& [verb, pattern] : router.routes())
    names.insert(std::string{verb}.append(" ").append(pattern));
  return names;
}

operation_names names_in(const api::kubo::command_table& commands) {
  operation_names names;
  for (const auto& command : commands)
    names.emplace(command.name);
  return names;
}

operation_names cluster_rest_names() {
  operation_names names;
  for (const auto& group : {api::cluster_rest::pin_routes(), api::cluster_rest::peer_routes()})
    for (const auto& route : group)
      names.insert(std::string{route.verb}.append(" ").append(route.pattern));
  return names;
}

operation_names s3_names() {
  constexpr std::array paths{" /", " /{bucket}", " /{bucket}/{key}"};
  operation_names names;
  for (const auto& action : api::s3::actions())
    names.insert(std::string{to_string(action.verb)}
                     .append(paths.at(static_cast<std::size_t>(action.on)))
                     .append(action.subresource.empty() ? "" : "?")
                     .append(action.subresource));
  return names;
}

std::vector<access_row> rows_from(std::span<const access_row> rows) {
  return {rows.begin(), rows.end()};
}

/// The first row of an operation counts.
front_end ipfs_proxy_front_end(const api::services& node) {
  const auto own = api::ipfs_proxy_commands(node);
  front_end proxy{"ipfs_proxy_rows", "ipfsProxy", rows_from(test::ipfs_proxy_rows), names_in(own.commands)};
  proxy.operations.merge(names_in(api::kubo::all_commands()));
  for (const auto& row : test::kubo_rows)
    if (!own.others || test::find_row(proxy.rows, row.what) == nullptr)
      proxy.rows.push_back({row.what, own.others ? "o" : row.who});
  return proxy;
}

std::vector<front_end> front_ends_of(const node_options& options) {
  using enum credential::form;
  api::services node;
  node.options = options;
  const auto http_rows = rows_from(test::http_rows);
  return {
      {"http_rows", "api", http_rows, names_in(api::api_routes(node))},
      {"http_rows", "preparation", http_rows, names_in(api::preparation_routes(node)), {bearer, cookie}, false},
      {"http_rows", "replication", http_rows, names_in(api::replication_routes(node)), {bearer, cookie}, false},
      {"gateway_rows", "gateway", rows_from(test::gateway_rows), names_in(api::gateway_routes(node, {}))},
      {"estuary_rows", "api", rows_from(test::estuary_rows), names_in(api::estuary::served_routes(node)), {bearer}},
      {"kubo_rows", "kuboApi", rows_from(test::kubo_rows), names_in(api::kubo::all_commands())},
      ipfs_proxy_front_end(node),
      {"cluster_rest_rows",
       "clusterApi",
       rows_from(test::cluster_rest_rows),
       cluster_rest_names(),
       {bearer, cookie, basic}},
      {"s3_rows", "s3", rows_from(test::s3_rows), s3_names(), {s3_signature}},
  };
}

std::string hmac_sha256_of(const std::string& key, const std::string& text) {
  std::array<std::uint8_t, 32> mac{};
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), as_bytes(text).data(), text.size(), mac.data(), nullptr);
  return std::string{as_text(mac)};
}

/// Signature Version 4 of a request whose query is empty or one parameter with a value.
http::headers signed_for_s3(const credential& key, const std::string& verb, const std::string& target) {
  const auto time = api::s3::format_time(wall_clock().value / 1000, "%Y%m%dT%H%M%SZ"), day = time.substr(0, 8);
  const auto mark = std::min(target.find('?'), target.size());
  const auto canonical = verb + "\n" + target.substr(0, mark) + "\n" + target.substr(std::min(mark + 1, target.size()))
                         + "\nhost:weir.example\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:" + time
                         + "\n\nhost;x-amz-content-sha256;x-amz-date\nUNSIGNED-PAYLOAD";
  const auto scope = day + "/us-east-1/s3/aws4_request";
  auto mac = "AWS4" + key.text;
  for (const auto& step : std::vector<std::string>{day, "us-east-1", "s3", "aws4_request",
                                                   "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n"
                                                       + to_hex(sha2_256(as_bytes(canonical)))})
    mac = hmac_sha256_of(mac, step);
  return {{"Host", "weir.example"},
          {"x-amz-content-sha256", "UNSIGNED-PAYLOAD"},
          {"x-amz-date", time},
          {"Authorization",
           "AWS4-HMAC-SHA256 Credential=" + key.id + "/" + scope
               + ", SignedHeaders=host;x-amz-content-sha256;x-amz-date, Signature=" + to_hex(as_bytes(mac))}};
}

http::headers fields_for(const credential& who, const std::string& verb, const std::string& target) {
  if (who.sent_as == credential::form::s3_signature)
    return signed_for_s3(who, verb, target);
  if (who.sent_as == credential::form::cookie)
    return {{"Cookie", who.id + "=" + who.text}};
  if (who.sent_as == credential::form::basic)
    return {{"Authorization", "Basic " + base64_encode(as_bytes("any:" + who.text))}};
  return who.text.empty() ? http::headers{} : http::headers{{"Authorization", "Bearer " + who.text}};
}

enum class admission : std::uint8_t { admitted, unauthenticated, forbidden };

/// Calls operations with arguments that name nothing, so that an admitted call fails in another way or does little.
class front_end_walk {
public:
  front_end_walk(authorization& fixture, const front_end& front) : fixture_{fixture}, front_{front} {}

  void run() {
    SCOPED_TRACE(front_.listener);
    EXPECT_FALSE(front_.operations.empty());
    for (const auto& what : front_.operations)
      if (const auto* row = test::find_row(front_.rows, what))
        check(*row);
      else
        ADD_FAILURE() << "Add a row to " << front_.table
                      << " in authorization.hpp. These callers are admitted now:\n    {\"" << what << "\", \""
                      << admitted_letters(what) << "\"},";
    if (front_.uses_all_rows)
      test::expect_no_unused_row(front_.rows, front_.operations);
  }

private:
  char letter_of(const credential& who) const {
    return front_.accepts.contains(who.sent_as) ? who.letter : credential::invalid;
  }

  void check(const access_row& row) {
    const std::string what{row.what};
    for (const auto& who : fixture_.credentials) {
      const auto letter = letter_of(who);
      const auto got = call(what, who);
      EXPECT_EQ(got == admission::admitted, test::row_admits(row, letter))
          << what << " with " << who.name << ": " << last_body_;
      if (letter == credential::invalid && front_.listener != "s3") {
        EXPECT_NE(got, admission::forbidden) << what << " with " << who.name << " must get 401";
      }
    }
    if (what.find("{instance}") != std::string::npos) {
      EXPECT_NE(call(what, {"", 'a', fixture_.foreign}), admission::admitted) << what << " for another instance";
    }
  }

  std::string admitted_letters(const std::string& what) {
    std::string letters;
    for (const auto& who : fixture_.credentials)
      if (letters.find(letter_of(who)) == std::string::npos && call(what, who) == admission::admitted)
        letters += letter_of(who);
    return letters.find(credential::invalid) == std::string::npos ? letters : "*";
  }

  std::string target_of(const std::string& what) const {
    const auto space = what.find(' ');
    if (space == std::string::npos)
      return "/api/v0/" + what + (what == "name/resolve" ? "?arg=nothing" : "");
    auto path = what.substr(space + 1);
    for (auto open = path.find('{'); open != std::string::npos; open = path.find('{')) {
      const auto size = path.find('}', open) + 1 - open;
      const bool is_own = path.compare(open, size, "{instance}") == 0 && what != delete_instance;
      path.replace(open, size, is_own ? fixture_.own : "nothing");
    }
    if (path.ends_with("/watch")) // An admitted watch would not end.
      return path + "?from=nonsense";
    return path.find('?') == std::string::npos ? path : path + "=x";
  }

  admission call(const std::string& what, const credential& who) {
    const auto verb = what.find(' ') == std::string::npos ? "POST" : what.substr(0, what.find(' '));
    const auto target = target_of(what);
    // The pins service refuses FFS tokens, and only a valid request reaches it.
    const bool is_pin_object = target.starts_with("/pinning/pins") || target.starts_with("/api/v1/pin-objects");
    const auto body = what == "POST /api/v1/session"    ? json::object({{"token", fixture_.admin}}).dump()
                      : verb == "GET" || verb == "HEAD" ? ""
                      : is_pin_object                   ? R"({"cid": "bafkqaaa"})"
                                                        : "{}";
    const bool ends_cookie = what == "DELETE /api/v1/session" && who.sent_as == credential::form::cookie;
    const auto fields = fields_for(ends_cookie ? fixture_.new_cookie() : who, verb, target);
    const auto got = fixture_.node->call(verb, target, body, fields, front_.listener);
    last_body_ = std::to_string(got.status) + " " + got.body.substr(0, 300);
    auto says = [&got](const char* text) { return got.body.find(text) != std::string::npos; };
    if (got.status == 401 && !says("invalid address in request body")) // Estuary's status for that mistake
      return admission::unauthenticated;
    if (says("An admin's account can be changed only")) // a rule of that account, not of the operation
      return admission::admitted;
    if (got.status == 403 || (says("There is no such instance") && what != delete_instance))
      return admission::forbidden;
    const bool is_unsigned = front_.listener == "s3" && who.sent_as != credential::form::s3_signature;
    return is_unsigned && got.status == 400 ? admission::unauthenticated : admission::admitted;
  }

  static constexpr const char* delete_instance = "DELETE /api/v1/ffs/instances/{instance}";
  authorization& fixture_;
  const front_end& front_;
  std::string last_body_;
};

TEST_F(authorization, every_operation_of_every_front_end_admits_whom_its_row_names) {
  std::set<std::string> covered{"pieces", "capnp", "socket"}; // by the tests of the piece host and of Cap'n Proto
  for (const auto& front : front_ends_of(node->options)) {
    front_end_walk{*this, front}.run();
    covered.insert(front.listener);
  }
  for (const auto& [listener, url] : node->node->addresses())
    EXPECT_TRUE(covered.contains(listener)) << "No front end covers the listener " << listener;
}

/// The target and the body of a request for the collection `id` that has a value for each required field.
std::pair<std::string, std::string> valid_request(const api::operation& op, const std::string& id) {
  auto target = std::string{op.prefix} + std::string{op.path};
  http::query parameters;
  auto body = json::object();
  for (const auto& f : op.request->fields) {
    const std::string name{f.name};
    const auto& type = f.of->value_type();
    const auto& allowed = api::allowed_values(f, type);
    const std::string text = name == "id" ? id : allowed.empty() ? "1" : std::string{allowed.front()};
    if (op.place_of(f) == api::field_place::path)
      target.replace(target.find("{" + name + "}"), name.size() + 2, text);
    else if (f.is_required && op.place_of(f) == api::field_place::query)
      parameters.add(name, text);
    else if (f.is_required)
      body.members.emplace_back(name, type.is == schema::type::kind::list      ? json::array()
                                      : type.is == schema::type::kind::integer ? json::scalar(std::uint64_t{1})
                                                                               : json::scalar(text));
  }
  return {target + "?" + parameters.text(), op.verb == "GET" ? "" : body.dump()};
}

TEST_F(authorization, every_route_of_a_granted_collection_admits_a_grantee_as_its_row_says) {
  const std::string unknown = "00000000-0000-4000-8000-000000000000";
  std::size_t calls = 0;
  for (const auto& op : api::all_operations())
    for (const auto& who : grantees) {
      if (!op.path.starts_with("/collections/{id}") || who.sent_as != credential::form::bearer)
        continue;
      const std::string verb{op.verb}, what = verb + " /api/v1" + std::string{op.path};
      const auto call = [&](const std::string& id) {
        const auto [target, body] = valid_request(op, id);
        return node->call(verb, target, body, fields_for(who, verb, target));
      };
      const auto got = call(granted);
      SCOPED_TRACE(what + " with " + who.name + ": " + got.body.substr(0, 300));
      const auto& row = *test::find_row(test::http_rows, what);
      if (who.letter == credential::invalid) {
        EXPECT_GE(got.status, 400);
        EXPECT_EQ(got.json["detail"].text, call(unknown).json["detail"].text);
      } else {
        const bool is_owners = row.who == "uo";
        EXPECT_EQ(got.status == 403, is_owners || !test::row_admits(row, who.letter));
        EXPECT_EQ(got.body.find("no such collection"), std::string::npos);
      }
      ++calls;
    }
  EXPECT_GT(calls, 100U);
}

TEST_F(authorization, every_s3_action_admits_the_key_of_a_grantee_as_its_row_says) {
  for (const auto& row : test::s3_rows)
    for (const auto& who : grantees) {
      if (who.sent_as != credential::form::s3_signature)
        continue;
      const auto verb = std::string{row.what.substr(0, row.what.find(' '))};
      auto target = std::string{row.what.substr(verb.size() + 1)};
      for (const auto& [name, value] : {std::pair<std::string, std::string>{"{bucket}", "team"}, {"{key}", "file"}})
        if (const auto at = target.find(name); at != std::string::npos)
          target.replace(at, name.size(), value);
      target += target.find('?') == std::string::npos ? "" : "=x";
      const auto got = node->call(verb, target, "", fields_for(who, verb, target), "s3");
      SCOPED_TRACE(std::string{row.what} + " with " + who.name + ": " + got.body.substr(0, 300));
      EXPECT_EQ(got.status != 403, test::row_admits(row, who.letter));
      EXPECT_EQ(got.body.find("NoSuchBucket<"), std::string::npos);
    }
}

/// The proxy is on the same machine, so every request comes from loopback. The IPFS proxy has a daemon behind it.
struct authorization_behind_a_proxy : authorization {
  ~authorization_behind_a_proxy() noexcept override = default;
  std::string address() const override { return "127.0.0.1:0"; }
  std::string ipfs_daemon() override { return daemon.url("kuboApi"); }
  http::headers boss() const { return {{"Authorization", "Bearer " + admin}, {"Host", "weir.example"}}; }

  test::temp_dir daemon_folder;
  test::running_node daemon{daemon_folder.path(),
                            std::function<void(node_options&)>{[](node_options& o) { o.kubo_api = "127.0.0.1:0"; }}};
};

TEST_F(authorization_behind_a_proxy, every_operation_admits_whom_its_row_names) {
  for (const auto& front : front_ends_of(node->options))
    front_end_walk{*this, front}.run();
}

TEST_F(authorization_behind_a_proxy, the_name_of_the_proxy_is_welcome_with_a_token) {
  EXPECT_EQ(node->call("GET", "/api/v1/node", "", boss()).status, 200);
  auto page = boss();
  page.add("Origin", "https://weir.example");
  auto opened = node->call("POST", "/api/v1/session", "{\"token\":\"" + admin + "\"}", page);
  EXPECT_EQ(opened.status, 200) << opened.body;
  EXPECT_NE(opened.fields.get("set-cookie").value_or("").find("; Secure"), std::string::npos);
}

TEST(first_start, behind_a_proxy_the_operator_gets_a_token) {
  test::temp_dir folder;
  node_options o;
  o.data = folder.path();
  o.api = o.gateway = o.pieces = "127.0.0.1:0";
  o.log_level = "off";
  o.tls_in_front = true;
  auto node = runtime::start(o);
  ASSERT_TRUE(node) << to_string(node.error());
  auto file = (*node)->admin_token_file();
  ASSERT_FALSE(file.empty());
  EXPECT_TRUE(read_small_file(file, 100)->starts_with("weir_"));
}

TEST_F(authorization, every_route_of_the_piece_host_has_a_row) {
  api::services none;
  std::set<std::string> there;
  auto routes = api::pieces_routes(none, {});
  for (const auto& [verb, pattern] : routes.routes()) {
    there.insert(verb + " " + pattern);
    EXPECT_NE(test::find_row(test::piece_rows, verb + " " + pattern), nullptr)
        << "Add a row to piece_rows: " << pattern;
  }
  EXPECT_EQ(there.size(), std::size(test::piece_rows));
  for (const auto& each : credentials)
    EXPECT_NE(node->call("GET", "/piece/nothing", "", {{"Authorization", "Bearer " + each.text}}, "pieces").status,
              200);
}

TEST(other_listeners, serve_the_routes_that_the_operation_table_describes) {
  api::services none;
  for (const auto& [listener, router] :
       {std::pair{"gateway", api::gateway_routes(none, {})}, std::pair{"pieces", api::pieces_routes(none, {})}}) {
    std::set<std::pair<std::string, std::string>> described{{"GET", "/health"}};
    for (const auto& op : api::all_operations())
      if (op.listener == listener)
        described.emplace(op.verb, op.path);
    EXPECT_EQ(described, std::set(router.routes().begin(), router.routes().end())) << listener;
  }
}

} // namespace
} // namespace weir
