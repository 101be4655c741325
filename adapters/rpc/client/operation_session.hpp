#pragma once
// The connection behind the generated calls of operations.hpp. They block, and use the schema's own classes:
//
//   auto node = client::operations::open({.address = "unix:/var/lib/weir/rpc.sock"});
//   auto made = node->collections_create([](auto& call) { call.initRequest().setName("photos"); });
//   std::cout << made->getId().cStr();
//
// It belongs to the thread that opened it, and does not reconnect. A response must not outlive it.
#include "adapters/rpc/client/session_impl.hpp"
#include "messages/rpc/operations.capnp.h"

namespace weir::client {

/// For a call that leaves all its parameters at their defaults.
struct no_parameters {
  template <class Request>
  void operator()(Request&) const {}
};

class operation_session {
public:
  /// Its `session` has the capabilities of weir.capnp.
  wire::ops::Api::Reader api() const { return opened_->getApi(); }

  /// Sends any request of these capabilities after `fill` has set its parameters, and waits for the response.
  template <class Params, class Results, class Fill = no_parameters>
  result<capnp::Response<Results>> call(capnp::Request<Params, Results> request, Fill fill = {}) {
    return connection_->guarded<capnp::Response<Results>>([&] {
      fill(request);
      return connection_->wait(kj::mv(request));
    });
  }

protected:
  template <class Derived>
  static result<Derived> open_as(endpoint where) {
    Derived made;
    operation_session& base = made;
    KJ_IF_MAYBE (e, kj::runCatchingExceptions(
                        [&] { base.connection_ = std::make_unique<session::impl>(std::move(where)); }))
      return rpc::from_exception(*e);
    WEIR_CHECK(base.connection_->open());
    auto request = base.connection_->link->weir().castAs<wire::ops::Bootstrap>().openRequest();
    request.setToken(base.connection_->where.token.c_str());
    WEIR_TRY(auto opened, base.call(kj::mv(request)));
    base.opened_ = std::make_unique<open_response>(kj::mv(opened));
    return made;
  }

private:
  using open_response = capnp::Response<wire::ops::Bootstrap::OpenResults>;

  std::unique_ptr<session::impl> connection_;
  std::unique_ptr<open_response> opened_;
};

} // namespace weir::client
