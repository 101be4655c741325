#include "actors/datasets/replication/queue/piece_stager.hpp"

#include "actors/datasets/preparation_leases.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/piece_copies.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/service/service.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace piece_staging {

/// The method says whether the deals are paid.
constexpr const char *stage_method = "delivery.stage", *paid_stage_method = "delivery.stagePaid";
constexpr const char* progress_method = "delivery.progress";
/// The work goes on after a timeout, and the next call joins it.
constexpr std::chrono::minutes stage_call_timeout{30};

struct stage_call {
  static constexpr std::uint32_t version = 1;
  cid piece;
  std::int64_t deadline = 0;
  std::uint32_t copies = 0;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("piece", s.piece);
    v("deadline", s.deadline);
    v("copies", s.copies);
  }
};

struct deal_progress : transfer_progress {
  deal_uuid deal;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("deal", s.deal);
    v("served", s.served);
    v("reachedEnd", s.reached_end);
    v("revoked", s.revoked);
  }
};

/// The call has only the ids.
struct progress_call {
  static constexpr std::uint32_t version = 1;
  std::vector<deal_progress> deals;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("deals", s.deals);
  }
};

result<cluster::peer_reply> answer_progress(const transfer_meter& meter, const std::string& body) {
  WEIR_TRY(const auto call, records::decode<progress_call>(body));
  progress_call found;
  for (const auto& each : call.deals)
    if (const auto progress = meter.progress(each.deal))
      found.deals.push_back({*progress, each.deal});
  return cluster::peer_reply{records::encode(found)};
}

cluster::peer_handler::behavior_type delivery_server(cluster::peer_handler::pointer self, const domain& d,
                                                     const std::shared_ptr<transfer_meter>& meter,
                                                     const caf::actor_addr& owner) {
  prepare(self);
  self->monitor(owner);
  self->set_down_handler([self](const caf::down_msg&) { self->quit(); });
  for (const auto* method : {stage_method, paid_stage_method, progress_method})
    self->send(d.cluster->peers,
               cluster::register_method{method, cluster::call_policy::members, cluster::peer_handler{self}});
  return {
      [self, meter, directory = d.directory](const cluster::peer_request& call) -> caf::result<cluster::peer_reply> {
        if (call.method == progress_method)
          return reply(answer_progress(*meter, call.body));
        const auto wanted = records::decode<stage_call>(call.body);
        if (!wanted)
          return to_caf(wanted.error());
        auto answer = self->make_response_promise<cluster::peer_reply>();
        const deal_urgency urgency{wanted->deadline, wanted->copies, call.method == paid_stage_method};
        const stage_piece request{wanted->piece, urgency, true};
        directory->ask(self, stage_piece::service, {}, request).then([answer](const result<nothing>& done) mutable {
          done ? answer.deliver(cluster::peer_reply{}) : answer.deliver(to_caf(done.error()));
        });
        return answer;
      }};
}

class piece_stager final : public service {
public:
  explicit piece_stager(piece_stager_parts parts) : parts_{std::move(parts)} { serve(&piece_stager::on_stage); }

private:
  status start(const records::reader& /* state */) override {
    if (env().cluster)
      self()->system().spawn(delivery_server, env(), parts_.meter, self()->address());
    return {};
  }

  /// If its source no longer gives a CAR, a provider still can.
  task<nothing> on_stage(const request_context& /* c */, const stage_piece& q) {
    if (q.is_server && parts_.piece_url(q.piece).empty())
      co_return datasets::no_public_url();
    WEIR_AWAIT_RESULT(const auto supplied, supply(q.piece));
    WEIR_AWAIT_RESULT(const auto restored, ask(restore_piece{q.piece, q.for_deals}));
    if (!restored)
      co_return supplied || restored.error().code == errc::timeout ? restored.error() : supplied.error();
    if (q.is_server)
      WEIR_AWAIT_CHECK(commit([this, &q](const records::reader& state) { return record_copy(state, q.piece); }));
    co_return nothing{};
  }

  task<nothing> supply(const cid& id) const {
    const auto state = newest();
    WEIR_TRY(const auto p, state->get<piece>(id));
    WEIR_TRY(const bool has_source, datasets::has_car_source(*state, id));
    if (!parts_.supplier || parts_.shelf->has_whole(p.value) || !has_source)
      return nothing{};
    return ask(supply_timeout, parts_.supplier, supply_car{id, true}).map([](const supplied_car&) {
      return nothing{};
    });
  }

  /// The leader reads from the replica's record where the file is.
  result<transaction_builder> record_copy(const records::reader& state, const cid& id) const {
    transaction_builder t;
    WEIR_TRY(const auto object, state.find<cluster::replicated_object>(cluster::piece_object(id)));
    if (object && !object->value.preferred.empty()
        && std::ranges::count(object->value.preferred, env().cluster->self) == 0) {
      auto shared = object->value; // only its first server was to hold it, so this copy would be released as surplus
      shared.preferred.push_back(env().cluster->self);
      shared.min_copies = shared.max_copies = static_cast<std::uint32_t>(shared.preferred.size());
      WEIR_CHECK(cluster::replicate(*env().cluster, state, std::move(shared), true, t));
      return t;
    }
    if (cluster::is_replicated(state, cluster::piece_object(id)))
      return datasets::register_car(*env().cluster, state, *parts_.shelf, id);
    WEIR_TRY(const auto p, state.get<piece>(id));
    if (p.value.local)
      WEIR_CHECK(cluster::replicate_piece(*env().cluster, state, p.value, t.must_be_unchanged(p)));
    return t;
  }

  piece_stager_parts parts_;
};

} // namespace piece_staging

std::shared_ptr<service> make_piece_stager(piece_stager_parts parts) {
  return std::make_shared<piece_staging::piece_stager>(std::move(parts));
}

task<nothing> stage_on_member(const service& sender, const cluster::member_id& member, const stage_piece& request) {
  namespace staging = piece_staging;
  const auto& cluster = sender.env().cluster;
  if (member.empty() || member == cluster->self)
    return sender.ask(request);
  const auto urgency = request.for_deals.value_or(deal_urgency{});
  const cluster::peer_call call{member, urgency.is_paid ? staging::paid_stage_method : staging::stage_method,
                                records::encode(staging::stage_call{request.piece, urgency.deadline, urgency.copies}),
                                staging::stage_call_timeout};
  return sender.ask(2 * call.timeout, cluster->peers, call).map([](const cluster::peer_reply&) { return nothing{}; });
}

task<progress_by_deal> read_member_progress(const service& sender, const cluster::member_id& member,
                                            const std::vector<deal_uuid>& deals) {
  namespace staging = piece_staging;
  staging::progress_call wanted;
  for (const auto& id : deals)
    wanted.deals.push_back({{}, id});
  const cluster::peer_call call{member, staging::progress_method, records::encode(wanted)};
  const auto decode = [](const cluster::peer_reply& answer) -> result<progress_by_deal> {
    WEIR_TRY(const auto found, records::decode<staging::progress_call>(answer.body));
    progress_by_deal by_deal;
    for (const auto& each : found.deals)
      by_deal[each.deal] = {0, each.served, each.reached_end, each.revoked};
    return by_deal;
  };
  return sender.ask(2 * call.timeout, sender.env().cluster->peers, call).map(decode);
}

} // namespace weir
