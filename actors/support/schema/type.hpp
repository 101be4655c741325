#pragma once
// Run-time descriptions of request and response types. A struct lists its fields once, in `describe`. JSON, Cap'n
// Proto, OpenAPI, TypeScript and the command line all work from the resulting `type`, so none of them is a template.
//
//   struct rename_request {
//     std::string id, name;
//     void describe(schema::builder& f) {
//       f("id", id, "Content id.");
//       f("name", name, "The new name.").required();
//     }
//   };
#include "messages/types/encryption.hpp"
#include "messages/types/record_states.hpp"
#include "messages/types/result.hpp"

#include <limits>
#include <memory>
#include <optional>
#include <span>

namespace weir::schema {

struct type;

/// A shared pointer whose control block is compiled once for all types.
std::shared_ptr<void> share(void* object, void (*destroy)(void*));
template <class T>
void destroy_as(void* object) {
  delete static_cast<T*>(object);
}

/// What an integer counts, and so which texts are accepted for it.
enum class unit : std::uint8_t {
  none,
  bytes,       ///< a number, or "8GiB"
  seconds,     ///< a number, or "15m"
  epochs,      ///< a number, or "180d"
  duration_ms, ///< "2h" only; stored as milliseconds, rounded up to whole epochs
  time_ms,     ///< milliseconds since 1970, RFC 3339, or "2h ago"
};

struct field {
  std::string_view name;
  std::size_t offset = 0;
  const type* of = nullptr;
  std::string_view help;
  bool is_required = false;           ///< in a request; a required plain text must not be empty
  bool is_rpc_only = false;           ///< not part of the HTTP API
  bool is_omitted_when_empty = false; ///< in JSON, instead of null or ""
  bool is_null_when_empty = false;    ///< in JSON, instead of ""
  bool is_in_query = false;           ///< although the operation has a body
  bool is_whole_body = false;
  bool accepts_single = false; ///< a list that also accepts one bare item
  std::uint8_t level = 0;      ///< the feature level that adds it; 0 if the previous level has it
  schema::unit counts = unit::none;
  std::optional<std::pair<std::int64_t, std::int64_t>> bounds{};
  std::size_t max_items = std::numeric_limits<std::size_t>::max();
  std::vector<std::string_view> choices{}; ///< the allowed values of a text; empty allows any

  field& required() { return set(is_required, true); }
  field& rpc_only() { return set(is_rpc_only, true); }
  field& omit_empty() { return set(is_omitted_when_empty, true); }
  field& nullable() { return set(is_null_when_empty, true); }
  field& in_query() { return set(is_in_query, true); }
  field& whole_body() { return set(is_whole_body, true); }
  field& or_single() { return set(accepts_single, true); }
  field& since(std::uint8_t feature_level) { return set(level, feature_level); }
  field& in(schema::unit u) { return set(counts, u); }
  field& range(std::int64_t min, std::int64_t max) { return set(bounds, std::pair{min, max}); }
  field& at_most(std::size_t items) { return set(max_items, items); }
  /// `names` are separated by spaces.
  field& one_of(std::string_view names);

  void* member(void* object) const { return static_cast<char*>(object) + offset; }
  const void* member(const void* object) const { return static_cast<const char*>(object) + offset; }

private:
  template <class Member, class Value>
  field& set(Member& member, Value value) {
    member = value;
    return *this;
  }
};

struct type {
  enum class kind : std::uint8_t {
    boolean,
    integer,
    text,
    enumeration,
    object,
    list,
    map,
    optional,
    patch,
    boxed,
    any
  };
  kind is = kind::any;
  std::string_view name{};    ///< of the OpenAPI component; empty for a type that is written inline
  std::string_view pattern{}; ///< of a text, as a regular expression

  // Integers. The value of an unsigned one is cast.
  bool is_signed = false;
  std::int64_t max = std::numeric_limits<std::int64_t>::max(); ///< for types narrower than 64 bits
  std::int64_t (*get)(const void*) = nullptr;
  void (*set)(void*, std::int64_t) = nullptr;

  // Texts. `text` may return a view of `buffer`.
  std::string_view (*text)(const void*, std::string& buffer) = nullptr;
  status (*parse)(void*, std::string_view) = nullptr;

  std::vector<std::string_view> values{}; ///< of an enumeration, which is stored in one byte
  std::vector<field> fields{};            ///< of an object

  // Lists, maps (lists of name and value pairs), optionals (no item or one) and patches.
  const type* item = nullptr;
  std::size_t (*size)(const void*) = nullptr;
  const void* (*at)(const void*, std::size_t) = nullptr;
  void* (*append)(void*) = nullptr;
  void (*clear)(void*) = nullptr;

  /// Creates a default value. Set for objects.
  std::shared_ptr<void> (*create)() = nullptr;

  const field* find(std::string_view field_name) const;
  /// The item of an optional; otherwise this type.
  const type& value_type() const { return is == kind::optional ? *item : *this; }
};

template <class T>
const type& type_of();

/// Collects the fields of one object.
class builder {
public:
  builder(type& into, const void* object) : type_{into}, object_{object} {}

  /// The result is valid until the next field is added.
  template <class T>
  field& operator()(std::string_view name, T& member, std::string_view help = {}) {
    return add(name, &member, type_of<T>(), help);
  }
  /// The form that the `fields` function of a record uses.
  template <class T>
  void operator()(std::string_view name, T& member, int version) {
    (*this)(name, member).since(level_of(version));
  }
  field& operator()(std::string_view name, std::vector<moment>& history) { return add(name, &history, *history_, {}); }

  /// Adds the fields of a stored record, without its secrets and message bytes.
  template <class Record>
  void record(Record& r) {
    history_ = &history_type(type_of<typename states_of<Record>::type>());
    const auto first = type_.fields.size();
    if constexpr (requires { Record::previous_level_version; })
      previous_level_version_ = Record::previous_level_version;
    Record::fields(r, *this);
    previous_level_version_.reset();
    drop_hidden(first);
  }
  /// Adds a nested object whose members are members of this one. `fill` takes the nested builder.
  template <class Fill>
  field& group(std::string_view name, Fill fill) {
    builder nested{new_object(), object_};
    fill(nested);
    return add(name, object_, nested.type_, {});
  }
  void named(std::string_view name) { type_.name = name; }
  /// Marks all fields that are added after this call.
  void rpc_only_from_here() { rpc_only_ = true; }
  std::vector<field>& fields() { return type_.fields; }

  field& add(std::string_view name, const void* member, const type& of, std::string_view help);

private:
  static type& new_object();
  static const type& history_type(const type& states);
  void drop_hidden(std::size_t first);
  std::uint8_t level_of(int record_version) const;

  std::optional<std::uint32_t> previous_level_version_; ///< of the record whose fields are being added
  type& type_;
  const void* object_;
  const type* history_ = nullptr;
  bool rpc_only_ = false;
};

/// Bytes. JSON has them in hexadecimal and Cap'n Proto as Data.
struct binary {
  bytes data;
};

/// An address together with the text that it was read from.
struct typed_address {
  std::string text;
  address value;
};

/// A JSON object whose member names are data.
template <class T>
using map = std::vector<std::pair<std::string, T>>;

/// A value whose type is known only at run time; null when `of` is.
struct boxed {
  const type* of = nullptr;
  std::shared_ptr<const void> value;

  template <class T>
  static boxed make(T content) {
    return {&type_of<T>(), share(new T(std::move(content)), &destroy_as<T>)};
  }
  /// Null unless it holds a T.
  template <class T>
  const T* get() const {
    return of == &type_of<T>() ? static_cast<const T*>(value.get()) : nullptr;
  }
};

/// Describes an object. A type that cannot have a `describe` member gets an overload `describe(builder&, T&)`.
template <class T>
struct type_maker {
  static type make() {
    type made{.is = type::kind::object};
    made.create = [] { return share(new T{}, &destroy_as<T>); };
    T example{};
    builder fields{made, &example};
    if constexpr (requires { example.describe(fields); })
      example.describe(fields);
    else
      describe(fields, example);
    return made;
  }
};

template <class T>
const type& type_of() {
  static const type made = type_maker<T>::make();
  return made;
}

/// Defines an enumeration that is stored in one byte. `names` are separated by spaces, in the order of the values.
type enumeration(std::string_view names, std::string_view name = {});

template <class T>
requires std::is_integral_v<T>
struct type_maker<T> {
  static type make() {
    return {.is = std::is_same_v<T, bool> ? type::kind::boolean : type::kind::integer,
            .is_signed = std::is_signed_v<T>,
            .max = sizeof(T) < 8 ? static_cast<std::int64_t>(std::numeric_limits<T>::max()) : type{}.max,
            .get = [](const void* p) { return static_cast<std::int64_t>(*static_cast<const T*>(p)); },
            .set = [](void* p, std::int64_t number) { *static_cast<T*>(p) = static_cast<T>(number); }};
  }
};

/// A strong type has the address and the description of its only member.
template <class Tag, class T>
struct type_maker<strong<Tag, T>> {
  static type make() { return type_of<T>(); }
};

template <class List>
type list_of(type::kind kind, const type& item) {
  return {.is = kind,
          .item = &item,
          .size = [](const void* p) { return static_cast<const List*>(p)->size(); },
          .at = [](const void* p, std::size_t i) -> const void* { return &(*static_cast<const List*>(p))[i]; },
          .append = [](void* p) -> void* { return &static_cast<List*>(p)->emplace_back(); },
          .clear = [](void* p) { static_cast<List*>(p)->clear(); }};
}

template <class T>
struct type_maker<std::vector<T>> {
  static type make() { return list_of<std::vector<T>>(type::kind::list, type_of<T>()); }
};

template <class T>
void describe(builder& f, std::pair<std::string, T>& entry) {
  f("name", entry.first);
  f("value", entry.second);
}

template <class T>
struct type_maker<map<T>> {
  static type make() { return list_of<map<T>>(type::kind::map, type_of<std::pair<std::string, T>>()); }
};

template <class T>
struct type_maker<std::optional<T>> {
  using holder = std::optional<T>;
  static type make() {
    return {.is = type::kind::optional,
            .item = &type_of<T>(),
            .size = [](const void* p) -> std::size_t { return static_cast<const holder*>(p)->has_value() ? 1 : 0; },
            .at = [](const void* p, std::size_t) -> const void* { return &**static_cast<const holder*>(p); },
            .append = [](void* p) -> void* { return &static_cast<holder*>(p)->emplace(); }};
  }
};

/// Declares that `type_of<T>` is defined in a source file.
#define WEIR_SCHEMA_TYPE(T)                                                                                            \
  template <>                                                                                                          \
  const type& type_of<T>();
#define WEIR_DEFINE_SCHEMA_TYPE(T, description)                                                                        \
  template <>                                                                                                          \
  const type& type_of<T>() {                                                                                           \
    static const type made = (description);                                                                            \
    return made;                                                                                                       \
  }
WEIR_SCHEMA_TYPE(std::string)
WEIR_SCHEMA_TYPE(cid)
WEIR_SCHEMA_TYPE(address)
WEIR_SCHEMA_TYPE(typed_address)
WEIR_SCHEMA_TYPE(token_amount)
WEIR_SCHEMA_TYPE(binary)
WEIR_SCHEMA_TYPE(errc)
WEIR_SCHEMA_TYPE(boxed)
WEIR_SCHEMA_TYPE(content_state)
WEIR_SCHEMA_TYPE(deal_state)
WEIR_SCHEMA_TYPE(encryption_choice)
WEIR_SCHEMA_TYPE(storage_choice)
WEIR_SCHEMA_TYPE(deal_kind)
WEIR_SCHEMA_TYPE(warm_copy)
WEIR_SCHEMA_TYPE(piece_cipher)
WEIR_SCHEMA_TYPE(catalog_part)
WEIR_SCHEMA_TYPE(listed_names)
WEIR_SCHEMA_TYPE(checked_range)

} // namespace weir::schema
