// How the API shows a replicated object and its copies.
#include "node/operations/cluster/copy_status.hpp"

namespace weir::api {

namespace copy_viewing {

std::string state_of(const object_view& view, const cluster::roster& members) {
  bool pending = false, trying = false;
  for (const auto& copy : view.copies) {
    const auto* c = find_candidate(members, copy.member);
    const bool lacks = copy.allocated && copy.state != "held" && c != nullptr && !c->failed;
    pending = pending || lacks;
    trying = trying || (lacks && copy.state != "failed");
  }
  if (view.holders.empty() && !trying)
    return "failed";
  const auto eligible = std::ranges::count_if(members, [&](const auto& c) { return is_eligible(c, view.id); });
  if (pending)
    return "replicating";
  return std::ssize(view.holders) < std::min<std::int64_t>(view.min_copies, eligible) ? "degraded" : "replicated";
}

} // namespace copy_viewing

void copy_view::describe(schema::builder& f) {
  f.named("Copy");
  f("member", member);
  f("name", name, "Of the member.");
  f("state", state, "A queued copy may be on its way already.").one_of("queued held failed releasing");
  f("allocated", allocated, "False for a copy that is deleted once enough others exist.");
  f("responsive", responsive);
  f("problem", problem, "Why the last fetch failed.");
  f("attempts", attempts);
  f("changed", changed);
}

void object_view::describe(schema::builder& f) {
  f.named("ReplicatedObject");
  f("id", id, "The subject of its events, unless it has a `batch`.");
  f("kind", kind).one_of("pin content piece");
  f("cid", root);
  f("name", pin.name, "Of a pin.");
  f("owner", owner);
  f("bytes", size);
  f("state", state, "Degraded: too few copies, and no member can take one. Failed: no member has a copy.")
      .one_of(object_states);
  f("replicationMin", min, "-1 means every member.");
  f("replicationMax", max);
  f("holders", holders, "The members with a verified copy, without those that have failed.");
  f("allocations", allocations, "The members that should hold a copy.");
  f("master", master);
  f("reason", reason, "Of the last change to its members or options.");
  f("copies", copies);
  f("batch", batch, "Of a content that is copied together with others: the subject of their events.");
}

void cid_status::describe(schema::builder& f) {
  f.named("ClusterStatus");
  f("cid", cid);
  f("holders", holders, "The members with a verified copy, without those that have failed.");
  f("objects", objects, "The pins and contents with this CID. A packed content is replicated as its pieces.");
  f("revision", at);
}

result<object_view> view_object(const records::reader& state, const cluster::roster& members,
                                const cluster::replicated_object& object) {
  constexpr std::array kinds{"pin", "content", "piece"};
  WEIR_TRY(const auto replicas, cluster::replicas_of(state, object.id));
  object_view view{object,
                   kinds.at(static_cast<std::size_t>(cluster::kind_of(object.id))),
                   {},
                   shown_copies(object.min_copies),
                   shown_copies(object.max_copies),
                   {},
                   {}};
  for (const auto& c : members) {
    const auto& id = c.member.id;
    const auto found = std::ranges::find(replicas, id, [](const auto& r) { return r.value.member; });
    const auto info = describe_copy(object.id, id, &object, found == replicas.end() ? nullptr : &found->value);
    if (info.state != "remote")
      view.copies.push_back({info, c.member.name, std::ranges::count(object.allocations, id) > 0, c.responsive});
    if (info.state == "held" && !c.failed)
      view.holders.push_back(id);
  }
  view.state = copy_viewing::state_of(view, members);
  return view;
}

} // namespace weir::api
