// Deal records, independent of jobs; what instances hold, and what nobody asked for.
#include "actors/support/quota.hpp"
#include "node/ffs/desk.hpp"
#include "node/operations/ffs/known_cid.hpp"
#include "node/operations/ffs/retrieval_page.hpp"

namespace weir::ffs {

namespace {

/// Staged before that time, and no job needs it.
result<bool> is_stale(const records::reader& r, const content& x, unix_ms before) {
  auto of = instance_of(x.owner);
  if (x.use != content_use::stage || x.state != content_state::stored || x.created >= before || of.value.empty())
    return false;
  WEIR_TRY(auto e, r.find<cid_entry>({of, x.cid}));
  return !e || (e->value.queued.value.empty() && e->value.running.value.empty());
}

/// A part of the contents at a time: whoever asks has others to hear, too.
struct stale_search {
  static constexpr std::size_t looked_at_once = 2000;

  unix_ms before;
  std::optional<content_id> after;
  std::vector<content> found;
  bool ended = false;

  status step(const records::reader& r) {
    WEIR_TRY(auto some, r.list<content>(looked_at_once, after));
    for (auto& x : some) {
      WEIR_TRY(const bool old, is_stale(r, x.value, before));
      after = x.value.id;
      if (old)
        found.push_back(std::move(x.value));
    }
    ended = some.size() < looked_at_once;
    return {};
  }
};

/// What instances keep hot, then what they staged; a part at a time.
struct pinned_search {
  static constexpr std::size_t looked_at_once = 2000;

  std::optional<records::ffs_cid_key> hot;
  std::optional<content_id> staged;
  std::vector<pinned> found;
  bool all_hot = false, ended = false;

  status step(const records::reader& r) { return all_hot ? look_at_staged(r) : look_at_hot(r); }

private:
  status look_at_hot(const records::reader& r) {
    WEIR_TRY(auto some, r.list<cid_entry>(looked_at_once, hot));
    for (const auto& [e, rev] : some) {
      hot = {e.instance, e.cid};
      if (e.hot.enabled)
        found.push_back({e.cid, e.instance, false, e.hot.since});
    }
    all_hot = some.size() < looked_at_once;
    return {};
  }
  status look_at_staged(const records::reader& r) {
    WEIR_TRY(auto some, r.list<content>(looked_at_once, staged));
    for (const auto& [x, rev] : some) {
      staged = x.id;
      if (x.use == content_use::stage && x.state == content_state::stored)
        found.push_back({x.cid, instance_of(x.owner), true, x.created});
    }
    ended = some.size() < looked_at_once;
    return {};
  }
};

} // namespace

result<page_of<deal_record>> desk::deals(const reader& r, const instance_id& of, const deal_filter& f) const {
  auto wanted = f;
  wanted.cids = by_all_names(f.cids);
  return feed_.page(r, of, wanted);
}

result<quota> desk::used(const reader& r, const instance& of) const {
  WEIR_TRY(auto all, quotas::used(r, *p_.commits.records, {of.id}));
  auto& u = all[of.id];
  return quota{u.bytes, u.jobs, u.spend};
}

result<std::vector<retrieval>> desk::retrievals(const reader& r, const instance_id& of) const {
  std::vector<retrieval> out;
  WEIR_CHECK(r.each<retrieval>([&](stored<retrieval> found) { out.push_back(std::move(found.value)); },
                               {records::encode_prefix(of), {}}));
  return out;
}

result<page_of<retrieval>> desk::retrievals(const reader& r, const instance_id& of,
                                            const rpc::retrieval_wish& wish) const {
  retrieval_filter f;
  WEIR_CHECK(f.only(wish.state));
  f.cids = wish.cids;
  f.since = wish.since;
  f.ascending = wish.ascending;
  f.page = wish.page;
  return retrieval_page(r, of, f);
}

result<std::vector<pinned>> desk::pins(const reader& r) const {
  pinned_search search;
  while (!search.ended)
    WEIR_CHECK(search.step(r));
  return std::move(search.found);
}

void desk::pins(asker who, answer<page_of<pinned>> done) {
  auto search = std::make_shared<pinned_search>();
  auto next = std::make_shared<std::function<void()>>();
  *next = [this, who, search, done, r = look(), weak = std::weak_ptr{next}] {
    if (auto read = search->step(*r); !read)
      return done(read.error());
    if (search->ended)
      return done(page_of<pinned>{std::move(search->found), {}, r->at()});
    run_after(who, p_.commits.timer, {}, [again = weak.lock()] { (*again)(); });
  };
  (*next)();
}

void desk::collect_staged(asker who, unix_ms before, answer<std::vector<cid>> done) {
  auto search = std::make_shared<stale_search>(stale_search{before, {}, {}, false});
  auto gone = std::make_shared<std::vector<cid>>();
  auto next = std::make_shared<std::function<void()>>();
  *next = [this, who, search, gone, done, weak = std::weak_ptr{next}] {
    if (search->found.empty() && search->ended)
      return done(std::move(*gone));
    if (search->found.empty()) {
      if (auto read = search->step(*look()); !read)
        return done(read.error());
      return run_after(who, p_.commits.timer, {}, [again = weak.lock()] { (*again)(); });
    }
    remove_content last{search->found.back().owner, search->found.back().id, true};
    search->found.pop_back();
    ask<content>(who, p_.contents, std::move(last), [gone, done, again = weak.lock()](result<content> removed) {
      if (!removed)
        return done(std::move(removed).error());
      gone->push_back(removed->cid);
      (*again)();
    });
  };
  (*next)();
}

} // namespace weir::ffs
