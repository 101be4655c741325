#include "actors/cluster/consensus/applier.hpp"

#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"
#include "actors/support/self.hpp"
#include "messages/support/latency.hpp"
#include "messages/support/log.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::cluster {

namespace {

constexpr std::chrono::seconds journal_page_timeout{10}, announce_timeout{10};
constexpr unsigned max_open_announcements = 16;

struct applier_state {
  explicit applier_state(applier_actor::pointer self) : self{self} {}

  /// The group is durable and visible once it is in the journal, so the report does not wait for LevelDB.
  caf::result<apply_report> apply(const apply_job& job) {
    auto answer = self->make_response_promise<apply_report>();
    const auto start = latency_histogram::clock::now();
    auto report = parts.machine->apply(job);
    if (!report.committed.empty())
      journal_latency().observe_since(start);
    answer.deliver(publish(std::move(report)));
    parts.records->apply_journaled();
    return answer;
  }

  caf::result<apply_report> copy(const copy_job& job) {
    auto answer = self->make_response_promise<apply_report>();
    auto on_page = [this, answer](const peer_reply& reply) mutable {
      answer.deliver(publish(parts.machine->copy(records::decode<records::copy_page>(reply.body).value_or({}))));
    };
    auto on_error = [this, answer, from = job.from](const caf::error& e) mutable {
      const auto failure = from_caf(e);
      spdlog::debug("cluster: cannot copy the journal: {}", to_string(failure));
      if (failure.code == errc::compacted)
        parts.on_too_far_behind();
      auto report = parts.machine->apply({});
      if (failure.code == errc::conflict)
        report.differs_from = from;
      answer.deliver(publish(std::move(report)));
    };
    const auto own = running_hash_at(*parts.records, parts.records->head());
    if (!own) {
      answer.deliver(publish(parts.machine->apply({})));
      return answer;
    }
    peer_call call{job.from, journal_continue_method, records::encode(*own), journal_page_timeout};
    if (own->hash == 0)
      call = {job.from, state_copy_method, records::encode(records::copy_request{false, own->rev, 0, {}}),
              call.timeout};
    request_by(self, parts.peers, 2 * journal_page_timeout, on_page, on_error, std::move(call));
    return answer;
  }

  apply_report publish(apply_report report) {
    for (const auto& entry : report.committed)
      parts.on_applied(*entry);
    head = report.head;
    announce(std::exchange(report.committed, {}));
    return report;
  }

  /// A hub that is slow is later told only the head, and reads the rest from the journal.
  void announce(std::vector<committed_ptr> entries) {
    if (head == announced || open_announcements >= max_open_announcements)
      return;
    announced = head;
    ++open_announcements;
    auto answered = [this] {
      --open_announcements;
      announce({});
    };
    request_by(
        self, parts.hub, announce_timeout, [answered](nothing) { answered(); },
        [answered](const caf::error&) { answered(); }, new_entries{std::move(entries), head});
  }

  static constexpr const char* name = "applier";
  applier_actor::pointer self;
  applier_parts parts;
  revision head, announced;
  unsigned open_announcements = 0;
};

applier_actor::behavior_type applier(self_of<applier_actor, applier_state> self, applier_parts parts) {
  prepare(self);
  self->state.parts = std::move(parts);
  return {
      [self](const apply_job& job) { return self->state.apply(job); },
      [self](const copy_job& job) { return self->state.copy(job); },
  };
}

result<records::copy_page> requested_page(const records::record_store& store, const peer_request& request) {
  if (request.method == journal_continue_method) {
    WEIR_TRY(const auto after, records::decode<revision_hash>(request.body));
    return continue_journal(store, after);
  }
  WEIR_TRY(const auto wanted, records::decode<records::copy_request>(request.body));
  return records::read_copy_page(store, wanted);
}

peer_handler::behavior_type state_server(peer_handler::pointer self, std::shared_ptr<records::record_store> store) {
  prepare(self);
  return {[store = std::move(store)](const peer_request& request) -> caf::result<peer_reply> {
    const auto page = requested_page(*store, request);
    if (!page)
      return to_caf(page.error());
    return peer_reply{records::encode(*page)};
  }};
}

} // namespace

applier_actor spawn_applier(caf::actor_system& system, applier_parts parts) {
  return system.spawn<caf::detached>(applier, std::move(parts));
}

peer_handler spawn_state_server(caf::actor_system& system, std::shared_ptr<records::record_store> records) {
  return system.spawn<caf::detached>(state_server, std::move(records));
}

} // namespace weir::cluster
