#include "node/api/rpc/generated_api.hpp"

#include "node/api/rpc/capabilities.hpp"
#include "node/api/rpc/generated_schema.hpp"
#include "node/api/rpc/method_names.hpp"
#include "node/api/rpc/operation_call.hpp"

namespace weir::rpc {

namespace {

class generated_capability final : public capnp::Capability::Server {
public:
  generated_capability(session_ptr s, const generated_interface& of)
      : session_{std::move(s)}, interface_{of}, counted_{counter(session_->books(), &connection_books::capabilities)} {}

  DispatchCallResult dispatchCall(std::uint64_t interface_id, std::uint16_t method, any_call call) override {
    if (const auto valid = session_->valid(); !valid)
      return {to_exception(valid.error()), false};
    const auto served = interface_.member.getType().asInterface();
    const auto& operations = interface_.operations;
    if (interface_id != served.getProto().getId() || method >= operations.size() || operations[method] == nullptr)
      return internalUnimplemented(served.getShortDisplayName().cStr(), interface_id, method);
    return cancellable(call, {call_generated(session_, *operations[method], served.getMethods()[method], call), false});
  }

private:
  session_ptr session_;
  const generated_interface& interface_;
  counted counted_;
};

/// One that refuses every call if the caller may call none of the methods.
capnp::Capability::Client grant_generated(const session_ptr& s, const generated_interface& of) {
  status allowed;
  for (const auto* op : of.operations) {
    if (op != nullptr)
      allowed = authorize(s->who(), op->allowed);
    if (op != nullptr && allowed)
      break;
  }
  if (!allowed)
    return to_exception(allowed.error());
  return kj::heap<generated_capability>(s, of);
}

capnp::InterfaceSchema::Method open_method() {
  return bootstrap_schema().getMethods()[0];
}

} // namespace

const std::vector<generated_interface>& generated_interfaces() {
  static const auto all = [] {
    std::map<std::pair<std::string, std::string>, const api::operation*> by_name;
    for (const auto* op : generated_operations())
      by_name[{method_name::of(*op).capability, method_name::of(*op).method}] = op;
    std::vector<generated_interface> found;
    for (const auto member : open_method().getResultType().getFields()[0].getType().asStruct().getFields()) {
      if (!member.getType().isInterface())
        continue;
      found.push_back({member, {}});
      for (const auto method : member.getType().asInterface().getMethods())
        found.back().operations.push_back(
            by_name[{text(member.getProto().getName()), text(method.getProto().getName())}]);
    }
    return found;
  }();
  return all;
}

kj::Promise<void> open_api(const books_ptr& books, any_call call) {
  const auto params = call.getParams().getAs<capnp::DynamicStruct>(open_method().getParamType());
  return with_session(
      books, text(params.get("token").as<capnp::Text>()), [call](const session_ptr& s) mutable -> status {
        auto results = call.getResults().initAs<capnp::DynamicStruct>(open_method().getResultType());
        auto to = results.init("api").as<capnp::DynamicStruct>();
        WEIR_CHECK(fill_session(to.init("session").as<wire::Session>(), s));
        WEIR_CHECK(s->books()->room_for(generated_interfaces().size()));
        for (const auto& each : generated_interfaces())
          to.set(each.member,
                 grant_generated(s, each).castAs<capnp::DynamicCapability>(each.member.getType().asInterface()));
        return {};
      });
}

} // namespace weir::rpc
