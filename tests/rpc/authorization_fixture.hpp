#pragma once
// A node with every listener, on which each request needs a credential, and one credential of every kind.
#include "adapters/json/build.hpp"
#include "tests/rpc/authorization.hpp"
#include "tests/rpc/paused_clock.hpp"
#include "tests/rpc/rpc_fixture.hpp"

#include <set>
#include <span>

namespace weir::test {

struct credential {
  enum class form : std::uint8_t { bearer, cookie, basic, s3_signature };
  std::string name;
  char letter = invalid; ///< of authorization.hpp
  std::string text{};    ///< a token, or the secret of an S3 key; empty for no credential
  form sent_as = form::bearer;
  std::string id{}; ///< the name of the cookie, or the access key

  static constexpr char invalid = '-';
};

/// Whether the row of the operation admits the credential with this letter.
inline bool row_admits(const access_row& row, char letter) {
  auto has = [&row](char wanted) { return row.who.find(wanted) != std::string_view::npos; };
  if (letter == 'n' || letter == 'z')
    return has(letter) || row_admits(row, letter == 'n' ? 'k' : 'y');
  return row.who == "*" || has(letter) || (letter == 'k' && has('u') && (has('r') || row.what.starts_with("GET ")));
}

/// Null if the operation has no row.
inline const access_row* find_row(std::span<const access_row> rows, std::string_view what) {
  const auto found = std::ranges::find(rows, what, &access_row::what);
  return found == rows.end() ? nullptr : &*found;
}

inline void expect_no_unused_row(std::span<const access_row> rows, const std::set<std::string>& operations) {
  for (const auto& row : rows)
    EXPECT_TRUE(operations.contains(std::string{row.what})) << row.what << " has a row, but is no operation";
}

struct authorization : testing::Test {
  ~authorization() noexcept override = default;
  virtual std::string address() const { return "0.0.0.0:0"; }
  virtual std::string ipfs_daemon() { return {}; }

  temp_dir folder;
  std::unique_ptr<running_node> node = std::make_unique<running_node>(folder.path());
  kj::AsyncIoContext io = kj::setupAsyncIo();
  std::string own, token_of_all; ///< the FFS instance that requests name, and its token with every scope
  std::string admin, foreign;    ///< the operator's token, and that of another instance
  std::vector<credential> credentials;
  std::string granted;              ///< the id of the collection "team"
  std::vector<credential> grantees; ///< with the letters that they have there

  void SetUp() override {
    add_tenants();
    add_users();
    add_s3_keys();
    add_grantees();
    add_invalid_tokens();
    node->node.reset();
    auto& o = node->options;
    o.api = o.gateway = o.kubo_api = o.s3 = o.preparation_api = o.replication_api = address();
    o.cluster.cluster_api = o.cluster.ipfs_proxy = address();
    o.cluster.ipfs_api = ipfs_daemon();
    o.tls_in_front = true;
    auto again = runtime::start(o);
    ASSERT_TRUE(again) << to_string(again.error());
    node->node = std::move(*again);
    credentials.push_back({"an expired token", credential::invalid, expired_token()});
  }

  /// Sends a request that must succeed.
  json::value must(const std::string& verb, const std::string& path, const std::string& body = "{}",
                   const std::string& token = {}) {
    const auto fields = token.empty() ? http::headers{} : http::headers{{"Authorization", "Bearer " + token}};
    const auto got = node->call(verb, "/api/v1" + path, body, fields);
    EXPECT_EQ(got.status / 100, 2) << path << ": " << got.body;
    return got.json;
  }
  std::string token_from(const std::string& path, const std::string& body = "{}") {
    return must("POST", path, body)["token"].text;
  }

  void add_tenants() {
    const auto made = must("POST", "/ffs/instances", R"({"name":"mine"})");
    own = made["id"].text;
    token_of_all = made["token"].text;
    for (const char* scope : {"read", "store", "wallet", "admin"}) {
      const auto body = json::object({{"name", scope}, {"scopes", scope}}).dump();
      credentials.push_back({std::string{"an FFS token with the scope "} + scope, scope[0],
                             token_from("/ffs/instances/" + own + "/tokens", body)});
    }
    foreign = token_from("/ffs/instances", R"({"name":"theirs"})");
  }

  static constexpr const char* alice = R"({"name":"alice","password":"correct horse"})";

  credential new_cookie() {
    const auto signed_in = node->post("/session", json::object({{"token", token_from("/login", alice)}}).dump());
    const std::string cookie{signed_in.fields.get("set-cookie").value_or("")};
    const auto pair = cookie.substr(0, cookie.find(';'));
    return {"a session cookie", 'u', pair.substr(pair.find('=') + 1), credential::form::cookie,
            pair.substr(0, pair.find('='))};
  }

  void add_users() {
    const auto key = token_from("/users", alice), session = token_from("/login", alice);
    admin = token_from("/tokens", R"({"name":"boss","admin":true})");
    credentials.insert(
        credentials.end(),
        {{"a plain token", 'u', token_from("/tokens", R"({"name":"user"})")},
         {"a user key", 'u', key},
         {"a session", 'u', session},
         new_cookie(),
         {"a user key as a password", 'u', key, credential::form::basic},
         {"a read key", 'k', token_from("/users/alice/keys", R"({"level":"read"})")},
         {"an upload key", 'p', token_from("/users/alice/keys", R"({"level":"upload"})")},
         {"an append-only key", 'n', token_from("/users/alice/keys", R"({"level":"append"})")},
         {"an append-only token", 'n', token_from("/tokens", R"({"name":"log","owner":"local","appendOnly":true})")},
         {"an admin token", 'o', admin},
         {"an admin's key", 'o', token_from("/users", R"({"name":"chief","admin":true})")},
         {"an admin's key of the level user", 'u', token_from("/users/chief/keys")}});
  }

  void add_s3_keys() {
    auto add = [this](const char* name, char letter, const std::string& body, const std::string& creator = {}) {
      const auto key = must("POST", "/s3/keys", body, creator);
      credentials.push_back(
          {name, letter, key["secretKey"].text, credential::form::s3_signature, key["accessKey"].text});
    };
    add("an S3 key", 'x', R"({"owner":"alice"})");
    add("a read-only S3 key", 'y', R"({"owner":"alice","readOnly":true})");
    // Its owner has no bucket without versions, which would refuse the key for another reason.
    add("an append-only S3 key", 'z', R"({"owner":"carol","appendOnly":true})");
    add("a revoked S3 key", credential::invalid, "{}");
    must("DELETE", "/s3/keys/" + credentials.back().id);
    const auto revoked = token_from("/tokens", R"({"name":"gone","admin":true})");
    add("an S3 key of a revoked token", credential::invalid, "{}", revoked);
    must("DELETE", "/tokens/gone");
    const auto disabled = token_from("/users", R"({"name":"bob"})");
    add("an S3 key of a disabled user", credential::invalid, "{}", disabled);
    must("PATCH", "/users/bob", R"({"disabled":true})");
    credentials.push_back({"a revoked token", credential::invalid, revoked});
    credentials.push_back({"a key of a disabled user", credential::invalid, disabled});
  }

  void add_grantees() {
    const auto owner = token_from("/users", R"({"name":"olga"})");
    granted = must("POST", "/collections", R"({"name":"team","versions":true})", owner)["id"].text;
    auto add = [&](const std::string& name, const char* access, char letter, char s3_letter) {
      const auto token = token_from("/users", json::object({{"name", name}}).dump());
      must("PUT", "/collections/team/grants/" + name, json::object({{"access", access}}).dump(), owner);
      const auto key = must("POST", "/s3/keys", json::object({{"bucket", granted}}).dump(), token);
      credentials.push_back({"the grantee " + name, 'u', token});
      grantees.push_back({"the grantee " + name, letter, token});
      grantees.push_back({"the S3 key of " + name, s3_letter, key["secretKey"].text, credential::form::s3_signature,
                          key["accessKey"].text});
    };
    add("reader", "read", 'k', 'y');
    add("writer", "write", 'n', 'z');
    add("former", "write", credential::invalid, credential::invalid);
    must("DELETE", "/collections/team/grants/former", "", owner);
  }

  void add_invalid_tokens() {
    must("POST", "/collections", R"({"name":"shared"})");
    must("PUT", "/collections/shared/data?path=file", "bytes");
    const auto link = must("POST", "/collections/shared/shares", R"({"path":"file"})")["url"].text;
    credentials.insert(credentials.end(),
                       {{"no credential"},
                        {"an unknown token", credential::invalid, "weir_wrong"},
                        {"a share link", credential::invalid, link.substr(link.rfind('/') + 1)},
                        {"an invitation code", credential::invalid, must("POST", "/invitations")["code"].text}});
  }

  struct logged_in {
    logged_in(kj::AsyncIoContext& io, const std::string& address, const std::string& token)
        : client{io, address}, answer{ask(token).wait(io.waitScope)} {}
    auto ask(const std::string& token) -> capnp::RemotePromise<wire::Weir::AuthenticateResults> {
      auto call = client.weir.authenticateRequest();
      call.setToken(token.c_str());
      return call.send();
    }
    wire::Session::Reader session() const { return answer.getSession(); }
    remote_client client;
    capnp::Response<wire::Weir::AuthenticateResults> answer;
  };
  std::unique_ptr<logged_in> login(const std::string& token) {
    return std::make_unique<logged_in>(io, node->node->addresses().at("capnp"), token);
  }
  /// With every scope; `expires` 0: never.
  std::string instance_token_of(logged_in& boss, const char* name, std::int64_t expires) {
    auto call = boss.session().getInstance().getAdmin().createTokenRequest();
    call.setName(name);
    call.setExpires(expires);
    return call.send().wait(io.waitScope).getText().cStr();
  }
  /// One whose time is over: its own watch says when.
  std::string expired_token() {
    auto all = login(token_of_all);
    paused_clock clock;
    auto text = instance_token_of(*all, "late", clock.next_ms());
    auto w = kj::heap<test::recorder>();
    auto& seen = *w;
    auto late = login(text);
    auto watch = late->session().getReading().watchRequest();
    watch.setWatcher(kj::mv(w));
    auto subscription = watch.send().wait(io.waitScope);
    clock.resume();
    seen.until(io, [&] { return !seen.end.empty(); });
    return text;
  }
};

} // namespace weir::test
