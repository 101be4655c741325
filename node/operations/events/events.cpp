// The journal in pages: transactions with their events.
#include "actors/model/ffs/webhook_rules.hpp"
#include "node/operations/events/transactions.hpp"
#include "storage/records/groups/group_expansion.hpp"

namespace weir::api::event_ops {

constexpr std::size_t max_examined_transactions = 50'000;
/// A page ends after the transaction that reaches this number.
constexpr std::size_t max_expanded_events = 50'000;

struct list_request : event_selector {
  std::optional<revision> from;
  std::uint32_t limit = 100;
  instance_id instance;
  void describe(schema::builder& f) {
    f("from", from, "Start after this revision. The default is the oldest that is kept.");
    f("limit", limit, "Maximum number of transactions. The default is 100.").range(1, 1000);
    event_selector::describe(f);
    f("instance", instance, "Only events that concern this FFS instance, its deals or its addresses.");
  }
};

struct event_page {
  std::vector<transaction_view> items;
  std::optional<revision> next;
  revision oldest, head;
  void describe(schema::builder& f) {
    f("items", items);
    f("next", next, "Pass this as `from` to get the next page. Null on the last page.");
    f("oldest", oldest);
    f("revision", head);
  }
};

/// Whether the filter shows an event that the transaction stores for a group.
result<bool> shows_member_event(const records::record_store& store, const event_filter& filter, const committed& t) {
  for (const auto& stored_event : t.events) {
    if (!records::is_set_event(stored_event))
      continue;
    auto e = stored_event;
    if (filter.shows(e))
      return true;
    for (const auto& subject : filter.wanted.subjects) {
      e.subject = subject;
      if (!filter.shows(e))
        continue;
      WEIR_TRY(const bool is_member, records::has_subject(store, stored_event, t.rev, subject));
      if (is_member)
        return true;
    }
  }
  return false;
}

result<event_page> list(const context& c, const list_request& q) {
  const auto& store = *c.node->commits.records;
  event_page found{{}, {}, store.oldest(), store.head()};
  auto position = q.from.value_or(revision{std::max<std::uint64_t>(found.oldest.value, 1) - 1});
  if (position > found.head) // it is from another data folder
    return fail(errc::invalid_argument, "`from` is later than the newest revision.", std::to_string(position.value),
                std::to_string(found.head.value));
  status filtered;
  WEIR_TRY(auto filter, q.filter(c.who));
  if (!q.instance.value.empty()) {
    if (!c.who.sees(ffs::owner_of(q.instance)))
      return no_such("instance", q.instance.value);
    filter.also = [r = c.newest(), &q, &filtered](const event& e) {
      const auto is_shown = ffs::concerns(*r, q.instance, e);
      if (!is_shown)
        filtered = is_shown.error();
      return is_shown && *is_shown;
    };
  }
  std::size_t examined = 0, expanded = 0;
  auto has_room = [&] {
    return position < found.head && found.items.size() < q.limit && expanded < max_expanded_events;
  };
  while (has_room() && examined < max_examined_transactions) {
    WEIR_TRY(const auto log, store.read_log(position, {1U << 20, q.limit}));
    if (log.empty())
      break;
    for (auto t = log.begin(); t != log.end() && has_room(); ++t, ++examined) {
      position = (*t)->rev;
      WEIR_TRY(const bool expands, shows_member_event(store, filter, **t));
      WEIR_TRY(const auto entry, expands ? records::expand(store, *t) : *t);
      expanded += expands ? entry->events.size() : 0;
      if (auto view = filter.view_of(*entry))
        found.items.push_back(*std::move(view));
    }
  }
  if (!filtered)
    return filtered.error();
  if (position < found.head)
    found.next = position;
  return found;
}

operations table() {
  return {
      define<list>("events.list", "GET /events", allow::reader, "List transactions and their events, oldest first.")};
}

} // namespace weir::api::event_ops
