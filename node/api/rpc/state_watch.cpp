#include "node/api/rpc/state_watch.hpp"

#include "actors/model/ffs/instances.hpp"
#include "node/api/rpc/outlet.hpp"
#include "node/api/rpc/watch.hpp"

#include <capnp/message.h>
#include <unordered_map>

namespace weir::rpc {

namespace {

constexpr std::uint32_t most_in_call = 64;
constexpr std::uint64_t record_words = 160; ///< about; so that a call is one segment of its size

template <class Client>
struct wire_of;
template <>
struct wire_of<wire::JobWatcher::Client> {
  using type = wire::Job;
};
template <>
struct wire_of<wire::LogWatcher::Client> {
  using type = wire::LogLine;
};

/// A record and the schema's form of it.
template <class Record, class Wire>
struct shown {
  explicit shown(Record r) : record{std::move(r)} { fill(message.template initRoot<Wire>(), record); }
  Record record;
  capnp::MallocMessageBuilder message;
};

/// Many watch the same record, and are told of it one after the other: the newest are kept.
template <class Record, class Wire>
std::shared_ptr<shown<Record, Wire>> shown_of(const std::string& encoded) {
  constexpr std::size_t most = 64;
  thread_local std::unordered_map<std::string, std::shared_ptr<shown<Record, Wire>>> newest;
  if (auto known = newest.find(encoded); known != newest.end())
    return known->second;
  auto record = records::decode<Record>(encoded);
  if (!record)
    return {};
  if (newest.size() >= most)
    newest.clear();
  return newest[encoded] = std::make_shared<shown<Record, Wire>>(*std::move(record));
}

/// The items that wait are records as they are encoded.
template <class Record, class Client>
class state_outlet final : public outlet_of<state_listener, Client, std::string> {
  using base = outlet_of<state_listener, Client, std::string>;
  using base::client_, base::ended_, base::owes_credit_, base::session_, base::unanswered_, base::waiting_;

public:
  using filter = std::function<bool(const Record&, bool first)>;
  using wire_type = typename wire_of<Client>::type;
  using told_record = std::shared_ptr<shown<Record, wire_type>>;

  state_outlet(session_ptr s, instance_id of, filter wants, std::uint32_t window, bool begun, Client client)
      : base{std::move(s), kj::mv(client), [this] { look_again(); }}, of_{std::move(of)}, wants_{std::move(wants)},
        window_{window}, begun_{begun} {}

  void take(const state_batch& batch) {
    for (const auto& c : batch.changes)
      if (c.value)
        waiting_.push_back(*c.value);
    upto_ = batch.upto;
    this->last_word_ = batch.ended;
    more_ = owes_credit_ = true;
    pump();
  }

private:
  /// A token was revoked, perhaps because the instance is no more, or ours has expired. Nothing else ends what it
  /// may, so it is not looked at for each thing that is told, as long as somebody hears of revocations.
  void look_again() {
    auto of = ffs::find(*session_->world().newest(), of_);
    auto good = session_->valid();
    if (!good)
      this->end(good.error());
    else if (!of)
      this->end(of.error());
    pump();
  }

  void pump() {
    if (!ended_ && !session_->node().hears_revocations)
      if (auto good = session_->valid(); !good)
        this->end(good.error());
    while (!ended_ && more_ && unanswered_ < window_)
      tell();
    if (!ended_ && !more_)
      this->ask_for_more();
  }

  void tell() {
    auto room = std::min(window_ - unanswered_, most_in_call);
    std::vector<told_record> told;
    while (told.size() < room && !waiting_.empty()) {
      auto next = shown_of<Record, wire_type>(waiting_.front());
      waiting_.pop_front();
      if (next && wants_(next->record, !begun_))
        told.push_back(std::move(next));
    }
    more_ = !waiting_.empty();
    auto mark = more_ ? revision{} : upto_;
    bool begins = mark.value != 0 && !std::exchange(begun_, begun_ || mark.value != 0);
    if (!told.empty() || begins)
      send(told, mark);
  }

  void send(const std::vector<told_record>& told, revision mark) {
    auto call = client_.changedRequest(capnp::MessageSize{64 + record_words * told.size(), 0});
    auto list = init(call, static_cast<unsigned>(told.size()));
    for (unsigned i = 0; i < told.size(); ++i)
      list.setWithCaveats(i, told[i]->message.template getRoot<wire_type>().asReader());
    call.setRevision(mark.value);
    auto count = std::max<std::uint32_t>(1, static_cast<std::uint32_t>(told.size()));
    unanswered_ += count;
    this->tasks_.add(call.send().ignoreResult().then([this, count] {
      unanswered_ -= count;
      pump();
    }));
  }
  static auto init(capnp::Request<wire::JobWatcher::ChangedParams, wire::JobWatcher::ChangedResults>& c, unsigned n) {
    return c.initJobs(n);
  }
  static auto init(capnp::Request<wire::LogWatcher::ChangedParams, wire::LogWatcher::ChangedResults>& c, unsigned n) {
    return c.initLines(n);
  }

  instance_id of_;
  filter wants_;
  std::uint32_t window_;
  bool begun_; ///< the end of what there was has been told
  revision upto_;
  bool more_ = false;
};

template <class Outlet>
struct listener_state {
  explicit listener_state(state_listener::pointer) {}
  static constexpr const char* name = "remote-state-watch";
  std::shared_ptr<Outlet> out;
};

template <class Outlet>
state_listener::behavior_type listener(state_listener::stateful_pointer<listener_state<Outlet>> self,
                                       std::shared_ptr<Outlet> out) {
  self->state.out = std::move(out);
  return {[self](const state_batch& batch) { self->state.out->take(batch); }};
}

std::optional<revision> start_of(const session& s, std::uint64_t from) {
  if (from == 0)
    return std::nullopt;
  return from == wire::FROM_NOW ? s.world().commits.records->head() : revision{from};
}

template <class Record, class Client, class Filter>
kj::Promise<wire::Subscription::Client> open(session_ptr s, const instance_id& of, open_state_watch wish, Filter wants,
                                             std::uint32_t window, Client client) {
  using outlet = state_outlet<Record, Client>;
  auto& node = s->node();
  auto out =
      std::make_shared<outlet>(std::move(s), of, std::move(wants), window, wish.after.has_value(), kj::mv(client));
  out->hosted_by(node.spawn_patient(listener<outlet>, out));
  wire::Subscription::Client made = kj::heap<subscription<outlet>>(out);
  return revision_applied(node, wish.after)
      .then(
          [&node, out, wish] { return ask<nothing>(node, node.node->hub, hub_time, atom::watch_v, wish, out->self()); })
      .then([made](nothing) mutable { return kj::mv(made); });
}

} // namespace

kj::Promise<wire::Subscription::Client> watch_jobs(session_ptr s, const instance_id& of, ffs::job_filter filter,
                                                   std::uint64_t from, std::uint32_t window,
                                                   wire::JobWatcher::Client watcher) {
  open_state_watch wish{{table_id::ffs_jobs}, records::encode_prefix(of), start_of(*s, from)};
  auto wants = [f = std::move(filter)](const ffs::job& j, bool first) { return api::is_watched(f, j, first); };
  return open<ffs::job>(std::move(s), of, std::move(wish), std::move(wants), window, kj::mv(watcher));
}

kj::Promise<wire::Subscription::Client> watch_log(session_ptr s, const instance_id& of, std::string prefix,
                                                  api::log_selector selector, std::uint64_t from, std::uint32_t window,
                                                  wire::LogWatcher::Client watcher) {
  open_state_watch wish{{table_id::ffs_logs}, std::move(prefix), start_of(*s, from)};
  auto wants = [selector = std::move(selector)](const ffs::log_line& line, bool) { return selector.matches(line); };
  return open<ffs::log_line>(std::move(s), of, std::move(wish), std::move(wants), window, kj::mv(watcher));
}

} // namespace weir::rpc
