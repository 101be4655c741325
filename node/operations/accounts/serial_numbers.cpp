#include "node/operations/accounts/serial_numbers.hpp"

#include "messages/types/units.hpp"

namespace weir::api {

result<std::string> id_of_number(const records::reader& r, const std::string& kind, std::string_view number) {
  const auto parsed = parse_number(number);
  if (!parsed)
    return fail(errc::invalid_argument, "The id of a " + kind + " must be a positive integer.");
  WEIR_TRY(auto found, r.find<accounts::numbered_object>({kind, *parsed}));
  if (!found)
    return no_such(kind, std::string{number});
  return std::move(found->value.id);
}

} // namespace weir::api
