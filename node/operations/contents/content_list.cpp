#include "node/operations/contents/content_list.hpp"

#include "actors/store/holdings/usage.hpp"
#include "actors/support/search_text.hpp"
#include "messages/types/text.hpp"
#include "node/operations/contents/content_paths.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/records/content_order.hpp"
#include "storage/records/groups/set_counts.hpp"

#include <set>

namespace weir::api {

namespace {

constexpr std::size_t max_named_contents = 200; ///< what fits in a request's target
constexpr std::size_t max_page_paths = 5000;    ///< a page ends with the content that reaches it

/// Sorted ids that include every content of the answer, and the records that the list is true of.
struct owned_contents {
  std::vector<content_id> ids;
  snapshot records;
};

/// The contents that an index has under `part`, after the given id.
template <class Index, class Part>
result<std::vector<content_id>> indexed_ids(const records::reader& r, const Part& part, const std::string& after) {
  std::vector<content_id> ids;
  records::scan_range range{records::encode_prefix(part), {}};
  if (!after.empty())
    range.after = records::encode_key(typename Index::key_type{part, content_id{after}});
  WEIR_CHECK(records::scan_index(r, Index::id, range, [&](std::string_view key, std::string_view, revision) {
    if (auto decoded = records::decode_key<typename Index::key_type>(key))
      ids.push_back(std::get<1>(*decoded));
    return ids.size() < max_examined;
  }));
  return ids;
}

bool is_in_wanted_state(const content_list_request& q, const content& c) {
  return q.state ? c.state == *q.state : q.removed || c.state != content_state::removed;
}

class content_lister {
public:
  content_lister(const caller& who, const content_list_request& q, const records::reader& r,
                 const chain_evidence& chain)
      : who_{who}, q_{q}, records_{r}, limit_{q.ids.empty() ? q.limit : max_named_contents}, deals_{r, local_operator,
                                                                                                    chain} {}

  result<page<content_with_deals>> run(const std::optional<owned_contents>& owned) {
    page_.at = records_.at();
    WEIR_CHECK(fill(owned));
    return std::move(page_);
  }

private:
  status fill(const std::optional<owned_contents>& owned) {
    if (!q_.ids.empty())
      return by_ids({q_.ids.begin(), q_.ids.end()});
    if (!q_.sort.empty())
      return sorted(owned);
    if (q_.cid)
      return by_cid(*q_.cid);
    if (!q_.bucket.empty()) {
      WEIR_TRY(const auto ids, indexed_ids<records::bucket_contents>(records_, bucket_id{q_.bucket}, q_.after));
      return by_ids(ids);
    }
    if (owned)
      return by_ids({std::ranges::upper_bound(owned->ids, content_id{q_.after}), owned->ids.end()});
    return scan_page<content>(
        records_, range_after(q_.after), limit_, page_, [this](content& c) { return take(c); },
        [](const content& c) { return c.id.value; }, [this] { return paths_ >= max_page_paths ? max_examined : 0; });
  }

  status take(content& c) {
    if (!is_in_wanted_state(q_, c) || !who_.sees(c.owner))
      return {};
    WEIR_TRY(const bool is_match, matches(c));
    if (!is_match)
      return {};
    WEIR_TRY(const bool shown, q_.standalone ? is_standalone(records_, c.id) : true);
    if (!shown)
      return {};
    WEIR_TRY(auto item, q_.brief ? content_with_deals{std::move(c)} : deals_.join(std::move(c)));
    if (!q_.brief) {
      WEIR_TRY(item.paths, paths_of(records_, item.id));
    }
    paths_ += item.paths.size();
    if (paths_ >= max_page_paths && q_.ids.empty())
      limit_ = page_.items.size() + 1;
    page_.items.push_back(std::move(item));
    return {};
  }

  result<bool> matches(const content& c) const {
    if (search_.empty() || fold_for_search(c.name).find(search_) != std::string::npos)
      return true;
    const auto text = c.cid.text();
    if (text.starts_with(search_) || text.starts_with(q_.search)) // version 0 is case-sensitive
      return true;
    WEIR_TRY(const auto entries, records_.keys<records::content_entries>(c.id)); // a rename leaves the content's name
    return std::ranges::any_of(entries, [this](const auto& key) {
      return fold_for_search(std::get<2>(key)).find(search_) != std::string::npos;
    });
  }

  status take(const content_id& id) {
    WEIR_TRY(auto found, records_.find<content>(id));
    return found ? take(found->value) : status{};
  }

  status by_ids(const std::vector<content_id>& ids) {
    std::size_t done = 0;
    while (done < std::min(ids.size(), max_examined) && page_.items.size() < limit_)
      WEIR_CHECK(take(ids[done++]));
    if (done < ids.size() || done == max_examined)
      page_.next = ids[done - 1].value;
    return {};
  }

  /// Finds a content under either version of its CID.
  status by_cid(const cid& root) {
    std::vector<content_id> all;
    for (const auto& name : names_of(root)) {
      WEIR_TRY(const auto ids, indexed_ids<records::cid_contents>(records_, name, q_.after));
      all.insert(all.end(), ids.begin(), ids.end());
    }
    std::ranges::sort(all);
    all.resize(std::min(all.size(), max_examined));
    return by_ids(all);
  }

  /// The cursor is a key of the order's index.
  status sorted(const std::optional<owned_contents>& owned) {
    if (q_.cid || !q_.bucket.empty())
      return fail(errc::invalid_argument, "`sort` cannot be combined with `cid` or `bucket`.", q_.sort);
    const auto cursor = from_hex(q_.after);
    if (!cursor)
      return invalid_cursor(q_.after);
    const records::scan_range range{records::encode_prefix(q_.sort), std::string{as_text(*cursor)}};
    std::size_t examined = 0;
    std::string last;
    status taken;
    auto visit = [&](std::string_view key, std::string_view = {}, revision = {}) {
      if (page_.items.size() == limit_ || examined++ == max_examined) {
        page_.next = to_hex(as_bytes(last));
        return false;
      }
      last = key;
      const auto entry = records::decode_key<records::content_order::key_type>(key);
      if (entry && who_.sees(std::get<2>(*entry)))
        taken = take(std::get<3>(*entry));
      return taken.ok();
    };
    if (!owned) {
      WEIR_CHECK(records_.scan_raw(records::content_order::id, range, visit));
      return taken;
    }
    WEIR_TRY(const auto keys, order_keys(owned->ids, range.prefix));
    for (auto key = keys.upper_bound(range.after); key != keys.end() && visit(*key);)
      ++key;
    return taken;
  }

  result<std::set<std::string>> order_keys(const std::vector<content_id>& ids, const std::string& prefix) const {
    std::set<std::string> keys;
    for (const auto& id : ids) {
      WEIR_TRY(const auto found, records_.find<content>(id));
      if (!found)
        continue;
      for (auto& [table, key] : records::index_of(found->value))
        if (table == records::content_order::id && key.starts_with(prefix))
          keys.insert(std::move(key));
    }
    return keys;
  }

  const caller& who_;
  const content_list_request& q_;
  const records::reader& records_;
  std::size_t limit_;
  std::size_t paths_ = 0;
  std::string search_ = fold_for_search(q_.search);
  deal_lookup deals_;
  page<content_with_deals> page_;
};

/// Spares a user with few contents a scan of everybody's.
result<std::optional<owned_contents>> owned_by_caller(const context& c, const content_list_request& q) {
  if (c.who.admin || q.at || !q.ids.empty() || q.cid || !q.bucket.empty())
    return std::optional<owned_contents>{};
  auto newest = c.newest();
  WEIR_TRY(auto ids, accounts::content_ids_of(*newest, c.who.owner, max_examined));
  return ids ? std::optional{owned_contents{*std::move(ids), std::move(newest)}} : std::nullopt;
}

/// Spares a filter that few contents pass a scan of all. Nothing if the sets do not save much.
result<std::optional<owned_contents>> selected_by_sets(const context& c, const content_list_request& q) {
  constexpr std::uint64_t min_saving = 4, max_selected = 100'000;
  std::optional<owned_contents> found;
  if ((!q.state && !q.standalone) || q.at || !q.ids.empty() || q.cid || !q.bucket.empty())
    return found;
  auto state = c.newest();
  std::vector<records::content_set> groups;
  std::vector<content_id> ids;
  std::uint64_t skipped = 0, cost = 0;
  const auto limit = q.sort.empty() ? max_selected : max_examined;
  const auto is_worth_it = [&] { return cost * min_saving < skipped && cost < limit; };
  WEIR_CHECK(records::each_set(*state, [&](records::content_set set) -> result<bool> {
    ++cost;
    const bool can_match = c.who.sees(set.sample.owner) && is_in_wanted_state(q, set.sample);
    if (!set.is_group()) { // these come last
      if (can_match)
        ids.push_back(set.sample.id);
      return is_worth_it();
    }
    WEIR_TRY(const auto owned, can_match&& q.standalone ? records::min_owned_members(*state, set.group())
                                                        : result<std::uint64_t>{std::uint64_t{0}});
    if (can_match && owned < set.count) {
      cost += set.count;
      groups.push_back(std::move(set));
    } else {
      skipped += set.count;
    }
    return cost < limit;
  }));
  if (!is_worth_it())
    return found;
  for (const auto& set : groups) {
    WEIR_TRY(const auto members, records::member_ids(*state, set));
    ids.insert(ids.end(), members.begin(), members.end());
  }
  std::ranges::sort(ids);
  found = {std::move(ids), std::move(state)};
  return found;
}

} // namespace

void content_list_request::describe(schema::builder& f) {
  page_request::describe(f);
  f("state", state, "Only contents in this state.");
  f("bucket", bucket, "Only contents of the bucket with this id.");
  f("cid", cid, "Only contents with this root CID.");
  f("id", ids, "Only the contents with these ids.").at_most(max_named_contents);
  f("q", search, "Only contents whose name or path in a collection contains this text, or whose CID starts with it.");
  f("removed", removed, "Include removed contents.");
  f("standalone", standalone, "Leave out the contents that are part of a collection or a data set.");
  f("sort", sort, "Newest first, largest first, or by name. The default is by id.").one_of("created size name");
}

task<page<content_with_deals>> list_contents(const context& c, const content_list_request& q) {
  auto read = [](const context& c, const content_list_request& q) -> result<page<content_with_deals>> {
    WEIR_TRY(auto owned, selected_by_sets(c, q));
    if (!owned) {
      WEIR_TRY(owned, owned_by_caller(c, q));
    }
    WEIR_TRY(const auto r, owned ? result<snapshot>{owned->records} : c.view(q.at));
    return content_lister{c.who, q, *r, evidence_for(c, q.at)}.run(owned);
  };
  return read_page(c, q, q.state || q.standalone || !q.search.empty() || !q.bucket.empty(), read);
}

} // namespace weir::api
