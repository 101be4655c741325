#include "node/operations/core/context.hpp"

#include "actors/cluster/context.hpp"
#include "actors/credentials/credentials.hpp"
#include "actors/support/service/commit_batcher.hpp"

namespace weir::api {

completion::completion(function f) : function_{std::make_shared<const function>(std::move(f))} {}

void completion::operator()(const error& failure) const {
  (*function_)(&failure, nullptr);
}

void completion::succeed(const void* value) const {
  (*function_)(nullptr, value);
}

void context::on_error::operator()(const caf::error& e) const {
  done(from_caf(e));
}

result<snapshot> context::view(const std::optional<revision>& at) const {
  return at ? node->commits.records->view_at(*at) : newest();
}

epoch context::current_epoch() const {
  return node->actors.clock ? node->actors.clock->now() : no_epoch;
}

status context::check_caller() const {
  return who.token_hash.empty() ? status{} : check_credential(who, *newest(), node->clock());
}

status context::run_commit(build_transaction build, std::shared_ptr<const void> value, const completion& done,
                           commit_options options) const {
  auto finish = [value = std::move(value), done](const status& s) { s ? done.succeed(value.get()) : done(s.error()); };
  if (!who.token_hash.empty())
    build = [unchecked = std::move(build), caller = who,
             clock = node->clock](const records::reader& newest) -> result<transaction_builder> {
      WEIR_TRY(auto t, unchecked(newest));
      if (!t.empty()) // An empty one may follow an attempt that has revoked the credential itself.
        WEIR_CHECK(require_credential(caller, newest, clock(), t));
      return t;
    };
  if (node->cluster) {
    thread_local commit_batcher batcher{self, node->commits.records, node->cluster->consensus};
    batcher.commit(std::move(build), std::move(finish), options.conflicts);
  } else {
    node->commits.commit(self, std::move(build), std::move(finish), std::move(options));
  }
  return {};
}

status context::check_running() const {
  return node->actors.directory ? status{} : fail(errc::shutting_down, "The node is stopping.");
}

status context::check_can_ask() const {
  WEIR_CHECK(check_running());
  return check_caller();
}

} // namespace weir::api
