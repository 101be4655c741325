// Every method of the Cap'n Proto API with every kind of token, against the table of authorization.hpp.
#include "tests/rpc/authorization_fixture.hpp"

#include <capnp/dynamic.h>

#include <map>

namespace weir {
namespace {

using test::credential;
using test::remote_client;

/// Interfaces that the server gives, from the schema itself: whatever is in an answer, from Weir on.
class given_interfaces {
public:
  given_interfaces() { take(capnp::Schema::from<wire::Weir>()); }
  std::map<std::string, capnp::InterfaceSchema> found;

private:
  void take(capnp::InterfaceSchema i) {
    if (found.emplace(i.getShortDisplayName().cStr(), i).second)
      for (auto m : i.getMethods())
        look(m.getResultType());
  }
  void look(capnp::StructSchema s) {
    if (seen_.insert(s.getProto().getId()).second)
      for (auto f : s.getFields())
        look(f.getType());
  }
  void look(capnp::Type t) {
    if (t.isList())
      return look(t.asList().getElementType());
    if (t.isInterface())
      take(t.asInterface());
    if (t.isStruct())
      look(t.asStruct());
  }
  std::set<std::uint64_t> seen_;
};

/// What a session holds, by the name of the interface.
using capabilities = std::map<std::string, capnp::DynamicCapability::Client>;

struct remote_authorization : test::authorization {
  ~remote_authorization() noexcept override {}
  std::string code_of(kj::Promise<void> p) {
    auto e = kj::runCatchingExceptions([&] { p.wait(io.waitScope); });
    KJ_IF_MAYBE (problem, e) {
      std::string code = problem->getDescription().cStr();
      constexpr std::string_view prefix{"remote exception: "};
      if (code.starts_with(prefix))
        code.erase(0, prefix.size());
      if (code.find("not of an FFS instance") != code.npos)
        return "forbidden";
      return code.substr(0, code.find(':'));
    }
    return {};
  }
  /// With nothing in its parameters: what is let in is refused for them, or does nothing much.
  std::string call(capnp::DynamicCapability::Client who, capnp::InterfaceSchema::Method m) {
    return code_of(who.newRequest(m).send().ignoreResult());
  }

  capabilities of(logged_in& l) {
    auto s = l.session();
    capabilities out;
    auto add = [&](const char* name, auto client) { out.emplace(name, kj::mv(client)); };
    add("Weir", l.client.weir);
    add("Reading", s.getReading());
    add("Storing", s.getStoring());
    add("Manager", s.getManager());
    add("NodeWallets", s.getOperator().getWallets());
    add("NodeStore", s.getOperator().getStore());
    add("Devnet", s.getOperator().getDevnet());
    auto instance = s.getInstance();
    add("InstanceReading", instance.getReading());
    add("InstanceStoring", instance.getStoring());
    add("InstanceWallets", instance.getWallets());
    add("InstanceAdmin", instance.getAdmin());
    auto wish = s.getStoring().uploadRequest();
    wish.initWish().setName("x");
    auto upload = wish.send().getUpload();
    auto file = upload.fileRequest();
    file.setPath("x");
    add("Upload", upload);
    add("FileSink", file.send().getSink());
    auto watch = s.getReading().watchRequest();
    watch.setWatcher(kj::heap<test::recorder>());
    add("Subscription", watch.send().getSubscription());
    return out;
  }
  /// The operator's way to an instance.
  void open(logged_in& l, capabilities& into) {
    auto call = l.session().getManager().openRequest();
    call.setId(own.c_str());
    opened = kj::heap(call.send().wait(io.waitScope));
    auto i = opened->getInstance();
    into.insert_or_assign("InstanceReading", i.getReading());
    into.insert_or_assign("InstanceStoring", i.getStoring());
    into.insert_or_assign("InstanceWallets", i.getWallets());
    into.insert_or_assign("InstanceAdmin", i.getAdmin());
  }
  kj::Own<capnp::Response<wire::Manager::OpenResults>> opened;
  given_interfaces schema;

  template <class Visit>
  void each_method(Visit visit) {
    for (auto& [name, interface] : schema.found)
      for (auto m : interface.getMethods()) {
        auto what = name + "." + m.getProto().getName().cStr();
        SCOPED_TRACE(what);
        if (const auto* row = test::find_row(test::method_rows, what))
          visit(name, m, row->who);
        else
          ADD_FAILURE() << "Add a row to method_rows in authorization.hpp: " << what;
      }
  }
  static bool is_refusal(const std::string& code) { return code == "forbidden" || code == "unauthenticated"; }
};

TEST_F(remote_authorization, every_method_has_a_row_and_every_row_a_method) {
  std::set<std::string> there;
  for (auto& [name, interface] : schema.found)
    for (auto m : interface.getMethods())
      there.insert(name + "." + m.getProto().getName().cStr());
  each_method([](auto&, auto&, auto) {});
  test::expect_no_unused_row(test::method_rows, there);
  EXPECT_GT(there.size(), 50u);
}

TEST_F(remote_authorization, every_method_lets_in_whom_its_row_names) {
  for (const auto& each : credentials) {
    if (each.letter == credential::invalid || each.sent_as != credential::form::bearer)
      continue;
    auto l = login(each.text);
    auto held = of(*l);
    if (each.letter == 'o')
      open(*l, held);
    each_method([&](const std::string& name, auto m, std::string_view row) {
      auto& c = held.at(name);
      if (name == "Subscription"
          || (name == "Weir" && std::string_view{m.getProto().getName().cStr()} == "authenticate"))
        return; // the one is what it is got for, the other says itself
      auto code = call(c, m);
      EXPECT_EQ(!is_refusal(code), test::row_admits({{}, row}, each.letter)) << each.name << ": " << code;
    });
  }
}

TEST_F(remote_authorization, nobody_gets_a_session_without_a_token_that_holds) {
  for (const auto& each : credentials) {
    if (each.letter != credential::invalid && each.sent_as != credential::form::s3_signature)
      continue;
    remote_client c{io, node->node->addresses().at("capnp")};
    auto call = c.weir.authenticateRequest();
    call.setToken(each.text.c_str());
    EXPECT_EQ(code_of(call.send().ignoreResult()), "unauthenticated") << each.name;
  }
}

TEST_F(remote_authorization, what_was_got_with_a_token_ends_with_it) {
  auto boss = login(token_of_all);
  auto refused_everywhere = [&](logged_in& l, capabilities& held) {
    each_method([&](const std::string& name, auto m, std::string_view row) {
      if (row != "*" && row != "o") {
        auto code = call(held.at(name), m);
        EXPECT_EQ(code, "unauthenticated");
      }
    });
    (void)l;
  };
  auto text = instance_token_of(*boss, "soon-gone", 0);
  auto revoked_later = login(text);
  auto held = of(*revoked_later);
  EXPECT_EQ(call(held.at("FileSink"), schema.found.at("FileSink").getMethodByName("write")), "");
  auto revoke = boss->session().getInstance().getAdmin().revokeTokenRequest();
  revoke.setName("soon-gone");
  revoke.send().wait(io.waitScope);
  refused_everywhere(*revoked_later, held);

  test::paused_clock clock;
  auto late = login(instance_token_of(*boss, "soon-late", clock.next_ms()));
  auto held_late = of(*late);
  EXPECT_EQ(call(held_late.at("FileSink"), schema.found.at("FileSink").getMethodByName("write")), "");
  auto w = kj::heap<test::recorder>();
  auto& seen = *w;
  auto watch = late->session().getReading().watchRequest();
  watch.setWatcher(kj::mv(w));
  auto subscription = watch.send().wait(io.waitScope);
  clock.resume();
  seen.until(io, [&] { return !seen.end.empty(); });
  refused_everywhere(*late, held_late);
}

} // namespace
} // namespace weir
