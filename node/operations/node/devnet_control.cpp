#include "node/operations/node/devnet_control.hpp"

#include "node/api/core/problem.hpp"

namespace weir {

namespace {

constexpr loop::milliseconds control_time{15 * 60 * 1000}; // an advance of weeks answers when it is done

} // namespace

void devnet_control::send(std::string verb, const std::string& path, const std::string& body,
                          std::function<void(result<http::client_response>)> done) const {
  http::client_request r;
  r.verb = std::move(verb);
  r.url = url_ + "/devnet" + path;
  r.stall_timeout = control_time;
  if (!body.empty()) {
    r.fields.add("Content-Type", "application/json");
    r.body = http::owned_bytes{body};
  }
  client_.fetch(std::move(r), std::move(done));
}

devnet_control_actor::behavior_type devnet_words(devnet_control_actor::pointer self,
                                                 std::shared_ptr<const devnet_control> control) {
  return {[self, control](const std::string& verb, const std::string& path, const std::string& body) {
    auto promise = self->make_response_promise<std::string>();
    control->send(verb, path, body, [promise](result<http::client_response> got) mutable {
      if (!got)
        promise.deliver(to_caf(got.error()));
      else if (got->status < 200 || got->status > 299)
        promise.deliver(to_caf(json::read_problem(got->status, got->body)));
      else
        promise.deliver(std::move(got->body));
    });
    return promise;
  }};
}

} // namespace weir
