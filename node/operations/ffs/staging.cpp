// The data that instances hold on this node, staged or hot, and the collection of stale staged data.
#include "node/operations/core/pages.hpp"

#include "storage/records/groups/content_groups.hpp"

namespace weir::schema {

void describe(builder& f, ffs::pinned& p) {
  f("cid", p.cid);
  f("instance", p.instance);
  f("staged", p.staged, "Otherwise a config keeps it hot.");
  f("since", p.since);
}

} // namespace weir::schema

namespace weir::api::ffs_staging_ops {

bool is_staged(const content& x) {
  return x.use == content_use::stage && x.state == content_state::stored;
}

/// In the order of their ids. A staged content is never in a group.
result<std::vector<content>> staged_contents(const records::reader& r) {
  std::vector<content> found;
  WEIR_CHECK(records::each_loose_set(r, [&found](records::content_set set) -> result<bool> {
    if (is_staged(set.sample))
      found.push_back(std::move(set.sample));
    return true;
  }));
  std::ranges::sort(found, {}, &content::id);
  return found;
}

task<page<ffs::pinned>> list_pinned(const context& c, const no_request&) {
  return c.run_blocking(pool_lane::read, [r = c.newest()]() -> result<page<ffs::pinned>> {
    page<ffs::pinned> found{{}, {}, r->at()};
    WEIR_CHECK(r->each<ffs::cid_entry>([&](const stored<ffs::cid_entry>& e) {
      if (e.value.hot.enabled)
        found.items.push_back({e.value.cid, e.value.instance, false, e.value.hot.since});
    }));
    WEIR_TRY(const auto staged, staged_contents(*r));
    for (const auto& x : staged)
      found.items.push_back({x.cid, ffs::instance_of(x.owner), true, x.created});
    return found;
  });
}

struct collect_request {
  std::int64_t older_than = 3'600'000;
  void describe(schema::builder& f) {
    f("olderThan", older_than, "Keep what was staged within this time. The default is 1h.")
        .in(schema::unit::duration_ms);
  }
};

result<std::vector<content>> staged_before(const records::reader& r, unix_ms cutoff) {
  WEIR_TRY(auto found, staged_contents(r));
  std::erase_if(found,
                [cutoff](const content& x) { return x.created >= cutoff || ffs::instance_of(x.owner).value.empty(); });
  return found;
}

result<bool> is_unused_stage(const records::reader& r, const content& x) {
  WEIR_TRY(const auto current, r.find<content>(x.id));
  WEIR_TRY(const auto entry, r.find<ffs::cid_entry>({ffs::instance_of(x.owner), x.cid}));
  const bool needed = entry && !(entry->value.queued.value.empty() && entry->value.running.value.empty());
  return !needed && current && is_staged(current->value);
}

/// Checks right before each removal that no job needs the content.
task<page<cid>> collect(const context& c, const collect_request& q) {
  const unix_ms cutoff{c.now().value - q.older_than + (q.older_than == 0 ? 1 : 0)};
  WEIR_AWAIT(const auto stale,
             c.run_blocking(pool_lane::read, [r = c.newest(), cutoff] { return staged_before(*r, cutoff); }));
  page<cid> removed;
  for (const auto& x : stale) {
    WEIR_CO_TRY(const bool unused, is_unused_stage(*c.newest(), x));
    if (!unused)
      continue;
    WEIR_AWAIT_CHECK(c.ask(ask_time, c.node->actors.content, remove_content{x.owner, x.id, true}));
    removed.items.push_back(x.cid);
  }
  removed.at = c.newest()->at();
  co_return removed;
}

operations table() {
  return {
      define<list_pinned>("ffs.pinned", "GET /ffs/pinned", allow::admin,
                          "List the CIDs that instances have staged or keep hot."),
      define<collect>("ffs.gc", "POST /ffs/gc", allow::admin, "Remove staged data that no job needs.",
                      {.description = "The response lists the removed CIDs."}),
  };
}

} // namespace weir::api::ffs_staging_ops
