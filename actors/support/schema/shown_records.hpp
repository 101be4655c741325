#pragma once
// Which records a watch carries, and to which callers. Each domain has a shown_records.cpp with a row for each of its
// tables that has an API view. A table without a row, and a field that its row does not name, never leave the node.
#include "actors/support/schema/records.hpp"
#include "actors/support/service/access.hpp"
#include "storage/records/store.hpp"

#include <functional>

namespace weir {

/// The caller to which a committed transaction is being shown.
struct record_viewer {
  const caller& who;
  const committed& transaction;
  /// May be null. A record whose rule needs a lookup is then not shown.
  const std::function<std::shared_ptr<const records::reader>()>& newest;

  /// Whether the transaction has this event, and the caller may see it. This tells whose a deleted record was.
  bool sees_event(event_kind kind, std::string_view subject) const;
};

/// A record as a transaction left it.
struct shown_change {
  std::string key;
  schema::boxed record; ///< null when it was deleted
};

struct shown_record {
  table_id table{};
  const schema::type* type = nullptr;
  /// Nothing when the viewer may not see the change.
  std::function<std::optional<shown_change>(const record_viewer&, const mutation&)> show;
};

using shown_records = std::vector<shown_record>;

/// What a row shows of its record.
struct shown_fields {
  std::string_view names;      ///< of the record's `fields`, separated by spaces
  std::string_view states{};   ///< the names of the values of the record's enumeration
  bool has_secret_key = false; ///< the key is left out, and so are deletions
};

/// Whether a caller who is not the operator may see the change. `record` is null for a deletion.
template <class Record>
using record_rule = bool (*)(const record_viewer&, const typename records::table_of<Record>::key_type& key,
                             const Record* record);

namespace shown {

template <class Key>
Key& first_of(Key& key) {
  return key; // NOLINT(bugprone-return-const-ref-from-parameter): it cannot bind a temporary
}
template <class First, class... Rest>
const First& first_of(const std::tuple<First, Rest...>& key) {
  return std::get<0>(key);
}

// The usual rules.
inline constexpr auto to_all = [](const record_viewer&, const auto&, const auto*) { return true; };
inline constexpr auto to_owner = [](const record_viewer& v, const auto&, const auto* record) {
  return record != nullptr && v.who.sees(record->owner);
};
/// For a key that begins with the owner.
inline constexpr auto to_key_owner = [](const record_viewer& v, const auto& key, const auto*) {
  return v.who.sees(first_of(key));
};
/// For a key that begins with the key of a Parent, which has the owner.
template <class Parent, class Key, class Record>
bool to_owner_of(const record_viewer& v, const Key& key, const Record*) {
  if (!v.newest)
    return false;
  const auto parent = v.newest()->get<Parent>(first_of(key));
  return parent && v.who.sees(parent->value.owner);
}

template <class Key>
std::string key_text(const Key& key) {
  const auto& of = schema::type_of<Key>();
  std::string buffer;
  return of.is == schema::type::kind::text ? std::string{of.text(&key, buffer)}
                                           : std::to_string(static_cast<std::uint64_t>(of.get(&key)));
}
template <class... Parts>
std::string key_text(const std::tuple<Parts...>& key) {
  return std::apply([](const Parts&... part) { return (... + ("/" + key_text(part))); }, key).substr(1);
}

template <class T>
const schema::type& stored_type(std::string_view states);

/// Describes the members that the `fields` function of a stored type lists.
struct stored_fields {
  schema::builder described;
  std::string_view states;

  template <class T>
  void operator()(std::string_view name, T& member, int /* since */ = 0) {
    described.add(name, &member, stored_type<T>(states), {});
  }
};

template <class T>
concept has_stored_fields = requires(T& value, stored_fields& visitor) {
  T::fields(value, visitor);
};
template <class T>
concept is_stored_list = requires(T& list) {
  list.emplace_back();
};

template <class T>
schema::type make_stored_type(std::string_view states) {
  if constexpr (std::is_enum_v<T>) {
    auto made = schema::enumeration(states);
    made.values.resize(records::enum_size<T>, "unknown");
    return made;
  } else if constexpr (is_stored_list<T>) {
    return schema::list_of<T>(schema::type::kind::list, stored_type<typename T::value_type>(states));
  } else {
    schema::type made{.is = schema::type::kind::object};
    T example{};
    stored_fields visitor{{made, &example}, states};
    T::fields(example, visitor);
    return made;
  }
}

template <class T>
const schema::type& stored_type(std::string_view states) {
  constexpr bool is_described =
      std::disjunction_v<std::is_same<T, problem>, std::is_same<T, deal_state>, std::is_same<T, ffs::cid_config>,
                         std::is_same<T, encryption_choice>, std::is_same<T, storage_choice>>;
  if constexpr (!is_described && (std::is_enum_v<T> || is_stored_list<T> || has_stored_fields<T>)) {
    static const auto made = make_stored_type<T>(states);
    return made;
  } else {
    return schema::type_of<T>();
  }
}

/// The object type with only the named fields. It throws for a name that the type does not have.
schema::type only_fields(const schema::type& of, std::string_view names);

template <class Record>
shown_record row(const schema::type& type, bool has_secret_key, access needed, record_rule<Record> rule) {
  auto show = [&type, has_secret_key, needed, rule](const record_viewer& v,
                                                    const mutation& m) -> std::optional<shown_change> {
    if ((has_secret_key && !m.value) || !(v.who.admin || authorize(v.who, needed)))
      return std::nullopt;
    const auto key = records::decode_key<typename records::table_of<Record>::key_type>(m.key);
    std::shared_ptr<const Record> record;
    if (m.value) {
      auto decoded = records::decode<Record>(*m.value);
      if (!decoded)
        return std::nullopt;
      record = std::make_shared<const Record>(*std::move(decoded));
    }
    if (!key || !(v.who.admin || rule(v, *key, record.get())))
      return std::nullopt;
    return shown_change{has_secret_key ? std::string{} : key_text(*key), {record ? &type : nullptr, record}};
  };
  return {records::table_of<Record>::id, &type, show};
}

} // namespace shown

/// The row of a record that records.hpp describes. The operator sees every change. Another caller needs the access, and
/// then sees what the rule allows.
template <class Record>
shown_record show_record(access needed = allow::admin, record_rule<Record> rule = shown::to_all) {
  return shown::row<Record>(schema::type_of<Record>(), false, needed, rule);
}

/// The same for some fields of any other record.
template <class Record>
shown_record show_fields(const shown_fields& fields, access needed = allow::admin,
                         record_rule<Record> rule = shown::to_all) {
  static const auto type = shown::only_fields(shown::stored_type<Record>(fields.states), fields.names);
  return shown::row<Record>(type, fields.has_secret_key, needed, rule);
}

} // namespace weir
