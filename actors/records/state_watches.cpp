#include "actors/records/state_watches.hpp"

#include "storage/records/group_tables.hpp"
#include "storage/records/groups/group_expansion.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::size_t page_records = 128;
constexpr std::size_t page_bytes = 64u << 10;

std::size_t size_of(const mutation& m) {
  return m.key.size() + (m.value ? m.value->size() : 0);
}

} // namespace

void state_watches::add(id name, open_state_watch wish, revision head) {
  auto& w = watches_.add(name);
  w.tables = std::move(wish.tables);
  w.prefix = std::move(wish.prefix);
  w.filling = !wish.after;
  w.cursor = w.told = wish.after.value_or(head);
  w.level = !w.filling && w.cursor == head;
  for (auto table : w.tables)
    index_.add(name, table, w.prefix);
  watches_.enqueue(name, w);
}

void state_watches::remove(id name) {
  auto* w = watches_.find(name);
  if (!w)
    return;
  for (auto table : w->tables)
    index_.remove(name, table, w->prefix);
  watches_.remove(name);
}

bool state_watches::covers(const watch& w, const mutation& m) {
  return std::ranges::find(w.tables, m.table) != w.tables.end() && m.key.starts_with(w.prefix);
}

/// The newest state takes the place of an older one.
void state_watches::take(watch& w, const mutation& m, revision rev) {
  std::erase_if(w.due, [&](const state_change& c) { return c.table == m.table && c.key == m.key; });
  w.due.push_back({m.table, m.key, m.value, rev});
}

void state_watches::touch(id name, watch& w, const mutation& m, revision rev) {
  if (!w.level || rev <= w.cursor)
    return; // behind; or it was further already when it began
  if (w.busy) {
    watches_.miss(w, rev, size_of(m));
    return;
  }
  if (w.due.empty())
    touched_.push_back(name);
  take(w, m, rev);
}

/// Expands groups if any watch covers contents.
committed_ptr state_watches::with_member_rows(const committed_ptr& entry) {
  auto expanded = index_.has(table_id::contents) ? records::expand(*store_, entry) : entry;
  if (expanded)
    return *std::move(expanded);
  for (auto& [name, w] : watches_)
    if (std::ranges::count(w.tables, table_id::contents) > 0)
      w.failed = expanded.error();
  return entry;
}

void state_watches::announce(std::span<const committed_ptr> entries) {
  for (auto& entry : entries)
    for (const auto expanded = with_member_rows(entry); const auto& m : expanded->mutations)
      index_.each(m.table, m.key, [&](id name) { touch(name, watches_.at(name), m, entry->rev); });
  for (auto name : std::exchange(touched_, {}))
    tell(name, watches_.at(name), entries.back()->rev);
}

void state_watches::tell(id name, watch& w, revision upto) {
  if (w.failed) {
    end(name, w, *w.failed);
    return;
  }
  w.busy = true;
  w.told = upto;
  w.bytes = 0;
  deliver_(name, {std::exchange(w.due, {}), upto});
}

void state_watches::end(id name, const watch& w, const error& why) {
  state_batch last{{}, w.cursor, why};
  remove(name);
  deliver_(name, std::move(last));
}

void state_watches::acknowledge(id name, const log_tail& log, revision head) {
  auto take_all = [this](watch& w, const committed_ptr& entry) {
    for (const auto expanded = with_member_rows(entry); const auto& m : expanded->mutations)
      if (covers(w, m))
        take(w, m, entry->rev);
  };
  if (watches_.acknowledge(name, log, take_all))
    tell(name, watches_.at(name), head);
}

void state_watches::step(const log_tail& log, revision head) {
  auto [name, w] = watches_.next();
  if (w->filling)
    return go_on_filling(name, *w, head);
  watches_.carry(
      w->cursor, log, head,
      [&, from = w->cursor](const committed_ptr& entry) { gather(*with_member_rows(entry), from); },
      [&](id who, watch& of) { tell(who, of, of.cursor); },
      [&](id who, watch& of, const error& why) { end(who, of, why); });
}

/// What was written again later is left out: that is told when the watch comes there. If the records cannot say it, it
/// is told now, too.
void state_watches::gather(const committed& entry, revision from) {
  for (auto& m : entry.mutations) {
    std::optional<bool> old;
    index_.each(m.table, m.key, [&](id name) {
      auto& w = watches_.at(name);
      if (!watches_.carries(w, from, entry.rev))
        return;
      if (!old)
        old = store_->superseded(m.table, m.key, entry.rev).value_or(false);
      if (*old)
        return;
      take(w, m, entry.rev);
      w.bytes += size_of(m);
    });
  }
}

void state_watches::go_on_filling(id name, watch& w, revision head) {
  watches_.leave_queue(w);
  auto page = fill(w);
  if (!page)
    return end(name, w, page.error());
  w.level = !w.filling && w.cursor >= head;
  w.busy = !page->changes.empty();
  w.told = w.cursor;
  if (w.busy)
    deliver_(name, *std::move(page));
  else
    watches_.enqueue(name, w);
}

/// The newest state for the first page, which is mostly all: the watch begins there. What comes behind is read as
/// of that revision, at the cost of the table's history. What changed since is followed, so the pages fit together.
result<std::shared_ptr<const records::reader>> state_watches::state_of(watch& w) const {
  if (w.table != 0 || !w.last.empty())
    return store_->view_at(w.cursor);
  auto newest = store_->snapshot();
  w.cursor = std::max(w.cursor, newest->at());
  return newest;
}

result<state_batch> state_watches::fill(watch& w) const {
  state_batch page;
  WEIR_TRY(auto state, state_of(w));
  std::size_t bytes = 0;
  for (; w.table < w.tables.size(); ++w.table, w.last.clear()) {
    bool full = false;
    auto take = [&](std::string_view key, std::string_view value, revision rev) {
      page.changes.push_back({w.tables[w.table], std::string{key}, std::string{value}, rev});
      bytes += key.size() + value.size();
      full = page.changes.size() >= page_records || bytes >= page_bytes;
      return !full;
    };
    WEIR_CHECK(state->scan_raw(w.tables[w.table], {w.prefix, w.last}, take));
    for (auto& change : page.changes)
      if (change.table == table_id::contents && change.value && !records::group_of_row(*change.value).empty()) {
        WEIR_TRY(const auto member, records::read_content(*state, change.key, *change.value, change.rev));
        change.value = records::encode(member.value);
        change.rev = member.rev;
      }
    if (full) {
      w.last = page.changes.back().key;
      return page;
    }
  }
  w.filling = false;
  page.upto = w.cursor;
  return page;
}

} // namespace weir
