#include "node/operations/cluster/copy_status.hpp"

#include "actors/cluster/members/member_service.hpp"
#include "actors/cluster/pins/content_moves.hpp"
#include "actors/health/conditions/cluster_survey.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/replicas/batches.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "node/operations/core/pages.hpp"
#include "storage/hash/cid_names.hpp"

#include <set>

namespace weir::api {

using cluster::object_id;
using cluster::replicated_object;

namespace cluster_status_ops {

constexpr std::size_t max_owners = 1000, max_contents = 100;

/// The objects that together make one copy: a pin, a content's blocks, or all of a content's pieces.
using copy_parts = std::vector<object_id>;

result<std::vector<owner_id>> pin_owners(const context& c, const records::reader& state) {
  std::vector<owner_id> owners{c.who.owner};
  for (std::string after; c.who.admin && owners.size() < max_owners;) {
    std::string first;
    WEIR_CHECK(state.scan_raw(table_id::replicated_objects, {"pin/", after},
                              [&](std::string_view key, std::string_view, revision) { return (first = key).empty(); }));
    if (first.empty())
      break;
    const auto owner = cluster::owner_of_pin(object_id{first});
    if (owner != c.who.owner)
      owners.push_back(owner);
    after = cluster::pin_prefix(owner) + '\xff';
  }
  return owners;
}

result<std::vector<copy_parts>> parts_of_cid(const context& c, const records::reader& state, const cid& root) {
  std::vector<copy_parts> found;
  WEIR_TRY(const auto owners, pin_owners(c, state));
  found.reserve(owners.size());
  for (const auto& owner : owners)
    found.push_back({cluster::pin_object(owner, root)});
  if (c.who.admin)
    found.push_back({cluster::piece_object(root)});
  std::size_t contents = 0;
  const auto add = [&](const stored<content>& record) -> result<bool> {
    if (!c.who.sees(record.value.owner))
      return true;
    if (++contents > max_contents)
      return false;
    found.push_back({cluster::content_object(record.value.id)});
    auto& pieces = found.emplace_back();
    if (record.value.local && record.value.state != content_state::removed)
      WEIR_CHECK(state.each<placement>(
          [&](const stored<placement>& p) { pieces.push_back(cluster::piece_object(p.value.piece)); },
          {records::encode_prefix(record.value.id), {}}));
    return true;
  };
  for (const auto& name : names_of(root))
    WEIR_CHECK(each_with_cid(state, name, add));
  return found;
}

/// A content of a batch is shown as if it had its own object, with the batch's copies.
object_view view_in_batch(const object_view& batch, const content& c) {
  auto view = batch;
  view.batch = batch.id;
  static_cast<replicated_object&>(view) = cluster::as_own_object(batch, c);
  return view;
}

result<std::optional<object_view>> find_view(const records::reader& state, const cluster::roster& members,
                                             const object_id& id) {
  const content_id name{cluster::name_of(id)};
  const bool is_content = cluster::kind_of(id) == cluster::object_kind::content;
  WEIR_TRY(const auto replicated_as, is_content ? cluster::find_object_of_content(state, name) : id);
  WEIR_TRY(const auto object, state.find<replicated_object>(replicated_as));
  if (!object)
    return std::optional<object_view>{};
  WEIR_TRY(auto view, view_object(state, members, object->value));
  if (replicated_as == id)
    return std::optional{std::move(view)};
  WEIR_TRY(const auto record, state.get<content>(name));
  return std::optional{view_in_batch(view, record.value)};
}

struct cid_request {
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "The CID of a pin, a content or a piece.").required(); }
};

result<cid_status> read_status(const context& c, const cid& root) {
  WEIR_TRY(auto found, status_of_cid(c, *c.newest(), root));
  if (found.objects.empty())
    return no_such("pin or local content in the cluster", root.text());
  return found;
}

task<cid_status> get(const context& c, const cid_request& q) {
  WEIR_AWAIT_CHECK(after_sync(c));
  co_return read_status(c, q.cid);
}

struct list_request : page_request {
  std::vector<std::string> states;
  void describe(schema::builder& f) {
    page_request::describe(f, false);
    f("state", states, "Only objects in these states.").one_of(object_states).or_single();
  }
};

/// Appends the contents of a batch that follow the request's cursor. If the page fills up first, it returns a cursor
/// into the batch: its id, a slash and a content's id.
result<std::string> list_batch(const records::reader& state, const object_view& batch, const list_request& q,
                               std::vector<object_view>& items) {
  WEIR_TRY(const auto ids, cluster::contents_of(state, batch.id));
  std::string cursor;
  for (const auto& id : ids) {
    if (items.size() == q.limit)
      return cursor;
    if (cursor.assign(batch.id.value).append("/").append(id.value) <= q.after)
      continue;
    WEIR_TRY(const auto record, state.find<content>(id));
    if (record)
      items.push_back(view_in_batch(batch, record->value));
  }
  return std::string{};
}

result<page<object_view>> read_objects(const context& c, const list_request& q) {
  WEIR_CHECK(q.check_present());
  const auto state = c.newest();
  WEIR_TRY(const auto members, read_roster(*c.node->cluster, *state));
  page<object_view> found;
  std::string inside_batch;
  auto take = [&](const replicated_object& o) -> status {
    if (!c.who.sees(o.owner))
      return {};
    WEIR_TRY(auto view, view_object(*state, members, o));
    if (!q.states.empty() && std::ranges::count(q.states, view.state) == 0)
      return {};
    if (cluster::is_batch(o.id)) {
      WEIR_TRY(inside_batch, list_batch(*state, view, q, found.items));
    } else {
      found.items.push_back(std::move(view));
    }
    return {};
  };
  auto after = q.after;
  if (const object_id batch{after.substr(0, after.rfind('/'))}; cluster::is_batch(batch))
    after = batch.value.substr(0, batch.value.size() - 1); // the scan resumes with that batch
  // A cursor names the last object examined, so a user's list must not pass over other owners' objects.
  const records::scan_range range{c.who.admin ? "" : cluster::pin_prefix(c.who.owner), after};
  WEIR_CHECK(
      scan_page<replicated_object>(*state, range, q.limit, found, take, [](const auto& o) { return o.id.value; }));
  if (!inside_batch.empty())
    found.next = inside_batch;
  return found;
}

task<page<object_view>> list(const context& c, const list_request& q) {
  WEIR_AWAIT_CHECK(after_sync(c));
  WEIR_AWAIT(auto found, read_page(c, q, true, read_objects));
  co_return found;
}

task<cid_status> recover(const context& c, const recover_cid_request& q) {
  WEIR_CO_TRY(const auto found, read_status(c, q.cid));
  cluster::recover_objects request{{}, q.only_here};
  for (const auto& object : found.objects)
    if (c.who.sees(object.owner))
      request.ids.push_back(object.batch.value.empty() ? object.id : object.batch);
  WEIR_AWAIT_CHECK(c.ask(std::move(request)));
  co_return read_status(c, q.cid);
}

task<nothing> recover_all(const context& c, const recover_all_request& q) {
  return c.ask(cluster::recover_objects{{object_id{}}, q.only_here});
}

struct member_view {
  std::string id, name, state;
  bool leader = false, api = false, core = false;
  std::uint64_t silent_ms = 0, used = 0, free = 0, queue = 0, rate = 0, copies = 0, mastered = 0;
  schema::map<std::string> tags{}, urls{};
  std::vector<std::string> addresses{};

  void describe(schema::builder& f) {
    f.named("MemberHealth");
    f("id", id);
    f("name", name);
    f("leader", leader);
    f("api", api, "Whether it has the role api.");
    f("core", core);
    f("state", state, "A silent member has failed after --failure-grace.").one_of("healthy draining silent failed");
    f("silentMs", silent_ms, "Since its last heartbeat.");
    f("usedBytes", used);
    f("freeBytes", free);
    f("queue", queue, "Copies that it is fetching or has queued.");
    f("bytesPerSecond", rate);
    f("copies", copies, "The objects that it holds.");
    f("master", mastered, "The objects whose master it is.");
    f("tags", tags);
    f("urls", urls, "Its listeners.");
    f("addresses", addresses, "Of its swarm.");
  }
};

struct health_request {
  bool brief = false;
  void describe(schema::builder& f) { f("brief", brief, "Do not count pins, contents and pieces."); }
};

struct health_view {
  cluster::member_id self;
  std::vector<member_view> members;
  std::uint64_t replicated = 0, replicating = 0, degraded = 0, failed = 0;
  bool complete = true;

  void describe(schema::builder& f) {
    f.named("ClusterHealth");
    f("member", self, "The member that answered.");
    f("members", members);
    f("replicated", replicated, "Pins, contents and pieces in each state.");
    f("replicating", replicating);
    f("degraded", degraded);
    f("failed", failed);
    f("complete", complete, "Always true, because all objects are counted.");
  }
};

member_view view_member(const cluster::candidate& c, const cluster::member_report& report) {
  const auto& m = c.member;
  member_view view{m.id, m.name, health::state_of_member(c)};
  view.addresses = m.addresses;
  view.api = m.api;
  view.core = m.core;
  view.silent_ms = static_cast<std::uint64_t>(report.silent.count());
  view.used = report.number(cluster::metrics::repo_size);
  view.free = report.number(cluster::metrics::free_space);
  view.queue = c.queue_length;
  view.rate = c.bytes_per_second;
  for (const auto& tag : m.tags)
    view.tags.emplace_back(tag.name, tag.value);
  for (const auto& url : m.urls)
    view.urls.emplace_back(url.name, url.value);
  return view;
}

result<health_view> read_health(const context& c, bool brief) {
  const auto state = c.newest();
  WEIR_TRY(const auto members, read_roster(*c.node->cluster, *state));
  WEIR_TRY(const auto elected, state->find<cluster::leader>("leader"));
  auto reports = *components_of(*c.node->cluster).reports();
  health_view health;
  health.self = c.node->cluster->self;
  for (const auto& m : members)
    health.members.emplace_back(view_member(m, reports[m.member.id])).leader =
        elected && elected->value.id == m.member.id;
  if (brief)
    return health;
  WEIR_TRY(auto census, health::take_census(*c.node->cluster, *state));
  health.replicated = census.states["replicated"];
  health.replicating = census.states["replicating"];
  health.degraded = census.states["degraded"];
  health.failed = census.states["failed"];
  for (auto& m : health.members) {
    m.copies = census.copies[m.id];
    m.mastered = census.mastered[m.id];
  }
  return health;
}

task<health_view> health(const context& c, const health_request& q) {
  WEIR_CHECK(require_replication(c));
  return q.brief ? read_health(c, true) : c.run_blocking(pool_lane::read, [c] { return read_health(c, false); });
}

operations table() {
  return {
      define<list>("cluster.status.list", "GET /cluster/status", allow::account_reader,
                   "List the copies of your cluster pins. The operator sees all pins, contents and pieces."),
      define<get>("cluster.status.get", "GET /cluster/status/{cid}", allow::account_reader,
                  "Show which members hold a pin or a content."),
      define<recover>("cluster.recover", "POST /cluster/status/{cid}/recover", pin_writer,
                      "Make the members check their copies of a CID, and retry failed fetches now."),
      define<recover_all>("cluster.recoverAll", "POST /cluster/recover", allow::admin,
                          "Make the members check all their copies, and retry failed fetches now."),
      define<cluster::rebalance_request>(
          "cluster.rebalance", "POST /cluster/rebalance", allow::admin,
          "Move copies to the members that they would go to today, by tags and free space.",
          {.description = "The copies move in the background. GET /cluster/health shows the progress."}),
      define<cluster::move_contents_request>(
          "cluster.move", "POST /cluster/move", allow::admin,
          "Give a member a copy of some contents, in place of another member's.",
          {.description = "The contents that share their pieces move too, in the background. A later repair or "
                          "rebalancing may move them again."}),
      define<health>("cluster.health", "GET /cluster/health", allow::admin,
                     "Show the members' health and disks, and the progress of replication."),
  };
}

} // namespace cluster_status_ops

result<std::vector<object_id>> objects_of_cid(const context& c, const records::reader& state, const cid& root) {
  WEIR_TRY(const auto all, cluster_status_ops::parts_of_cid(c, state, root));
  std::vector<object_id> ids;
  for (const auto& parts : all)
    ids.insert(ids.end(), parts.begin(), parts.end());
  return ids;
}

result<cid_status> status_of_cid(const context& c, const records::reader& state, const cid& root) {
  WEIR_CHECK(require_replication(c));
  WEIR_TRY(const auto members, read_roster(*c.node->cluster, state));
  WEIR_TRY(const auto all, cluster_status_ops::parts_of_cid(c, state, root));
  cid_status found{root, {}, {}, state.at()};
  std::set<cluster::member_id> holders;
  for (const auto& parts : all) {
    std::map<cluster::member_id, std::size_t> held;
    for (const auto& id : parts) {
      WEIR_TRY(auto view, cluster_status_ops::find_view(state, members, id));
      if (!view)
        continue;
      for (const auto& holder : view->holders)
        if (++held[holder] == parts.size())
          holders.insert(holder);
      if (std::ranges::count(found.objects, id, &object_view::id) == 0)
        found.objects.push_back(*std::move(view));
    }
  }
  found.holders.assign(holders.begin(), holders.end());
  return found;
}

} // namespace weir::api
