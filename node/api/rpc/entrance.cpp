// The bootstrap capability, and the capabilities of a session.
#include "node/api/rpc/capabilities.hpp"
#include "node/api/rpc/generated_api.hpp"
#include "node/api/rpc/generated_schema.hpp"
#include "node/support/version.hpp"

#include <bit>

namespace weir::rpc {

namespace {

/// The capability that `make` creates, or one that refuses every call if the caller lacks the access.
template <class Interface, class Make>
typename Interface::Client grant(const session& s, weir::access needed, Make make) {
  const auto allowed = weir::authorize(s.who(), needed);
  return allowed ? typename Interface::Client{make()} : typename Interface::Client{to_exception(allowed.error())};
}

/// The same for an interface whose methods are all bound to operations.
template <class Interface>
typename Interface::Client grant(const session_ptr& s, weir::access needed, const instance_id& of = {}) {
  return grant<Interface>(*s, needed, [&] { return kj::heap<guarded<Interface>>(s, of); });
}

status fill_instance(wire::Instance::Builder to, const session_ptr& s, const instance_id& of) {
  to.setId(of.value.c_str());
  if (of.value.empty()) {
    const auto refusal = to_exception(fail(errc::not_found, "This token is not of an FFS instance."));
    to.setReading(kj::cp(refusal));
    to.setStoring(kj::cp(refusal));
    to.setWallets(kj::cp(refusal));
    to.setAdmin(kj::cp(refusal));
    return {};
  }
  WEIR_CHECK(s->books()->room_for(4));
  to.setReading(grant<wire::InstanceReading>(*s, allow::tenant_reader, [&] { return make_instance_reading(s, of); }));
  to.setStoring(grant<wire::InstanceStoring>(s, allow::tenant_writer, of));
  to.setWallets(grant<wire::InstanceWallets>(s, allow::tenant_wallet, of));
  to.setAdmin(grant<wire::InstanceAdmin>(s, allow::tenant_admin, of));
  return {};
}

class manager final : public guarded<wire::Manager> {
public:
  using guarded::guarded;

protected:
  kj::Promise<void> open(OpenContext c) override {
    const auto id =
        weir::authorize_instance(session_->who(), text(c.getParams().getId()), *session_->world().commits.records);
    return answered(id ? fill_instance(c.getResults().initInstance(), session_, *id) : id.error());
  }
};

class entrance final : public wire::Weir::Server {
public:
  explicit entrance(books_ptr books) : books_{std::move(books)} {}

  DispatchCallResult dispatchCall(std::uint64_t interface_id, std::uint16_t method, any_call call) override {
    if (interface_id == bootstrap_schema().getProto().getId() && method == 0)
      return {open_api(books_, call), false};
    return wire::Weir::Server::dispatchCall(interface_id, method, call);
  }

protected:
  kj::Promise<void> ping(PingContext) override { return kj::READY_NOW; }
  kj::Promise<void> about(AboutContext c) override;
  kj::Promise<void> authenticate(AuthenticateContext c) override;

private:
  books_ptr books_;
};

kj::Promise<void> entrance::about(AboutContext c) {
  const auto& node = *books_->node.node;
  auto to = c.getResults().initAbout();
  to.setVersion(std::string{version()}.c_str());
  to.setNetwork(books_->node.network().c_str());
  to.setProtocol(wire::PROTOCOL);
  to.setEpoch((node.actors.clock ? node.actors.clock->now() : no_epoch).value);
  to.setRevision(node.commits.records->head().value);
  to.setOldestRevision(node.commits.records->oldest().value);
  return kj::READY_NOW;
}

kj::Promise<void> entrance::authenticate(AuthenticateContext c) {
  return with_session(books_, text(c.getParams().getToken()),
                      [c](const session_ptr& s) mutable { return fill_session(c.getResults().initSession(), s); });
}

} // namespace

status fill_session(wire::Session::Builder to, const session_ptr& s) {
  const auto& who = s->who();
  // A user's token has no wallet and nothing to administer.
  const auto bits =
      who.admin || !who.instance.value.empty() ? who.scopes : who.scopes & (ffs::scope::read | ffs::scope::store);
  const auto given = std::popcount(bits & (ffs::scope::read | ffs::scope::store)) + (who.admin ? 4 : 0);
  WEIR_CHECK(s->books()->room_for(static_cast<std::size_t>(given)));
  to.setOwner(who.owner.value.c_str());
  auto scopes = to.initScopes(static_cast<unsigned>(std::popcount(bits & ffs::scope::all)));
  for (unsigned bit = 0, at = 0; at < scopes.size(); ++bit)
    if ((bits >> bit & 1) != 0)
      scopes.set(at++, static_cast<wire::Scope>(bit));
  to.setReading(grant<wire::Reading>(*s, allow::reader, [&] { return make_reading(s); }));
  to.setStoring(grant<wire::Storing>(*s, allow::writer, [&] { return make_storing(s); }));
  to.setManager(grant<wire::Manager>(*s, allow::admin, [&] { return kj::heap<manager>(s); }));
  auto of_node = to.initOperator();
  of_node.setWallets(grant<wire::NodeWallets>(s, allow::admin));
  of_node.setStore(grant<wire::NodeStore>(s, allow::admin));
  of_node.setDevnet(grant<wire::Devnet>(*s, allow::admin, [&] { return make_devnet(s); }));
  return fill_instance(to.initInstance(), s, who.instance);
}

wire::Weir::Client make_entrance(books_ptr books) {
  return kj::heap<entrance>(std::move(books));
}

kj::Promise<void> call_operation(const session& s, const instance_id& instance, const bound_method& method,
                                 any_call call) {
  return promise_of(s.node(), [&] { return method.run(s.context_for(instance), call.getParams()); })
      .then([&method, call](const schema::boxed& response) { method.write_results(call, response); });
}

} // namespace weir::rpc
