#include "actors/model/verdict/verdict_fields.hpp"

namespace weir::schema {

namespace {

constexpr std::string_view verdict_help = "Whether the data is safe with providers, or without a network in a vault.";
constexpr std::string_view as_of_help =
    "The time of the chain's newest head up to which the deals were followed; 0 if unknown.";
constexpr std::string_view kept_until_help =
    "When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm "
    "copies it is the account's `keptUntil`, which counts the forecast fees.";

type verdict_type() {
  auto made = enumeration({}, "Verdict");
  for (auto i = 0; i <= static_cast<int>(data_verdict::lost); ++i)
    made.values.emplace_back(to_string(static_cast<data_verdict>(i)));
  return made;
}

type computed_verdict_type() {
  auto made = verdict_type();
  made.get = [](const void* record) {
    return static_cast<std::int64_t>(verdict_of(*static_cast<const content*>(record)));
  };
  made.set = [](void*, std::int64_t) {};
  return made;
}

type unknown_time_type() {
  auto made = type_of<unix_ms>();
  made.get = [](const void*) { return std::int64_t{0}; };
  made.set = [](void*, std::int64_t) {};
  return made;
}

} // namespace

WEIR_DEFINE_SCHEMA_TYPE(data_verdict, verdict_type())

void describe_dates(builder& f, verdict_dates& dates) {
  f("asOf", dates.as_of, as_of_help);
  f("keptUntil", dates.kept_until, kept_until_help);
}

void describe_verdict(builder& f, data_verdict& verdict, verdict_dates& dates) {
  f("verdict", verdict, verdict_help);
  describe_dates(f, dates);
}

void describe_assessment(builder& f, assessment& found) {
  describe_verdict(f, found.verdict, found.dates);
  f("problem", found.problem, "Why the data cannot become safe.");
}

void describe_verdict(builder& f, content& record) {
  static const type computed = computed_verdict_type();
  static const type unknown_time = unknown_time_type();
  f.add("verdict", &record, computed, verdict_help);
  f.add("asOf", &record, unknown_time, as_of_help);
  f.add("keptUntil", &record, unknown_time, kept_until_help);
}

} // namespace weir::schema
