#include "actors/support/schema/shown_records.hpp"

#include <algorithm>
#include <stdexcept>

namespace weir {

bool record_viewer::sees_event(event_kind kind, std::string_view subject) const {
  return std::ranges::any_of(
      transaction.events, [&](const event& e) { return e.kind == kind && e.subject == subject && who.sees(e.owner); });
}

schema::type shown::only_fields(const schema::type& of, std::string_view names) {
  schema::type made{.is = schema::type::kind::object};
  schema::field listed;
  for (const auto name : listed.one_of(names).choices) {
    const auto* f = of.find(name);
    if (f == nullptr)
      throw std::logic_error{"A shown record has no field named " + std::string{name} + "."};
    made.fields.push_back(*f);
  }
  return made;
}

} // namespace weir
