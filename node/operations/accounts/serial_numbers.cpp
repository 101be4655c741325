#include "node/operations/accounts/serial_numbers.hpp"

#include "messages/types/units.hpp"
#include "node/operations/collections/collections.hpp"
#include "storage/records/transaction_batch.hpp"

namespace weir::api {

using accounts::numbered_object;
using accounts::serial_number;

result<std::uint64_t> number_of(const records::reader& r, const std::string& kind, const std::string& id) {
  WEIR_TRY(const auto found, r.find<serial_number>({kind, id}));
  return found ? found->value.number : 0;
}

result<std::string> id_of_number(const records::reader& r, const std::string& kind, std::string_view number) {
  const auto parsed = cli::parse_number(number);
  if (!parsed)
    return fail(errc::invalid_argument, "The id of a " + kind + " must be a positive integer.");
  WEIR_TRY(auto found, r.find<numbered_object>({kind, *parsed}));
  if (!found)
    return no_such(kind, std::string{number});
  return std::move(found->value.id);
}

status assign_numbers(const context& c, std::vector<serial_number> objects, const reply<nothing>& done) {
  auto build = [objects = std::move(objects)](const records::reader& r, const auto&,
                                              nothing&) -> result<transaction_builder> {
    records::transaction_batch batch{r};
    for (auto object : objects) {
      WEIR_TRY(const auto known, number_of(batch, object.kind, object.id));
      if (known != 0)
        continue;
      WEIR_TRY(const auto last, number_of(batch, object.kind, {}));
      object.number = last + 1;
      transaction_builder t;
      t.create(object).create(numbered_object{object}).put(serial_number{object.kind, {}, object.number});
      batch.add(std::move(t));
    }
    return std::move(batch).take();
  };
  return edit_collection(c, done, build); // the editor joins concurrent requests, which would otherwise conflict
}

} // namespace weir::api
