#include "node/operations/events/transactions.hpp"

#include "actors/ffs/webhooks/webhook_rules.hpp"
#include "node/operations/schema/input.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/belongings.hpp"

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

namespace {

std::string key_text(const std::string& key) {
  return key;
}
std::string key_text(std::uint32_t key) {
  return std::to_string(key);
}
std::string key_text(const cid& key) {
  return key.text();
}
std::string key_text(const address& key) {
  return filecoin::to_text(key);
}
template <class Tag>
std::string key_text(const strong<Tag, std::string>& key) {
  return key.value;
}
template <class First, class Second>
std::string key_text(const std::tuple<First, Second>& key) {
  return key_text(std::get<0>(key)) + "/" + key_text(std::get<1>(key));
}

/// Whether a caller who is not the operator may see the change. `record` is null for a deletion.
template <class Record, class Key>
bool visible_to_user(const event_filter& f, const Key& key, const Record* record) {
  const auto& who = f.who;
  if constexpr (std::is_same_v<Record, provider>)
    return true;
  else if constexpr (std::is_same_v<Record, content>)
    return record && who.sees(record->owner);
  else if constexpr (std::is_same_v<Record, bucket>)
    return record && who.sees(*record);
  else if constexpr (std::is_same_v<Record, deal>) // the deals of whole pieces are the node's
    return record && f.newest && records::belongings{*f.newest(), who.owner}.ordered(*record).value_or(false);
  else if constexpr (std::is_same_v<Record, ffs::instance>)
    return who.sees(ffs::owner_of(key));
  else if constexpr (std::is_same_v<Record, ffs::webhook>)
    return who.sees(ffs::owner_of(std::get<0>(key))) && authorize(who, allow::tenant_admin);
  else if constexpr (std::is_same_v<Record, ffs::cid_entry> || std::is_same_v<Record, ffs::retrieval>)
    return who.sees(ffs::owner_of(std::get<0>(key)));
  else
    return false;
}

template <class Record>
void add_change(const event_filter& f, const mutation& m, std::vector<record_change>& to) {
  if (m.table != records::table_of<Record>::id)
    return;
  const auto key = records::decode_key<typename records::table_of<Record>::key_type>(m.key);
  std::shared_ptr<const Record> record;
  if (m.value) {
    auto decoded = records::decode<Record>(*m.value);
    if (!decoded)
      return;
    record = std::make_shared<const Record>(*std::move(decoded));
  }
  if (key && (f.who.admin || visible_to_user(f, *key, record.get())))
    to.push_back({std::string{records::table_name(m.table)},
                  key_text(*key),
                  {record ? &schema::type_of<Record>() : nullptr, record}});
}

template <class... Records>
void add_change_of(const event_filter& f, const mutation& m, std::vector<record_change>& to) {
  (add_change<Records>(f, m, to), ...);
}

} // namespace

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

/// Jobs and logs have their own watches. Tokens and indexes are never shown.
std::vector<record_change> event_filter::changes_of(const committed& t) const {
  std::vector<record_change> changes;
  for (const auto& m : t.mutations)
    add_change_of<content, bucket, piece, placement, deal, provider, selection, wallet_address, chain_message,
                  ffs::instance, ffs::cid_entry, ffs::retrieval, ffs::webhook>(*this, m, changes);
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
      kinds.insert({event_kind::member_silent, event_kind::member_failed, event_kind::member_diverged});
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
