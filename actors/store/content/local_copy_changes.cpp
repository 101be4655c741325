#include "actors/store/content/local_copy_changes.hpp"

#include "actors/model/pieces/borrowed.hpp"
#include "actors/store/content/changes.hpp"

#include <algorithm>

namespace weir {

namespace {

status change_share(const records::reader& state, const set_share& share, bool local, transaction_builder& t,
                    event_kind kind, const std::function<records::facts(const content&)>& facts_of) {
  const auto changed = [local](content c) {
    c.local = local;
    return c;
  };
  if (share.is_whole()) {
    records::update_set(t, share.set, changed(share.set.sample));
    records::say_for_set(t, share.set, kind, facts_of(share.set.sample));
    return {};
  }
  for (const auto& id : share.ids) {
    WEIR_TRY(const auto member, state.get<content>(id));
    t.update(member, changed(member.value));
    t.say(kind, id.value, member.value.owner, facts_of(member.value));
  }
  return {};
}

} // namespace

status each_share(const records::reader& state, std::span<const content_id> ids,
                  const std::function<result<bool>(set_share)>& visit) {
  std::vector<bool> is_visited(ids.size());
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (is_visited[i])
      continue;
    WEIR_TRY(auto set, records::find_set(state, ids[i].value));
    if (!set)
      continue;
    WEIR_TRY(auto members, records::member_ids(state, *set, set->count));
    std::erase_if(members, [&](const content_id& id) {
      const auto found = std::ranges::lower_bound(ids, id);
      if (found == ids.end() || *found != id)
        return true;
      is_visited[static_cast<std::size_t>(found - ids.begin())] = true;
      return false;
    });
    WEIR_TRY(const bool goes_on, members.empty() ? result<bool>{true} : visit({*std::move(set), std::move(members)}));
    if (!goes_on)
      break;
  }
  return {};
}

result<std::uint64_t> size_of(const records::reader& state, const set_share& share) {
  if (share.is_whole())
    return share.set.size;
  std::uint64_t size = 0;
  for (const auto& id : share.ids) {
    WEIR_TRY(const auto member, state.get<content>(id));
    size += member.value.size;
  }
  return size;
}

status check_offloadable(const records::reader& state, const content_set& set) {
  content unused;
  WEIR_CHECK(offload(state, {{}, set.sample.id}, unused));
  return {};
}

status offload_share(const records::reader& state, const set_share& share, bool force, transaction_builder& t) {
  return change_share(state, share, false, t, event_kind::content_offloaded, [force](const content& c) {
    records::facts fields{records::fact("cid", c.cid), records::fact("size", c.size)};
    if (force)
      fields.push_back(records::fact("forced", true));
    return fields;
  });
}

status restore_share(const records::reader& state, const set_share& share, transaction_builder& t) {
  return change_share(state, share, true, t, event_kind::content_restored,
                      [](const content& c) { return records::facts{records::fact("cid", c.cid)}; });
}

result<transaction_builder> offload_borrowed(const records::reader& state, const records::record_store& local,
                                             std::span<const content_id> ids, bool settles_offloaded,
                                             std::vector<content_id>& settled) {
  transaction_builder t;
  settled.assign(ids.begin(), ids.end());
  std::erase_if(settled, [&local](const content_id& id) { return !is_borrowed(local, id); }); // restored meanwhile
  std::set<content_id> waiting;
  WEIR_CHECK(each_share(state, settled, [&](const set_share& share) -> result<bool> {
    const auto& c = share.set.sample;
    if (c.local && check_offloadable(state, share.set))
      WEIR_CHECK(offload_share(state, share, false, t));
    else if (c.local || (c.state != content_state::removed && !settles_offloaded))
      waiting.insert(share.ids.begin(), share.ids.end());
    return true;
  }));
  std::erase_if(settled, [&waiting](const content_id& id) { return waiting.contains(id); });
  WEIR_CHECK(records::group_contents(state, t));
  return t;
}

} // namespace weir
