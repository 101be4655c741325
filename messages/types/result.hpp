#pragma once
// A value or an error (C++20 has no std::expected).
#include "messages/types/error.hpp"

#include <new>
#include <type_traits>
#include <utility>
#include <variant>

namespace weir {

namespace detail {

// A result keeps its error on the heap. These functions are not inline, so each use of a result costs little code.
[[gnu::returns_nonnull]] error* new_error(const error& from);
[[gnu::returns_nonnull]] error* new_error(error&& from) noexcept;
void delete_error(error* owned) noexcept;
/// The error of a status that succeeded.
const error& no_error();
/// Throws std::bad_variant_access: the value of a failure was read, or the error of a success.
[[noreturn]] void throw_bad_result_access();

} // namespace detail

// GCC loses track of `error_`, and then warns about the branch that reads the value of a failure.
#pragma GCC diagnostic push
#ifndef __clang__
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif
template <class T>
class [[nodiscard]] result {
public:
  using value_type = T;
  result(const T& value) : value_(value) {}
  result(T&& value) : value_(std::move(value)) {}
  result(const weir::error& e) : error_{detail::new_error(e)} {}
  result(weir::error&& e) : error_{detail::new_error(std::move(e))} {}

  result(const result& other) requires std::is_copy_constructible_v<T> {
    if (other.error_)
      error_ = detail::new_error(*other.error_);
    else
      ::new (static_cast<void*>(&value_)) T(other.value_);
  }
  /// `other` stays a success or a failure.
  result(result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) {
    if (other.error_)
      error_ = detail::new_error(static_cast<weir::error&&>(*other.error_));
    else
      ::new (static_cast<void*>(&value_)) T(static_cast<T&&>(other.value_));
  }
  result& operator=(result other) noexcept {
    this->~result();
    return *::new (static_cast<void*>(this)) result(static_cast<result&&>(other));
  }
  ~result() {
    if (error_)
      detail::delete_error(error_);
    else
      value_.~T();
  }

  explicit operator bool() const { return !error_; }
  bool ok() const { return !error_; }

  T& operator*() & { return *checked_value(); }
  const T& operator*() const& { return *checked_value(); }
  T&& operator*() && { return static_cast<T&&>(*checked_value()); }
  T* operator->() { return checked_value(); }
  const T* operator->() const { return checked_value(); }

  weir::error& error() & { return checked_error(); }
  const weir::error& error() const& { return checked_error(); }
  weir::error&& error() && { return static_cast<weir::error&&>(checked_error()); }

  T value_or(T other) const& { return ok() ? **this : std::move(other); }

private:
  T* checked_value() const {
    if (error_)
      detail::throw_bad_result_access();
    return const_cast<T*>(&value_);
  }
  weir::error& checked_error() const {
    if (!error_)
      detail::throw_bad_result_access();
    return *error_;
  }

  weir::error* error_ = nullptr; ///< null if `value_` exists
  union {
    T value_;
  };
};
#pragma GCC diagnostic pop

template <>
class [[nodiscard]] result<void> {
public:
  using value_type = void;
  result() = default;
  result(const weir::error& e) : error_{detail::new_error(e)} {}
  result(weir::error&& e) : error_{detail::new_error(std::move(e))} {}

  result(const result& other);
  /// `other` stays a success or a failure.
  result(result&& other) noexcept : error_{other.error_ ? detail::new_error(std::move(*other.error_)) : nullptr} {}
  result& operator=(result other) noexcept {
    std::swap(error_, other.error_);
    return *this;
  }
  ~result() {
    if (error_)
      detail::delete_error(error_);
  }

  explicit operator bool() const { return !error_; }
  bool ok() const { return !error_; }
  const weir::error& error() const { return error_ ? *error_ : detail::no_error(); }

private:
  weir::error* error_ = nullptr;
};

using status = result<void>;

/// Shortest way to an error: `return fail(errc::malformed, "…", value)`.
error fail(errc code, std::string message = {}, std::string value = {}, std::string limit = {});
// The same for a literal message, without strings for the caller to build and destroy.
// They are templates so that `{}` still means an empty std::string.
template <class Char>
error fail(errc code, const Char* message);
template <class Char>
error fail(errc code, const Char* message, const std::string& value);
template <class Char>
error fail(errc code, const Char* message, const std::string& value, const std::string& limit);
template <>
error fail(errc code, const char* message);
template <>
error fail(errc code, const char* message, const std::string& value);
template <>
error fail(errc code, const char* message, const std::string& value, const std::string& limit);

} // namespace weir

/// `WEIR_TRY(auto x, f())`: x is the value, or the error is returned.
#define WEIR_TRY_CONCAT_(a, b) a##b
#define WEIR_TRY_NAME_(a, b) WEIR_TRY_CONCAT_(a, b)
#define WEIR_TRY(declaration, expression)                                                                              \
  auto WEIR_TRY_NAME_(weir_try_, __LINE__) = (expression);                                                             \
  if (!WEIR_TRY_NAME_(weir_try_, __LINE__))                                                                            \
    return std::move(WEIR_TRY_NAME_(weir_try_, __LINE__)).error();                                                     \
  declaration = *std::move(WEIR_TRY_NAME_(weir_try_, __LINE__))
/// `WEIR_CHECK(f())`: the error of a status is returned.
#define WEIR_CHECK(expression)                                                                                         \
  do {                                                                                                                 \
    if (auto weir_status_ = (expression); !weir_status_)                                                               \
      return weir_status_.error();                                                                                     \
  } while (false)
