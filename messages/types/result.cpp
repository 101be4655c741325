#include "messages/types/result.hpp"

namespace weir {

error* detail::new_error(const error& from) {
  return new error{from};
}

error* detail::new_error(error&& from) noexcept {
  return new error{std::move(from)}; // NOLINT(bugprone-unhandled-exception-at-new): a move must not throw
}

void detail::delete_error(error* owned) noexcept {
  delete owned;
}

const error& detail::no_error() {
  static const error none{errc::none, {}, {}, {}};
  return none;
}

void detail::throw_bad_result_access() {
  throw std::bad_variant_access{};
}

result<void>::result(const result& other)
    : error_{other.error_ != nullptr ? detail::new_error(*other.error_) : nullptr} {}

error fail(errc code, std::string message, std::string value, std::string limit) {
  return {code, std::move(message), std::move(value), std::move(limit)};
}

template <>
error fail(errc code, const char* message) {
  return {code, message, {}, {}};
}

template <>
error fail(errc code, const char* message, const std::string& value) {
  return {code, message, value, {}};
}

template <>
error fail(errc code, const char* message, const std::string& value, const std::string& limit) {
  return {code, message, value, limit};
}

} // namespace weir
