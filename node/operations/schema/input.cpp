#include "node/operations/schema/input.hpp"

#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/support/wall_clock.hpp"

#include <algorithm>

namespace weir::schema {

namespace {

std::string quoted_path(const field& f, std::string_view parent) {
  return "`" + std::string{parent} + std::string{f.name} + "`";
}

error about_field(const field& f, std::string_view parent, error e) {
  e.message = "Invalid " + quoted_path(f, parent) + ". " + e.message;
  return e;
}

template <class Number>
result<std::int64_t> as_stored(const result<Number>& parsed, std::int64_t factor = 1) {
  std::int64_t product = 0;
  if (parsed && __builtin_mul_overflow(static_cast<std::int64_t>(*parsed), factor, &product))
    return fail(errc::invalid_argument, "The duration is too long.");
  return parsed ? result<std::int64_t>{product} : parsed.error();
}

result<std::int64_t> parse_integer(unit counts, bool is_signed, std::string_view text) {
  const bool negative = is_signed && text.starts_with('-');
  const auto plain = parse_number(text.substr(negative ? 1 : 0));
  switch (counts) {
  case unit::bytes:
    return as_stored(parse_size(text));
  case unit::seconds:
    return as_stored(parse_seconds(text));
  case unit::duration_ms:
    return as_stored(parse_duration(text), epoch_seconds * 1000);
  case unit::time_ms:
    return parse_api_time(text, wall_clock().value);
  default:
    if (!plain && counts == unit::epochs)
      return parse_duration(text);
    if (plain && is_signed && static_cast<std::int64_t>(*plain) < 0)
      return fail(errc::invalid_argument, "The number is too large.", std::string{text});
    return as_stored(plain, negative ? -1 : 1);
  }
}

result<std::int64_t> index_among(std::span<const std::string_view> names, const field& f, std::string_view parent,
                                 std::string_view text) {
  const auto found = std::ranges::find(names, text);
  if (found != names.end())
    return found - names.begin();
  return invalid_field(f, parent, "must be one of: " + join_names(names, ", ") + ".", std::string{text.substr(0, 100)},
                       join_names(names, " "));
}

} // namespace

status read_number(const field& f, const type& of, void* into, std::int64_t number, std::string_view parent) {
  const auto [min, max] = f.bounds.value_or(std::pair<std::int64_t, std::int64_t>{0, of.max});
  const bool bounded = f.bounds || of.max != std::numeric_limits<std::int64_t>::max();
  if (bounded && (number < min || number > max)) {
    const auto from = std::to_string(min), to = std::to_string(max);
    return invalid_field(f, parent, "must be between " + from + " and " + to + ".",
                         of.is_signed ? std::to_string(number) : std::to_string(static_cast<std::uint64_t>(number)),
                         from + " to " + to);
  }
  of.set(into, number);
  return {};
}

status read_text(const field& f, const type& of, void* into, std::string_view text, std::string_view parent) {
  switch (of.is) {
  case type::kind::optional:
    return read_text(f, *of.item, of.append(into), text, parent);
  case type::kind::list:
    WEIR_CHECK(check_count(f, of.size(into) + 1));
    return read_text(f, *of.item, of.append(into), text, parent);
  case type::kind::boolean:
    if (text != "1" && text != "0" && text != "true" && text != "false")
      return invalid_field(f, parent, "must be 1 or 0.", std::string{text}, "1 or 0");
    of.set(into, text == "1" || text == "true" ? 1 : 0);
    return {};
  case type::kind::integer: {
    const auto number = parse_integer(f.counts, of.is_signed, text);
    if (!number)
      return about_field(f, parent, number.error());
    WEIR_CHECK(read_number(f, of, into, *number, parent));
    return of.parse != nullptr ? of.parse(into, text) : status{}; // a number that also depends on its spelling
  }
  case type::kind::enumeration: {
    WEIR_TRY(const auto index, index_among(of.values, f, parent, text));
    of.set(into, index);
    return {};
  }
  case type::kind::text: {
    if (!f.choices.empty() && !text.empty())
      WEIR_CHECK(index_among(f.choices, f, parent, text));
    const auto parsed = of.parse(into, text);
    return parsed ? parsed : about_field(f, parent, parsed.error());
  }
  default:
    return invalid_field(f, parent, "must be an object.");
  }
}

status check_count(const field& f, std::size_t items) {
  if (items <= f.max_items)
    return {};
  const auto max = std::to_string(f.max_items);
  return fail(errc::too_large, quoted_path(f, {}) + " takes at most " + max + " values.", std::to_string(items), max);
}

void* request_input::receive(const field& f) {
  given_ |= std::uint64_t{1} << (&f - type_->fields.data());
  return object_.get();
}

status request_input::set(const field& f, std::string_view text) {
  return read_text(f, *f.of, f.member(receive(f)), text);
}

result<std::shared_ptr<void>> request_input::finish() {
  for (std::size_t i = 0; i < type_->fields.size(); ++i) {
    const auto& f = type_->fields[i];
    if (!f.is_required)
      continue;
    auto* member = f.member(object_.get());
    const bool plain_text = f.of == &type_of<std::string>();
    if ((given_ >> i & 1) != 0 && !(plain_text && static_cast<const std::string*>(member)->empty()))
      continue;
    auto missing = invalid_field(f, {}, "is required.");
    if (const auto parsed = f.of->is == type::kind::text ? f.of->parse(member, {}) : status{}; !parsed)
      missing.code = parsed.error().code; // a missing CID, address or amount has the code of a malformed one
    return missing;
  }
  return std::move(object_);
}

namespace {

/// `initial` is the default value, or null for an item.
status validate_value(const field& f, const type& of, const void* value, const void* initial) {
  if (of.is == type::kind::optional || of.is == type::kind::list) {
    WEIR_CHECK(check_count(f, of.size(value)));
    for (std::size_t i = 0; i < of.size(value); ++i)
      WEIR_CHECK(validate_value(f, *of.item, of.at(value, i), nullptr));
  } else if (of.is == type::kind::integer && (initial == nullptr || of.get(initial) != of.get(value))) {
    std::int64_t unused = 0;
    return f.bounds ? read_number(f, type_of<std::int64_t>(), &unused, of.get(value)) : status{};
  } else if (&of == &type_of<std::string>()) {
    std::string text{*static_cast<const std::string*>(value)}, unused;
    if (text.empty())
      return f.is_required ? invalid_field(f, {}, "is required.") : status{};
    return f.choices.empty() ? status{} : read_text(f, of, &unused, text);
  }
  return {};
}

} // namespace

status validate(const boxed& request) {
  const auto defaults = request.of->create();
  for (const auto& f : request.of->fields)
    WEIR_CHECK(validate_value(f, *f.of, f.member(request.value.get()), f.member(defaults.get())));
  return {};
}

error invalid_field(const field& f, std::string_view parent, const std::string& rule, std::string value,
                    std::string limit) {
  return fail(errc::invalid_argument, quoted_path(f, parent) + " " + rule, std::move(value), std::move(limit));
}

error unknown_name(std::string_view what, const std::string& name, std::span<const std::string_view> known) {
  const auto closest = nearest(name, known);
  return fail(errc::invalid_argument,
              "Unknown " + std::string{what} + "." + (closest.empty() ? "" : " Did you mean " + closest + "?"), name,
              join_names(known, " "));
}

std::string join_names(std::span<const std::string_view> names, std::string_view separator) {
  std::string text;
  for (const auto name : names)
    text.append(text.empty() ? "" : separator).append(name);
  return text;
}

} // namespace weir::schema
