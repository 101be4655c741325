#include "actors/support/schema/records.hpp"

#include "actors/model/verdict/copy_description.hpp"
#include "actors/model/verdict/verdict_fields.hpp"
#include "storage/records/codec.hpp"

namespace weir::schema {

namespace {

template <class State>
type state_type(std::string_view name) {
  auto made = enumeration({}, name);
  for (std::uint64_t i = 0; i < records::enum_size<State>; ++i)
    made.values.push_back(to_string(static_cast<State>(i)));
  return made;
}

/// The records that users write accept units for their numbers.
template <class Record>
unit unit_of(const field& f) {
  if (std::is_same_v<Record, ffs::quota> && f.name == "bytes")
    return unit::bytes;
  if (std::is_same_v<Record, ffs::hot_config> && f.name == "addTimeout")
    return unit::seconds;
  return std::is_same_v<Record, ffs::cold_config> && f.of->is_signed ? unit::epochs : unit::none;
}

template <class Record>
type record_type(std::string_view name) {
  type made{.is = type::kind::object, .name = name};
  made.create = []() -> std::shared_ptr<void> { return std::make_shared<Record>(); };
  Record example{};
  builder fields{made, &example};
  fields.record(example);
  if constexpr (std::is_same_v<Record, content>)
    describe_verdict(fields, example);
  if constexpr (std::is_same_v<Record, deal>)
    describe_copy_field(fields, example);
  for (auto& f : made.fields)
    f.in(unit_of<Record>(f));
  return made;
}

} // namespace

#define WEIR_RECORD_(T, name) WEIR_DEFINE_SCHEMA_TYPE(T, record_type<T>(name))
#define WEIR_STATE_(T, name) WEIR_DEFINE_SCHEMA_TYPE(T, state_type<T>(name))
WEIR_EACH_SHOWN_RECORD(WEIR_RECORD_)
WEIR_EACH_SHOWN_STATE(WEIR_STATE_)
WEIR_STATE_(content_state, "ContentState")
WEIR_STATE_(deal_state, "DealState")
#undef WEIR_RECORD_
#undef WEIR_STATE_
WEIR_DEFINE_SCHEMA_TYPE(message_state, enumeration("intended sent landed failed"))
WEIR_DEFINE_SCHEMA_TYPE(deal_terms, type{})    // hidden
WEIR_DEFINE_SCHEMA_TYPE(piece_cipher, type{})  // hidden
WEIR_DEFINE_SCHEMA_TYPE(catalog_part, type{})  // hidden
WEIR_DEFINE_SCHEMA_TYPE(listed_names, type{})  // hidden
WEIR_DEFINE_SCHEMA_TYPE(checked_range, type{}) // hidden
WEIR_DEFINE_SCHEMA_TYPE(encryption_choice, enumeration("inherit on off", "Encryption"))
WEIR_DEFINE_SCHEMA_TYPE(storage_choice, enumeration("inherit market warm", "Storage"))
WEIR_DEFINE_SCHEMA_TYPE(deal_kind, enumeration("market warm", "DealKind"))
WEIR_DEFINE_SCHEMA_TYPE(warm_copy, record_type<warm_copy>("WarmCopy"))

} // namespace weir::schema
