// Contents: list, read, change, offload, restore, remove.
#include "node/operations/contents/contents.hpp"

#include "actors/model/checks/requests.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/gate/offload_policy.hpp"
#include "actors/store/content/local_copy_service.hpp"
#include "actors/support/types.hpp"
#include "node/operations/contents/content_paths.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/core/call.hpp"

#include <algorithm>

namespace weir::api::content_ops {

result<content_with_placements> get(const context& c, const get_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  WEIR_TRY(auto found, find_content(c.who, *r, q.id));
  WEIR_TRY(const auto places, places_of(*r, found.id));
  WEIR_TRY(auto joined, deal_lookup(*r, local_operator, evidence_for(c, q.at)).join(std::move(found)));
  WEIR_TRY(joined.paths, paths_of(*r, joined.id));
  WEIR_TRY(auto old_versions, old_versions_of(*r, joined.id));
  content_with_placements shown{std::move(joined), places.readable(), std::move(old_versions)};
  if (!c.who.admin)
    return shown;
  for (const auto& id : shown.pieces) {
    WEIR_TRY(const auto in_vaults, describe_vault_copies(*r, id));
    shown.vault_copies.append_range(in_vaults);
  }
  return shown;
}

struct change_request : content_request {
  std::string name;
  std::optional<std::uint32_t> copies;
  void describe(schema::builder& f) {
    content_request::describe(f);
    f("name", name, "The new name.");
    f("copies", copies, "The number of copies to keep with providers.").range(1, max_content_copies);
  }
};

/// The rollup records the state that follows from a higher number of copies only after the response.
result<content> with_present_state(const records::reader& state, content changed) {
  if (changed.state != content_state::active)
    return changed;
  WEIR_TRY(const auto places, places_of(state, changed.id));
  std::vector<deal_tally> parts;
  for (const auto& at : places.readable()) {
    WEIR_TRY(const auto copies, copies_of_piece(state, at.piece));
    parts.push_back(tally(deals_for(changed.terms.own ? changed.id : content_id{}, copies)));
  }
  changed.state = station(changed.state, changed.copies, parts);
  return changed;
}

task<assessed_content> with_verdict(const context& c, task<content> change) {
  WEIR_AWAIT(auto changed, std::move(change));
  co_return assessed_content::of(c, std::move(changed));
}

task<assessed_content> change(const context& c, const change_request& q) {
  WEIR_CO_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  const change_content wanted{found.owner, found.id, q.copies.value_or(0), q.name};
  WEIR_AWAIT(auto changed, c.ask(ask_time, c.node->actors.content, wanted));
  if (changed.copies > found.copies) {
    WEIR_CO_TRY(changed, with_present_state(*c.newest(), changed));
  }
  co_return assessed_content::of(c, std::move(changed));
}

task<assessed_content> offload(const context& c, const offload_request& q) {
  WEIR_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  return with_verdict(c, c.ask(slow_ask_time, c.node->actors.content, offload_content{found.owner, found.id, q.force}));
}

struct check_request : content_request {
  weir::cid piece;
  void describe(schema::builder& f) {
    content_request::describe(f);
    f("piece", piece, "The CID of one of its pieces.");
  }
};

struct piece_check {
  bool readable = false;
  std::string detail{};
  assessment safety{};
  void describe(schema::builder& f) {
    f.named("PieceCheck");
    f("readable", readable, "At least one provider returned the blocks, or without a network a vault.");
    f("detail", detail, "Why none did.");
    schema::describe_assessment(f, safety);
  }
};

task<piece_check> check_piece(const context& c, const check_request& q) {
  WEIR_CO_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  WEIR_CO_TRY(const auto places, places_of(*c.newest(), found.id));
  if (std::ranges::count(places.parts, q.piece, &placement::piece) == 0
      && (!places.old || places.old->piece != q.piece))
    co_return fail(errc::not_found, "The content is not in this piece.", q.piece.text());
  const auto own = found.terms.own ? found.id : content_id{};
  WEIR_AWAIT_RESULT(const auto checked, c.ask(check_piece_copies{q.piece, own}));
  if (!checked && checked.error().code != errc::unreachable)
    co_return checked.error();
  WEIR_CO_TRY(const auto after, find_content(c.who, *c.newest(), q.id));
  piece_check outcome{checked.ok()};
  if (!checked)
    outcome.detail = checked.error().message;
  WEIR_CO_TRY(outcome.safety, assess(*c.newest(), after, evidence_for(c)));
  co_return outcome;
}

/// Takes the candidates of the job kind `offload`, oldest first.
task<reclaimed_space> reclaim(const context& c, const reclaim_request& q) {
  constexpr std::size_t max_candidates = 10'000;
  const queue::offload_policy policy{{q.owners.begin(), q.owners.end()}};
  WEIR_AWAIT(const auto found, c.run_blocking(pool_lane::read, [r = c.newest(), policy] {
    return queue::offload_candidates(*r, policy, max_candidates);
  }));
  reclaimed_space freed{.candidates = found.size()};
  change_local_copies chosen;
  for (std::uint64_t bytes = 0; chosen.ids.size() < found.size() && bytes < q.bytes;) {
    bytes += found[chosen.ids.size()].dag_size;
    chosen.ids.push_back(found[chosen.ids.size()].id);
  }
  const bool runs_checks = !c.node->cluster || c.node->cluster->leading;
  for (bool goes_on = runs_checks && !q.dry_run; goes_on;) {
    WEIR_AWAIT(const auto done, c.ask(chosen));
    chosen.after = done.next;
    if (!done.errors.empty())
      freed.problem = {done.errors[0].code, done.errors[0].message};
    goes_on = !done.next.empty() && !freed.problem;
  }
  for (const auto& each : std::span{found}.first(chosen.ids.size())) {
    if (!runs_checks && !q.dry_run && !freed.problem) { // a leader of any release takes this request
      WEIR_AWAIT_RESULT(const auto offloaded, call(c, offload_request{{each.id.value}}));
      if (!offloaded)
        freed.problem = {offloaded.error().code, offloaded.error().message};
    }
    WEIR_CO_TRY(const auto now, c.newest()->find<content>(each.id));
    if (q.dry_run || (now && !now->value.local))
      freed.bytes += freed.contents.emplace_back(each).dag_size;
  }
  co_return freed;
}

template <class Request, class Message>
task<assessed_content> send(const context& c, const Request& q) {
  WEIR_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  return with_verdict(c, c.ask(slow_ask_time, c.node->actors.content, Message{found.owner, found.id}));
}

operations table() {
  return {
      define<list_contents>("contents.list", "GET /contents", allow::reader, "List contents with their deals."),
      define<get>("contents.get", "GET /contents/{id}", allow::reader,
                  "Show a content with its deals, pieces and placements."),
      define<change>("contents.change", "PATCH /contents/{id}", allow::writer,
                     "Rename a content or change its number of copies."),
      define<send<remove_request, remove_content>>(
          "contents.remove", "DELETE /contents/{id}", allow::writer, "Remove a content.",
          {.description = "`copy.removal` of each deal says what becomes of it."}),
      define<offload>("contents.offload", "POST /contents/{id}/offload", allow::writer,
                      "Delete the local copy of a fully replicated content.",
                      {.description = "Two operators, or the only one, must pass a retrieval check first."})
          .owned_by(service_ids::copy_checker),
      define<check_piece>("contents.check", "POST /contents/{id}/pieces/{piece}/check", allow::reader,
                          "Run a retrieval check of one piece of a content with each of its providers.",
                          {.description = "The results are recorded, and the response has the content's new verdict."})
          .owned_by(service_ids::copy_checker),
      define<reclaim>("contents.reclaim", "POST /contents/reclaim", allow::admin,
                      "Offload the oldest replicated contents until enough space is free."),
      define<send<restore_request, restore_content>>("contents.restore", "POST /contents/{id}/restore", allow::writer,
                                                     "Retrieve the local copy of a content from a provider."),
  };
}

} // namespace weir::api::content_ops
