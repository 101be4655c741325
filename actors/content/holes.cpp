#include "actors/content/holes.hpp"

#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/unpacked_contents.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "messages/support/log.hpp"

namespace weir {

using records::fact;

namespace {

constexpr std::size_t most_told = 1000; ///< contents with the same block

} // namespace

void content_holes::start(const records::reader& state) {
  auto seen = each_waiting_set(state, [&](const content_set& set) -> status {
    if (!has_holes(set.sample))
      return {};
    WEIR_TRY(const auto members, records::members_of(state, set));
    for (const auto& member : members)
      known_[member.value.id] = member.value.cid;
    return {};
  });
  if (!seen)
    spdlog::error("block repair: cannot read the content records: {}", to_string(seen.error()));
  std::map<content_id, cid> incomplete;
  (void)domain_.records().local_scan(incomplete_contents_table, {}, [&](std::string_view id, std::string_view block) {
    incomplete.emplace(content_id{std::string{id}}, cid::parse(block).value_or({}));
    return true;
  });
  for (const auto& [id, block] : incomplete)
    report_incomplete(id, block);
  look();
}

/// The records are older than the disk, or the disk is new. A content with active deals has only lost its local copy.
void content_holes::report_incomplete(const content_id& id, const cid& block) {
  auto build = [id, block](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto c, newest.find<content>(id));
    if (!c || !c->value.local)
      return t;
    auto after = c->value;
    if (waits_for_packing(after)) {
      after.problem = {errc::not_found, "Blocks of the content are missing from this node's disk (" + block.text()
                                            + "), and it has no deals. Add the content again from its source."};
      t.update(*c, after);
      t.say(event_kind::content_problem, id.value, after.owner, {fact("message", after.problem.message)});
      t.say(event_kind::content_lost, id.value, after.owner, {fact("name", after.name), fact("cid", after.cid)});
    } else if (after.state == content_state::active && !newest.get<placement>({id, old_part})) {
      after.local = false;
      t.update(*c, after);
      t.say(event_kind::content_offloaded, id.value, after.owner,
            {fact("cid", after.cid), fact("size", after.size), fact("missing", block)});
    }
    return t;
  };
  domain_.commits.commit(self_, build, [this, id, block](const status& s) {
    if (!s)
      return;
    known_[id] = block;
    const records::local_mutation row{incomplete_contents_table, id.value, std::nullopt};
    (void)domain_.records().local_write({&row, 1}, records::durability::lazy);
  });
}

void content_holes::report_without_holder() {
  const auto state = domain_.look();
  (void)each_waiting(*state, [&](const content& c) {
    if (waits_for_packing(c) && !has_holes(c)
        && cluster::has_no_holder(*state, cluster::object_of_content(*state, c.id)))
      tell(c.id, {errc::not_found, "No member of the cluster has the content any more, and it has no deals. Add it "
                                   "again from its source."});
    return status{};
  });
}

void content_holes::note(const cid& block) {
  auto holders = shelf_->ledger().holders(block, most_told);
  for (auto& id : holders ? *holders : std::vector<content_id>{}) {
    known_[id] = block;
    tell(id, {errc::corrupt, "A block of the content is damaged, and there is no other copy (" + block.text()
                                 + "). Add the content again if you still have it."});
  }
}

void content_holes::look() {
  auto state = domain_.look();
  for (auto at = known_.begin(); at != known_.end();) {
    auto& [id, block] = *at;
    auto c = state->find<content>(id);
    bool waits = !c || (*c && waits_for_packing((*c)->value));
    if (waits && shelf_->blocks().has(block)) {
      auto lacking = shelf_->ledger().lacking(id);
      waits = !lacking || !lacking->empty();
      if (!waits)
        tell(id, {});
      else if (lacking)
        block = lacking->front();
    }
    at = waits ? std::next(at) : known_.erase(at);
  }
}

void content_holes::tell(const content_id& id, const problem& now) {
  auto build = [id, now](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto c, newest.find<content>(id));
    if (!c || !(now.any() ? waits_for_packing(c->value) : has_holes(c->value))
        || c->value.problem.message == now.message)
      return t;
    auto after = c->value;
    after.problem = now;
    t.update(*c, after);
    t.say(event_kind::content_problem, id.value, after.owner, {fact("message", now.message)});
    return t;
  };
  domain_.commits.commit_or_report(self_, "cannot record a content's missing blocks", build);
}

} // namespace weir
