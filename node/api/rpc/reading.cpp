// The downloads and watches of the reading capabilities.
#include "node/api/rpc/capabilities.hpp"
#include "node/api/rpc/download.hpp"
#include "node/api/rpc/outlet.hpp"
#include "node/api/rpc/state_watch.hpp"
#include "node/api/rpc/watch.hpp"
#include "node/operations/contents/views.hpp"

#include <array>
#include <capnp/schema.h>

namespace weir::rpc {

namespace {

/// Returns the promise that `start` makes, or one that is rejected with its error.
template <class Start>
kj::Promise<void> started(Start start) {
  result<kj::Promise<void>> outcome = start();
  return outcome ? kj::mv(*outcome) : to_exception(outcome.error());
}

template <class Params>
status check_watch(const session& s, Params p) {
  if (!p.hasWatcher())
    return fail(errc::invalid_argument, "`watcher` is required.");
  return check_window(s, p.getWindow());
}

template <class Call>
kj::Promise<void> subscribed(const session& s, Call c, kj::Promise<wire::Subscription::Client> opened) {
  const auto from = c.getParams().getFromRevision(); // this member may not have applied it yet
  c.getResults().setRevision(std::max(s.world().commits.records->head().value, from == wire::FROM_NOW ? 0 : from));
  return opened.then([c](wire::Subscription::Client made) mutable { c.getResults().setSubscription(kj::mv(made)); });
}

struct event_watch_filter {
  std::vector<std::string> kinds, subjects;
  bool records = false, all_records = false;
  void describe(schema::builder& f) {
    f("kinds", kinds).at_most(api::max_filter_values);
    f("subjects", subjects).at_most(max_watch_subjects);
    f("records", records);
    f("allRecords", all_records);
  }
};

/// A capability whose `download` method stops when the client abandons the call.
template <class Interface>
class downloading : public guarded<Interface> {
public:
  using guarded<Interface>::guarded;

  dispatch_result dispatchCall(std::uint64_t interface_id, std::uint16_t method, any_call call) override {
    static const auto download = capnp::Schema::from<Interface>().getMethodByName("download").getOrdinal();
    auto result = guarded<Interface>::dispatchCall(interface_id, method, call);
    if (interface_id == capnp::typeId<Interface>() && method == download)
      return cancellable(call, kj::mv(result));
    return result;
  }
};

class reading final : public downloading<wire::Reading> {
public:
  using downloading::downloading;

protected:
  kj::Promise<void> download(DownloadContext c) override {
    return started([&]() -> result<kj::Promise<void>> {
      const auto p = c.getParams();
      WEIR_TRY(const auto found, api::find_content(session_->who(), *session_->world().newest(), text(p.getContent())));
      constexpr std::array sources{read_from::local_or_provider, read_from::local, read_from::provider};
      const auto source = static_cast<std::size_t>(p.getSource());
      if (source >= sources.size())
        return fail(errc::invalid_argument, "`source` must be any, local or provider.", std::to_string(source));
      return send_file(session_, open_read{found.owner, found.id, text(p.getPath()), sources.at(source), {}}, c);
    });
  }

  kj::Promise<void> watch(WatchContext c) override {
    return started([&]() -> result<kj::Promise<void>> {
      const auto p = c.getParams();
      const auto* node = &session_->world();
      WEIR_CHECK(check_watch(*session_, p));
      WEIR_TRY(const auto wanted, decode<event_watch_filter>(p.getFilter()));
      WEIR_TRY(auto kinds, api::parse_event_kinds(wanted.kinds));
      api::event_filter filter{
          session_->who(), {std::move(kinds), wanted.subjects, {}}, wanted.records || wanted.all_records};
      filter.newest = [node] { return node->newest(); };
      const auto from = p.getFromRevision();
      const auto after = from == wire::FROM_NOW ? node->commits.records->head() : revision{from};
      return subscribed(
          *session_, c,
          open_watch(session_, {std::move(filter), after, p.getWindow(), wanted.all_records}, p.getWatcher()));
    });
  }
};

class instance_reading final : public downloading<wire::InstanceReading> {
public:
  using downloading::downloading;

protected:
  kj::Promise<void> watchJobs(WatchJobsContext c) override {
    return started([&]() -> result<kj::Promise<void>> {
      const auto p = c.getParams();
      WEIR_CHECK(check_instance());
      WEIR_CHECK(check_watch(*session_, p));
      static const renames names{{"jobs", "job"}, {"cids", "cid"}};
      WEIR_TRY(const auto selector, decode<api::job_selector>(p.getFilter(), names));
      return subscribed(
          *session_, c,
          watch_jobs(session_, instance_, selector.filter(), p.getFromRevision(), p.getWindow(), p.getWatcher()));
    });
  }

  kj::Promise<void> watchLog(WatchLogContext c) override {
    return started([&]() -> result<kj::Promise<void>> {
      const auto p = c.getParams();
      WEIR_CHECK(check_instance());
      WEIR_CHECK(check_watch(*session_, p));
      WEIR_TRY(const auto selector, decode<api::log_selector>(p));
      WEIR_TRY(const auto prefix, selector.prefix(session_->context_for(instance_)));
      return subscribed(
          *session_, c,
          watch_log(session_, instance_, prefix, selector, p.getFromRevision(), p.getWindow(), p.getWatcher()));
    });
  }

  kj::Promise<void> download(DownloadContext c) override {
    return started([&]() -> result<kj::Promise<void>> {
      WEIR_CHECK(check_instance());
      WEIR_TRY(const auto id, cid::parse(text(c.getParams().getCid())));
      WEIR_TRY(auto read, api::hot_read(*session_->world().newest(), instance_, id));
      read.path = text(c.getParams().getPath());
      return send_file(session_, std::move(read), c);
    });
  }

private:
  status check_instance() const {
    WEIR_CHECK(weir::authorize_instance(session_->who(), instance_.value, *session_->world().commits.records));
    return {};
  }
};

} // namespace

wire::Reading::Client make_reading(session_ptr s) {
  return kj::heap<reading>(std::move(s));
}

wire::InstanceReading::Client make_instance_reading(session_ptr s, const instance_id& of) {
  return kj::heap<instance_reading>(std::move(s), of);
}

} // namespace weir::rpc
