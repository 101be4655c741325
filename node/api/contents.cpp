// Contents as resources: list, look, change, offload, restore, remove, explain.
#include "node/api/endpoints.hpp"
#include "node/api/gateway/kept.hpp"
#include "node/api/join.hpp"
#include "node/api/lists.hpp"
#include "node/operations/summary/tally.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/records/content_order.hpp"

#include <set>

namespace weir::api {

namespace {

constexpr std::size_t max_named = 200; ///< what a request's target has room for

struct content_filter {
  caller who;
  std::optional<content_state> state;
  std::string words; // lower case
  bool removed = false;

  bool keeps(const content& c) const {
    if (!who.sees(c.owner) || (state && c.state != *state))
      return false;
    if (c.state == content_state::removed && !state && !removed)
      return false;
    return words.empty() || lower(c.name).find(words) != std::string::npos || c.cid.text().starts_with(words);
  }
};

result<content_filter> filter_of(const call& c) {
  content_filter f{c.who, {}, lower(c.param("q")), c.param("removed") == "1"};
  auto state = c.param("state");
  if (!state.empty()) {
    f.state = state_from_name<content_state>(state);
    if (!f.state)
      return fail(errc::invalid_argument, "There is no such state of a content.", state);
  }
  return f;
}

/// All that the caller has, by their ids, and the records as they were then.
struct own_contents {
  std::vector<content_id> ids;
  snapshot then;
};
using known_contents = std::optional<own_contents>;

/// The contents that an index names, behind `after`.
template <class Index, class Part>
result<std::vector<content_id>> indexed(const records::reader& r, const Part& part, const std::string& after) {
  std::vector<content_id> ids;
  records::scan_range range{records::encode_prefix(part), {}};
  if (!after.empty())
    range.after = records::encode_key(typename Index::key_type{part, content_id{after}});
  WEIR_CHECK(r.scan_raw(Index::id, range, [&](std::string_view key, std::string_view, revision) {
    if (auto k = records::decode_key<typename Index::key_type>(key))
      ids.push_back(std::get<1>(*k));
    return ids.size() < max_looked_at;
  }));
  return ids;
}

result<std::string> list_of(const records::reader& r, const page& p, const content_filter& f,
                            const std::vector<content_id>& ids) {
  json::writer w;
  begin_list(w);
  joiner join{r};
  std::size_t taken = 0;
  std::string last, next;
  for (const auto& id : ids) {
    if (taken == p.limit) {
      next = last;
      break;
    }
    last = id.value;
    WEIR_TRY(auto found, r.find<content>(id));
    if (!found || !f.keeps(found->value))
      continue;
    ++taken;
    WEIR_CHECK(join.write_content(w, found->value));
  }
  if (ids.size() == max_looked_at && next.empty())
    next = last;
  end_list(w, next, r.at());
  return w.take();
}

result<std::string> list_all(const records::reader& r, const page& p, const content_filter& f) {
  joiner join{r};
  status wrong;
  auto write = [&](json::writer& w, const content& c) {
    if (auto s = join.write_content(w, c); !s)
      wrong = s;
  };
  auto after = p.after.empty() ? std::nullopt : std::optional{content_id{p.after}};
  auto text = list_page<content>(
      r, p, after, [&](const content& c) { return f.keeps(c); }, write, [](const content& c) { return c.id.value; });
  if (!wrong)
    return wrong.error();
  return text;
}

/// Whichever version of its CID a content was made with.
result<std::vector<content_id>> with_root(const records::reader& r, const cid& root, const std::string& after) {
  std::vector<content_id> all;
  for (const auto& name : names_of(root)) {
    WEIR_TRY(auto ids, indexed<records::cid_contents>(r, name, after));
    all.insert(all.end(), ids.begin(), ids.end());
  }
  std::ranges::sort(all);
  all.resize(std::min(all.size(), max_looked_at));
  return all;
}

/// A page in an order of its own; `next` is a place in it.
struct ordered_page {
  const records::reader& r;
  const page& wanted;
  const content_filter& keeps;
  joiner join{r};
  json::writer w;
  std::size_t looked = 0, taken = 0;
  std::string last, next;
  status wrong;

  bool take(std::string_view key) {
    if (taken == wanted.limit || looked == max_looked_at) {
      next = to_hex(as_bytes(last));
      return false;
    }
    ++looked;
    last = key;
    auto place = records::decode_key<records::content_order::key_type>(key);
    if (place && keeps.who.sees(std::get<2>(*place)))
      wrong = write(std::get<3>(*place));
    return wrong.ok();
  }
  status write(const content_id& id) {
    WEIR_TRY(auto found, r.find<content>(id));
    if (!found || !keeps.keeps(found->value))
      return {};
    ++taken;
    return join.write_content(w, found->value);
  }
};

/// The places of some contents in an order.
result<std::set<std::string>> places_of(const records::reader& r, const std::vector<content_id>& ids,
                                        const std::string& order) {
  std::set<std::string> found;
  for (const auto& id : ids) {
    WEIR_TRY(auto c, r.find<content>(id));
    if (!c)
      continue;
    for (auto& [table, key] : records::index_of(c->value))
      if (table == records::content_order::id && key.starts_with(records::encode_prefix(order)))
        found.insert(std::move(key));
  }
  return found;
}

result<std::string> list_in_order(const records::reader& r, const page& p, const content_filter& f,
                                  const std::string& order, const known_contents& own) {
  if (order != "created" && order != "size" && order != "name")
    return fail(errc::invalid_argument, "There is no such order.", order, "created size name");
  auto after = from_hex(p.after);
  if (!after)
    return fail(errc::invalid_argument, "after is what `next` said.", p.after);
  ordered_page found{r, p, f};
  begin_list(found.w);
  if (own) {
    WEIR_TRY(auto places, places_of(r, own->ids, order));
    for (auto next = places.upper_bound(std::string{as_text(*after)}); next != places.end() && found.take(*next);)
      ++next;
  } else {
    WEIR_CHECK(r.scan_raw(records::content_order::id, {records::encode_prefix(order), std::string{as_text(*after)}},
                          [&](std::string_view key, std::string_view, revision) { return found.take(key); }));
  }
  WEIR_CHECK(found.wrong);
  end_list(found.w, found.next, r.at());
  return found.w.take();
}

/// Those that are named, as far as they are there.
result<std::string> list_named(const records::reader& r, page p, const content_filter& f,
                               const std::vector<std::string>& names) {
  if (names.size() > max_named)
    return fail(errc::too_large, "So many contents are not looked up at once.", std::to_string(names.size()),
                std::to_string(max_named));
  p.limit = max_named;
  return list_of(r, p, f, {names.begin(), names.end()});
}

result<std::string> contents_text(const call& c, const known_contents& own) {
  WEIR_TRY(auto r, own ? result<snapshot>{own->then} : c.view());
  WEIR_TRY(auto p, page_of(c));
  WEIR_TRY(auto f, filter_of(c));
  if (auto names = c.x->request().params.all("id"); !names.empty())
    return list_named(*r, p, f, names);
  if (auto order = c.param("sort"); !order.empty()) {
    if (!c.param("cid").empty() || !c.param("bucket").empty())
      return fail(errc::invalid_argument, "The contents of one CID or bucket are few: they have no order.", order);
    return list_in_order(*r, p, f, order, own);
  }
  if (auto text = c.param("cid"); !text.empty()) {
    WEIR_TRY(auto root, cid::parse(text));
    WEIR_TRY(auto ids, with_root(*r, root, p.after));
    return list_of(*r, p, f, ids);
  }
  if (auto bucket = c.param("bucket"); !bucket.empty()) {
    WEIR_TRY(auto ids, indexed<records::bucket_contents>(*r, bucket_id{bucket}, p.after));
    return list_of(*r, p, f, ids);
  }
  if (!own)
    return list_all(*r, p, f);
  return list_of(*r, p, f, {std::ranges::upper_bound(own->ids, content_id{p.after}), own->ids.end()});
}

/// Whoever has few among many is not made to wait until all are looked at. The totals know which, once they have heard
/// of everything; with many of one's own, some are soon found among all.
known_contents known_of(const call& c) {
  auto now = c.node->newest();
  if (c.who.admin || !c.param("at").empty() || c.node->tally->at() != now->at())
    return std::nullopt;
  auto ids = c.node->tally->contents_of(c.who.owner, max_looked_at);
  return ids ? known_contents{{*std::move(ids), std::move(now)}} : std::nullopt;
}

void list_contents(call c) {
  answer_list(c, [own = known_of(c)](const call& asked) { return contents_text(asked, own); });
}

void show_content(call c) {
  auto show = [&]() -> result<std::string> {
    WEIR_TRY(auto r, c.view());
    WEIR_TRY(auto found, find_content(c, *r));
    json::writer w;
    WEIR_CHECK(joiner{*r}.write_content(w, found, true));
    return w.take();
  };
  auto text = show();
  if (good(c, text))
    c.json(200, *std::move(text));
}

void answer_content(const call& c, const content& changed) {
  c.json(200, json::to_json(changed));
}

void patch_content(call c) {
  with_body(c, [](const call& ready, const json::value& body) {
    auto found = find_content(ready, *ready.node->newest());
    if (!good(ready, found))
      return;
    change_content wish{found->owner, found->id, 0, body["name"].string()};
    if (body.has("copies")) {
      auto copies = body["copies"].u64();
      if (!copies || *copies == 0 || *copies > 64)
        return ready.fail(fail(errc::invalid_argument, "copies is a number.", body["copies"].string(), "1 to 64"));
      wish.copies = static_cast<std::uint32_t>(*copies);
    }
    ask(ready, ready.node->contents, wish, [ready](const content& now) { answer_content(ready, now); });
  });
}

void offload(call c) {
  with_body(c, [](const call& ready, const json::value& body) {
    auto found = find_content(ready, *ready.node->newest());
    if (good(ready, found))
      ask(
          ready, ready.node->contents, offload_content{found->owner, found->id, body["force"].boolean()},
          [ready](const content& now) { answer_content(ready, now); }, slow_ask_time);
  });
}

/// The writes that name a content and need no more than that.
template <class Message>
void act_on_content(call c) {
  with_body(c, [](const call& ready, const json::value&) {
    auto found = find_content(ready, *ready.node->newest());
    if (good(ready, found))
      ask(
          ready, ready.node->contents, Message{found->owner, found->id},
          [ready](const content& now) { answer_content(ready, now); }, slow_ask_time);
  });
}

} // namespace

result<content> find_content(const call& c, const records::reader& r) {
  auto id = c.capture("id");
  WEIR_TRY(auto found, r.find<content>(content_id{id}));
  if (!found || !c.who.sees(found->value.owner))
    return fail(errc::not_found, "There is no such content.", id);
  return std::move(found->value);
}

endpoints content_endpoints() {
  return {
      {"GET", "/contents", access::user,
       "The caller's contents with their deals and pieces; those that were removed with `removed=1`, or their state. "
       "`sort`: created (the newest first), size (the largest first) or name. `id`, up to 200 times: those alone.",
       "limit after state bucket cid id q removed sort at", "", 200, "<ContentWithDeals>", list_contents},
      {"GET", "/contents/{id}", access::user, "One content with its deals, pieces and placements.", "at", "", 200,
       "ContentWithPlacements", show_content},
      {"PATCH", "/contents/{id}", access::user, "Changes its name or how many copies are promised.", "", "name copies",
       200, "Content", patch_content},
      {"DELETE", "/contents/{id}", access::user, "Removes it; its deals are not renewed.", "", "", 200, "Content",
       act_on_content<remove_content>},
      {"POST", "/contents/{id}/offload", access::user,
       "Drops the local copy of what has all its promised deals active, after two operators (or the only one) have "
       "passed a retrieval check. `force` skips that check.",
       "", "force", 200, "Content", offload},
      {"POST", "/contents/{id}/restore", access::user, "Brings the local copy back from a provider.", "", "", 200,
       "Content", act_on_content<restore_content>},
  };
}

} // namespace weir::api
