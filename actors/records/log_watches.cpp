#include "actors/records/log_watches.hpp"

#include "storage/records/groups/group_expansion.hpp"

namespace weir {

namespace {

bool wants_kind_and_owner(const log_filter& filter, const event& e) {
  return (filter.kinds.empty() || std::ranges::count(filter.kinds, e.kind) > 0)
         && (!filter.owner || *filter.owner == e.owner);
}

} // namespace

void log_watches::add(id name, open_log_watch wish, revision head) {
  auto& w = watches_.add(name);
  w.filter = std::move(wish.filter);
  w.contents = wish.contents;
  w.cursor = w.told = wish.after;
  w.level = wish.after == head;
  index_.add(name, w.filter);
  watches_.enqueue(name, w);
}

void log_watches::remove(id name) {
  auto* w = watches_.find(name);
  if (!w)
    return;
  index_.remove(name, w->filter);
  watches_.remove(name);
}

/// Calls `visit(name, watch)` for whom it interests, once or more.
template <class F>
void log_watches::each_wanting(const committed& entry, F visit) {
  // Regrouping has no events. A watch for all sets still gets it, so that it can keep its counts up to date.
  if (entry.events.empty() && records::needs_expansion(entry))
    index_.candidates({}, [&](id name) {
      auto& w = watches_.at(name);
      if (w.contents == content_events::per_set && w.filter.kinds.empty() && w.filter.subjects.empty()
          && !w.filter.owner)
        visit(name, w);
    });
  for (auto& e : entry.events) {
    index_.candidates(e, [&](id name) {
      auto& w = watches_.at(name);
      if (wants(w.filter, e))
        visit(name, w);
    });
    if (index_.has_subjects() && records::is_set_event(e))
      each_wanting_member(e, entry.rev, visit);
  }
}

/// Visits the watches that have a member of the group among their subjects.
template <class F>
void log_watches::each_wanting_member(const event& set_event, revision at, F visit) {
  const auto offer = [&](id name) {
    auto& w = watches_.at(name);
    if (w.contents != content_events::per_set && wants_kind_and_owner(w.filter, set_event))
      visit(name, w);
  };
  if (const auto members = records::subjects_of(log_.store(), set_event, at)) {
    for (const auto& member : *members)
      index_.each_with_subject(member.value, offer);
  } else { // the expansion reports the error to each watch
    for (const auto& known : watches_)
      offer(known.first);
  }
}

bool log_watches::expands(const watch& w, const committed& entry) {
  if (w.contents == content_events::with_records)
    return records::needs_expansion(entry);
  return w.contents == content_events::per_content && std::ranges::any_of(entry.events, [&w](const event& e) {
           return records::is_set_event(e) && wants_kind_and_owner(w.filter, e);
         });
}

/// Sends the next part of `unsent`. An error ends the watch.
void log_watches::send_expanded(id name, watch& w) {
  auto batch = std::make_shared<log_batch>();
  auto next = w.unsent.begin();
  for (std::size_t size = 0; next != w.unsent.end() && size < max_expanded_bytes; ++next) {
    auto entry = expands(w, **next) ? log_.expand(*next) : *next;
    if (!entry) {
      batch->ended = entry.error();
      break;
    }
    size += records::size_of(**entry);
    batch->entries.push_back(*std::move(entry));
  }
  batch->upto = next == w.unsent.end() ? w.told : revision{(*next)->rev.value - 1};
  w.unsent.erase(w.unsent.begin(), next);
  if (batch->ended.code != errc::none)
    remove(name);
  deliver_(name, batch);
}

void log_watches::announce(std::span<const committed_ptr> entries) {
  if (entries.empty())
    return;
  for (auto& entry : entries)
    each_wanting(*entry, [&, size = records::size_of(*entry)](id name, watch& w) { touch(name, w, entry, size); });
  auto head = entries.back()->rev;
  batch_ptr batch;
  for (auto name : std::exchange(touched_, {}))
    tell(name, watches_.at(name), head, batch);
  if (head.value - quiet_told_.value >= long_silence)
    tell_quiet(head);
}

void log_watches::touch(id name, watch& w, const committed_ptr& entry, std::size_t size) {
  if (!w.level || (!w.due.empty() && w.due.back() == entry))
    return; // behind: it is found in the journal; or two events of one entry
  if (w.busy) {
    if (w.missed.empty() || w.missed.back() != entry->rev)
      watches_.miss(w, entry->rev, size);
    return;
  }
  if (w.due.empty())
    touched_.push_back(name);
  w.due.push_back(entry);
}

void log_watches::tell(id name, watch& w, revision upto, batch_ptr& before) {
  w.bytes = 0;
  w.busy = true;
  w.told = upto;
  if (std::ranges::any_of(w.due, [&w](const committed_ptr& entry) { return expands(w, *entry); })) {
    w.unsent = std::exchange(w.due, {});
    send_expanded(name, w);
    return;
  }
  if (!before || before->upto != upto || before->entries != w.due)
    before = std::make_shared<log_batch>(log_batch{std::move(w.due), upto});
  w.due = {};
  deliver_(name, before);
}

void log_watches::tell_quiet(revision head) {
  quiet_told_ = head;
  auto nothing_new = std::make_shared<log_batch>(log_batch{{}, head});
  for (auto& [name, w] : watches_)
    if (w.level && !w.busy && head.value - w.told.value >= long_silence) {
      w.busy = true;
      w.told = head;
      deliver_(name, nothing_new);
    }
}

void log_watches::acknowledge(id name, const log_tail& log, revision head) {
  if (auto* w = watches_.find(name); w != nullptr && !w->unsent.empty()) {
    send_expanded(name, *w);
    return;
  }
  auto take = [](watch& w, const committed_ptr& entry) { w.due.push_back(entry); };
  batch_ptr batch;
  if (watches_.acknowledge(name, log, take))
    tell(name, watches_.at(name), head, batch);
}

void log_watches::step(const log_tail& log, revision head) {
  const auto from = watches_.next().watch->cursor;
  auto gather = [&](const committed_ptr& entry) {
    each_wanting(*entry, [&, size = records::size_of(*entry)](id, watch& w) {
      if (!watches_.carries(w, from, entry->rev) || (!w.due.empty() && w.due.back() == entry))
        return;
      w.due.push_back(entry);
      w.bytes += size;
    });
  };
  batch_ptr batch;
  watches_.carry(
      from, log, head, gather, [&](id name, watch& w) { tell(name, w, w.cursor, batch); },
      [&](id name, watch& w, const error& why) {
        auto last = std::make_shared<log_batch>(log_batch{{}, w.cursor, why});
        remove(name);
        deliver_(name, last);
      });
}

} // namespace weir
