// The data that instances hold on this node, staged or hot, and the collection of stale staged data.
#include "node/operations/core/pages.hpp"

namespace weir::schema {

void describe(builder& f, ffs::pinned& p) {
  f("cid", p.cid);
  f("instance", p.instance);
  f("staged", p.staged, "Otherwise a config keeps it hot.");
  f("since", p.since);
}

} // namespace weir::schema

namespace weir::api::ffs_staging_ops {

constexpr std::size_t records_per_turn = 2000;

/// Visits a whole table a part at a time, so that the calling thread serves others in between.
template <class Record>
status scan_in_turns(const context& c, const std::function<status(const records::reader&, const Record&)>& visit,
                     const reply<nothing>& done,
                     const std::optional<typename records::table_of<Record>::key_type>& after = {}) {
  const auto r = c.newest();
  WEIR_TRY(const auto some, r->list<Record>(records_per_turn, after));
  for (const auto& record : some)
    WEIR_CHECK(visit(*r, record.value));
  if (some.size() < records_per_turn) {
    done(nothing{});
    return {};
  }
  run_after(c.self, c.node->commits.timer, {},
            [c, visit, done, last = records::table_of<Record>::key(some.back().value)] {
              if (const auto continued = scan_in_turns<Record>(c, visit, done, last); !continued)
                done(continued.error());
            });
  return {};
}

bool is_staged(const content& x) {
  return x.use == content_use::stage && x.state == content_state::stored;
}

status list_pinned(const context& c, const no_request&, const reply<page<ffs::pinned>>& done) {
  auto found = std::make_shared<page<ffs::pinned>>();
  found->at = c.newest()->at();
  auto add_hot = [found](const records::reader&, const ffs::cid_entry& e) {
    if (e.hot.enabled)
      found->items.push_back({e.cid, e.instance, false, e.hot.since});
    return status{};
  };
  auto add_staged = [found](const records::reader&, const content& x) {
    if (is_staged(x))
      found->items.push_back({x.cid, ffs::instance_of(x.owner), true, x.created});
    return status{};
  };
  return scan_in_turns<ffs::cid_entry>(c, add_hot, done.after<nothing>([c, add_staged, found, done](nothing) {
    return scan_in_turns<content>(c, add_staged, done.from<nothing>([found](nothing) { return std::move(*found); }));
  }));
}

struct collect_request {
  std::int64_t older_than = 3'600'000;
  void describe(schema::builder& f) {
    f("olderThan", older_than, "Keep what was staged within this time. The default is 1h.")
        .in(schema::unit::duration_ms);
  }
};

struct collection {
  std::vector<content> stale;
  page<cid> removed;
};

/// Checks right before each removal that no job needs the content.
status remove_next(const context& c, const std::shared_ptr<collection>& work, const reply<page<cid>>& done) {
  for (const auto r = c.newest(); !work->stale.empty();) {
    const auto next = std::move(work->stale.back());
    work->stale.pop_back();
    WEIR_TRY(const auto current, r->find<content>(next.id));
    WEIR_TRY(const auto entry, r->find<ffs::cid_entry>({ffs::instance_of(next.owner), next.cid}));
    const bool needed = entry && !(entry->value.queued.value.empty() && entry->value.running.value.empty());
    if (needed || !current || !is_staged(current->value))
      continue;
    auto removed = [c, work, done](const content& gone) {
      work->removed.items.push_back(gone.cid);
      return remove_next(c, work, done);
    };
    return c.ask(done.after<content>(removed), ask_time, c.node->actors.content,
                 remove_content{next.owner, next.id, true});
  }
  work->removed.at = c.newest()->at();
  done(work->removed);
  return {};
}

status collect(const context& c, const collect_request& q, const reply<page<cid>>& done) {
  const unix_ms cutoff{c.node->clock().value - q.older_than + (q.older_than == 0 ? 1 : 0)};
  auto work = std::make_shared<collection>();
  auto add_stale = [work, cutoff](const records::reader&, const content& x) {
    if (is_staged(x) && x.created < cutoff && !ffs::instance_of(x.owner).value.empty())
      work->stale.push_back(x);
    return status{};
  };
  return scan_in_turns<content>(c, add_stale,
                                done.after<nothing>([c, work, done](nothing) { return remove_next(c, work, done); }));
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
