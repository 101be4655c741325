// The bootstrap capability, and sessions.
#include "node/api/rpc/capabilities.hpp"
#include "node/support/version.hpp"

#include <bit>

namespace weir::rpc {

namespace {

result<caller> identify(const services& node, const std::string& token) {
  WEIR_TRY(auto who, weir::caller_of(token, *node.newest(), node.clock()));
  node.uses->note(who.token_hash, node.clock());
  return who;
}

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
  auto token = text(c.getParams().getToken());
  const auto who =
      token.empty() && books_->operator_without_token ? weir::local_operator : identify(*books_->node.node, token);
  if (!who)
    return to_exception(who.error());
  books_->authenticated = true;
  // A user's token has no wallet and nothing to administer.
  const auto bits =
      who->admin || !who->instance.value.empty() ? who->scopes : who->scopes & (ffs::scope::read | ffs::scope::store);
  const auto given = std::popcount(bits & (ffs::scope::read | ffs::scope::store)) + (who->admin ? 4 : 0);
  if (auto room = books_->room_for(static_cast<std::size_t>(given)); !room)
    return to_exception(room.error());
  auto s = std::make_shared<session>(books_, std::move(token), *who);
  auto to = c.getResults().initSession();
  to.setOwner(who->owner.value.c_str());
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
  return answered(fill_instance(to.initInstance(), s, who->instance));
}

} // namespace

/// Its last use is noted by whoever identifies it: hence once a second at least.
status known_tokens::check(const services& node, const std::string& token) {
  constexpr std::size_t most = 1024;
  constexpr std::int64_t longest = 1000;  // ms
  auto at = node.commits.records->head(); // before the token is looked at
  auto now = node.clock();
  if (auto known = newest_.find(token); known != newest_.end()) {
    auto& k = known->second;
    bool expired = k.expires.value != 0 && k.expires < now;
    if (k.at == at && !expired && now.value - k.looked.value < longest && now >= k.looked)
      return {};
  }
  auto found = identify(node, token);
  if (!found) {
    newest_.erase(token);
    return found.error();
  }
  if (newest_.size() >= most)
    newest_.clear();
  newest_.insert_or_assign(token, entry{at, now, found->expires});
  return {};
}

status session::valid() {
  return token_.empty() ? status{} : node().tokens.check(world(), token_);
}

/// A delay begins at the last turn of the loop, so that it may be over before the token is.
kj::Promise<void> session::expiry() const {
  auto left = who_.expires.value - world().clock().value;
  if (left < 0)
    return kj::READY_NOW;
  return node().timer->afterDelay((left + 1) * kj::MILLISECONDS).then([this] { return expiry(); });
}

wire::Weir::Client make_entrance(books_ptr books) {
  return kj::heap<entrance>(std::move(books));
}

kj::Promise<void> session::run(const std::function<status(const api::completion&)>& start,
                               std::function<void(const void*)> write) const {
  auto begin = [&](const std::shared_ptr<answer_slot<nothing>>& slot) {
    const auto started =
        start(api::completion{[slot, write = std::move(write)](const error* failure, const void* value) {
          if (failure != nullptr || !slot->waiting())
            return slot->set(failure != nullptr ? *failure : fail(errc::cancelled));
          const auto thrown = kj::runCatchingExceptions([&] { write(value); });
          slot->set(thrown == nullptr ? result<nothing>{nothing{}}
                                      : fail(errc::internal, "The response cannot be encoded."));
        }});
    if (!started)
      slot->set(started.error());
  };
  return answer_of<nothing>(node(), begin).ignoreResult();
}

kj::Promise<void> call_operation(const session& s, const instance_id& instance, const bound_method& method,
                                 capnp::CallContext<capnp::AnyPointer, capnp::AnyPointer> call) {
  return s.run([&](const api::completion& done) { return method.run(s.context_for(instance), call.getParams(), done); },
               [&method, call](const void* response) { method.write_results(call, response); });
}

} // namespace weir::rpc
