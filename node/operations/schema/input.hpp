#pragma once
// Validates the fields of a request, whichever transport delivered them. Every error names the field.
#include "node/operations/schema/patch.hpp"

#include <span>

namespace weir::schema {

/// Parses `text` into a value of type `of`, which is the field's type or that of its items.
status read_text(const field& f, const type& of, void* into, std::string_view text, std::string_view parent = {});
/// Stores a number after checking the field's range.
status read_number(const field& f, const type& of, void* into, std::int64_t number, std::string_view parent = {});
/// errc::too_large for more items than the field takes.
status check_count(const field& f, std::size_t items);

/// Applies the rules of the fields to a request that was built in C++. A default value counts as not given.
status validate(const boxed& request);

/// A request while it is being decoded.
class request_input {
public:
  explicit request_input(const type& of) : type_{&of}, object_{of.create()} {}

  /// Records that the field was given, and returns the request to read it into.
  void* receive(const field& f);
  /// Sets the field from a text. A list gets one more item.
  status set(const field& f, std::string_view text);
  /// Returns the request, or the error of the first required field that is missing.
  result<std::shared_ptr<void>> finish();

private:
  const type* type_;
  std::shared_ptr<void> object_;
  std::uint64_t given_ = 0; ///< one bit a field; a request has at most 64
};

/// errc::invalid_argument: "`name` " and the rule.
error invalid_field(const field& f, std::string_view parent, const std::string& rule, std::string value = {},
                    std::string limit = {});
/// errc::invalid_argument that suggests the closest known name. `what` is "query parameter", for example.
error unknown_name(std::string_view what, const std::string& name, std::span<const std::string_view> known);
std::string join_names(std::span<const std::string_view> names, std::string_view separator);

} // namespace weir::schema
