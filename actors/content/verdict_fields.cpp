#include "actors/content/verdict_fields.hpp"

namespace weir::schema {

namespace {

constexpr std::string_view verdict_help = "Whether the data is safe with providers.";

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

} // namespace

WEIR_DEFINE_SCHEMA_TYPE(data_verdict, verdict_type())

void describe_verdict(builder& f, data_verdict& verdict) {
  f("verdict", verdict, verdict_help);
}

void describe_assessment(builder& f, assessment& found) {
  describe_verdict(f, found.verdict);
  f("problem", found.problem, "Why the data cannot become safe.");
}

void describe_verdict(builder& f, content& record) {
  static const type computed = computed_verdict_type();
  f.add("verdict", &record, computed, verdict_help);
}

} // namespace weir::schema
