#include "node/operations/events/transactions.hpp"

#include "actors/model/credentials/grants.hpp"
#include "actors/model/ffs/webhook_rules.hpp"
#include "actors/shown_records.hpp"
#include "node/operations/schema/input.hpp"

#include <algorithm>

namespace weir::schema {

template <>
const type& type_of<event_kind>() {
  static const type made{.is = type::kind::text, .text = [](const void* p, std::string&) {
                           return to_string(*static_cast<const event_kind*>(p));
                         }};
  return made;
}

void describe(builder& f, event& e) {
  f.named("Event");
  f("kind", e.kind);
  f("subject", e.subject);
  f("owner", e.owner);
  f("fields", e.fields);
}

} // namespace weir::schema

namespace weir::api {

void record_change::describe(schema::builder& f) {
  f.named("Change");
  f("table", table);
  f("key", key);
  f("record", record);
}

void transaction_view::describe(schema::builder& f) {
  f.named("Transaction");
  f("revision", rev);
  f("previous", previous, "In a stream: the revision that was sent before this one.").omit_empty();
  f("time", time);
  f("events", events);
  f("changes", changes, "In a stream with `records`.").omit_empty();
}

bool event_filter::is_granted(const event& e) const {
  const auto kind = to_string(e.kind);
  if (kind.starts_with("grant."))
    return std::ranges::count(e.fields, records::fact("user", who.owner)) > 0;
  if (!newest || !(kind.starts_with("entry.") || kind.starts_with("collection.")))
    return false;
  const auto through = credentials::caller_for_collection(who, *newest(), e.subject);
  return through && through->sees(e.owner); // a grant that cannot be read shows nothing
}

std::vector<record_change> event_filter::changes_of(const committed& t) const {
  const record_viewer viewer{who, t, newest};
  std::vector<record_change> changes;
  for (const auto& m : t.mutations)
    if (const auto* row = find_shown_record(m.table))
      if (auto change = row->show(viewer, m))
        changes.push_back({std::string{records::table_name(m.table)}, std::move(change->key), change->record});
  return changes;
}

std::optional<transaction_view> event_filter::view_of(const committed& t) const {
  transaction_view view{t.rev, {}, t.time};
  std::ranges::copy_if(t.events, std::back_inserter(view.events), [this](const event& e) { return shows(e); });
  if (with_records && (!view.events.empty() || (wanted.kinds.empty() && wanted.subjects.empty())))
    view.changes = changes_of(t);
  if (view.events.empty() && (!view.changes || view.changes->empty()))
    return std::nullopt;
  return view;
}

result<std::vector<event_kind>> parse_event_kinds(const std::vector<std::string>& names) {
  std::set<event_kind> kinds;
  for (const auto& name : names) {
    if (name == ffs::alerts) {
      WEIR_TRY(const auto alerts, ffs::webhook_kinds({name}));
      kinds.insert(alerts.begin(), alerts.end());
      // No instance's webhook gets these.
      kinds.insert({event_kind::member_silent, event_kind::member_failed, event_kind::member_diverged,
                    event_kind::catalog_problem, event_kind::warm_problem});
      continue;
    }
    const auto group = name.ends_with(".*") ? name.substr(0, name.size() - 2) : name;
    std::vector<std::string_view> others;
    for (const auto& e : event_catalogue())
      if (e.name == name || e.name.substr(0, e.name.find('.')) == group)
        kinds.insert(e.kind);
      else
        others.push_back(e.name);
    if (others.size() == event_catalogue().size())
      return fail(errc::invalid_argument, schema::unknown_name("event", name, others).message, name);
  }
  return std::vector<event_kind>{kinds.begin(), kinds.end()};
}

void event_selector::describe(schema::builder& f) {
  f("kind", kinds, "Only these events (job.done), groups of events (job), or `alerts`.");
  f("subject", subject, "Only events about the object with this id.");
}

result<event_filter> event_selector::filter(const caller& who) const {
  event_filter made{who};
  WEIR_TRY(made.wanted.kinds, parse_event_kinds(kinds));
  if (!subject.empty())
    made.wanted.subjects = {subject};
  return made;
}

} // namespace weir::api
