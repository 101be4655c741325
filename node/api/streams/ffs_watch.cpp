// Watches of FFS: a state watch of the hub as server-sent events. The next batch
// comes when the one before has left for the network: a reader that stops costs
// one batch, and gets the newest state of each record when it goes on.
//
//   event: job            (or log)
//   data: {…}
//
//   id: 42
//   event: revision       ends a batch; resume behind it (Last-Event-ID)
//   data: {"revision":42}
#include "node/api/core/routes.hpp"
#include "node/api/streams/watch.hpp"
#include "node/operations/core/instance_actors.hpp"
#include "node/operations/core/known_cid.hpp"
#include "node/operations/ffs/jobs.hpp"
#include "node/operations/schema/json.hpp"

#include <caf/actor_ostream.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>

namespace weir::api {

namespace {

constexpr std::chrono::seconds watch_time{30};

constexpr std::size_t max_followed = 200;

/// The jobs or log lines whose keys have a prefix.
struct record_stream {
  std::vector<table_id> tables;
  std::string prefix;
  /// Returns the JSON of a record, or nothing to skip it. `initial` is true until the current state has been sent.
  std::function<std::string(table_id table, const std::string& encoded, bool initial)> show;
};

struct stream_state {
  explicit stream_state(state_listener::pointer self) : self{self} {}
  ~stream_state() {
    if (stream)
      c.node->watches->left(stream.get());
  }

  void start();
  void take(const state_batch& batch);
  bool send(const state_batch& batch);

  static constexpr const char* name = "ffs-stream";
  state_listener::pointer self;
  http_call c;
  record_stream what;
  watch_hub_actor hub;
  bool begun = false; ///< the end of what there was has been told
  std::shared_ptr<http::sse_stream> stream;
};

void stream_state::start() {
  stream = http::sse_stream::open(c.x, c.node->watches->owner());
  auto me = caf::actor_cast<caf::actor_addr>(self);
  c.node->watches->joined(stream.get(), me, c);
  stream->on_close([me] {
    if (auto alive = caf::actor_cast<caf::actor>(me))
      caf::anon_send_exit(alive, caf::exit_reason::user_shutdown);
  });
}

/// Whether there is room for more.
bool stream_state::send(const state_batch& batch) {
  bool room = true, any = false;
  for (const auto& change : batch.changes) {
    if (!change.value)
      continue;
    auto text = what.show(change.table, *change.value, !begun);
    if (text.empty())
      continue;
    any = true;
    room = stream->send({"", change.table == table_id::ffs_jobs ? "job" : "log", std::move(text)});
  }
  if (batch.upto.value == 0 || (!any && begun))
    return room;
  begun = true;
  json::writer w;
  w.begin_object().member("revision", batch.upto.value).end_object();
  return stream->send({std::to_string(batch.upto.value), "revision", w.take()});
}

void stream_state::take(const state_batch& batch) {
  if (!stream)
    return;
  bool room = send(batch);
  if (batch.ended.code != errc::none) {
    self->quit();
    return;
  }
  auto listener = state_listener{self};
  if (room)
    return self->send(hub, atom::ack_v, listener);
  auto weak = caf::actor_cast<caf::actor_addr>(self);
  stream->on_drain([to = hub, weak] {
    if (auto alive = caf::actor_cast<caf::actor>(weak))
      // cast: the weak pointer is to this actor
      caf::anon_send(to, atom::ack_v, caf::actor_cast<state_listener>(alive));
  });
}

state_listener::behavior_type streaming(state_listener::stateful_pointer<stream_state> self, http_call c,
                                        record_stream what, open_state_watch wish) {
  auto& s = self->state;
  s.c = std::move(c);
  s.what = std::move(what);
  s.hub = s.c.node->hub;
  s.begun = wish.after.has_value();
  auto refused = [self](const caf::error& e) {
    self->state.c.fail(from_caf(e));
    self->quit();
  };
  self->request(s.hub, watch_time, atom::watch_v, std::move(wish), state_listener{self})
      .then([self](nothing) { self->state.start(); }, refused);
  return {[self](const state_batch& batch) { self->state.take(batch); }};
}

status open_stream(const http_call& c, std::optional<revision> after, record_stream what) {
  if (!c.node->actors.ffs && !c.node->cluster)
    return ffs_unavailable();
  open_state_watch request{what.tables, what.prefix, after};
  c.node->watches->host().spawn_patient(streaming, c, std::move(what), std::move(request));
  return {};
}

template <class Selector>
struct selected_stream : stream_request {
  Selector selector;
  void describe(schema::builder& f) {
    selector.describe(f);
    stream_request::describe(f);
  }
};

status watch_jobs(const http_call& c, const selected_stream<job_selector>& q) {
  WEIR_TRY(const auto after, q.start(c));
  auto show = [filter = q.selector.filter()](table_id, const std::string& encoded, bool initial) {
    const auto job = records::decode<ffs::job>(encoded);
    return job && is_watched(filter, *job, initial) ? schema::to_json(*job) : std::string{};
  };
  return open_stream(c, after, {{table_id::ffs_jobs}, records::encode_prefix(c.instance), show});
}

status watch_log(const http_call& c, const selected_stream<log_selector>& q) {
  WEIR_TRY(const auto after, q.start(c));
  WEIR_TRY(const auto prefix, q.selector.prefix(c));
  auto show = [selector = q.selector](table_id, const std::string& encoded, bool) {
    const auto line = records::decode<ffs::log_line>(encoded);
    return line && selector.matches(*line) ? schema::to_json(*line) : std::string{};
  };
  return open_stream(c, after, {{table_id::ffs_logs}, prefix, show});
}

struct follow_request : stream_request {
  std::vector<std::string> jobs, logs;
  void describe(schema::builder& f) {
    f("jobs", jobs, "Follow the jobs of INSTANCE or of INSTANCE/CID.").at_most(max_followed);
    f("log", logs, "Follow the log of INSTANCE or of INSTANCE/CID.").at_most(max_followed);
    stream_request::describe(f);
  }
};

struct followed {
  std::string name; ///< as the request has it
  instance_id instance;
  std::vector<cid> cids; ///< both versions of one CID; empty for all
};

result<std::vector<followed>> parse_followed(const context& c, const std::vector<std::string>& names) {
  std::vector<followed> all;
  for (const auto& name : names) {
    const auto slash = name.find('/');
    WEIR_TRY(auto instance, authorize_instance(c.who, name.substr(0, slash), *c.node->commits.records));
    all.push_back({name, std::move(instance)});
    if (slash != std::string::npos) {
      WEIR_TRY(const auto id, cid::parse(name.substr(slash + 1)));
      all.back().cids = ffs::by_all_names({id});
    }
  }
  return all;
}

template <class Record>
struct followed_record {
  std::vector<std::string> of;
  Record record;
  void describe(schema::builder& f) {
    f("of", of);
    f("record", record);
  }
};

template <class Record>
std::string followed_json(const std::vector<followed>& all, const std::string& encoded) {
  auto record = records::decode<Record>(encoded);
  std::vector<std::string> names;
  for (const auto& f : all)
    if (record && f.instance == record->instance && ffs::among(f.cids, record->cid))
      names.push_back(f.name);
  return names.empty() ? std::string{} : schema::to_json(followed_record<Record>{std::move(names), *std::move(record)});
}

status follow(const http_call& c, const follow_request& q) {
  WEIR_TRY(const auto jobs, parse_followed(c, q.jobs));
  WEIR_TRY(const auto logs, parse_followed(c, q.logs));
  if (jobs.empty() && logs.empty())
    return fail(errc::invalid_argument, "Name what to follow: jobs=INSTANCE, jobs=INSTANCE/CID or log=INSTANCE/CID.");
  WEIR_TRY(const auto after, q.start(c));
  const auto& first = (jobs.empty() ? logs : jobs).front().instance;
  auto of_first = [&](const followed& f) { return f.instance == first; };
  const bool one_instance = std::ranges::all_of(jobs, of_first) && std::ranges::all_of(logs, of_first);
  auto show = [jobs, logs](table_id table, const std::string& encoded, bool) {
    return table == table_id::ffs_jobs ? followed_json<ffs::job>(jobs, encoded)
                                       : followed_json<ffs::log_line>(logs, encoded);
  };
  return open_stream(
      c, after.value_or(c.node->commits.records->head()),
      {{table_id::ffs_jobs, table_id::ffs_logs}, one_instance ? records::encode_prefix(first) : "", show});
}

} // namespace

operations ffs_watch_operations() {
  return {
      define<watch_jobs>("ffs.jobs.watch", "GET /ffs/instances/{instance}/watch", allow::tenant_reader,
                         "Stream the unfinished jobs of an instance, then every change.",
                         {.description = "A slow reader gets the newest state of each job, and every final state.",
                          .produces = event_stream}),
      define<watch_log>("ffs.log.watch", "GET /ffs/instances/{instance}/cids/{cid}/log/watch", allow::tenant_reader,
                        "Stream the log of a CID: its history, then new lines.", {.produces = event_stream}),
      define<follow>(
          "ffs.watch", "GET /ffs/watch", allow::reader,
          "Stream the jobs and logs of several instances or CIDs over one connection.",
          {.description = R"(The data of each event is `{"of":[NAME…],"record":{…}}`.)", .produces = event_stream}),
  };
}

} // namespace weir::api
