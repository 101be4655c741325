#pragma once
// The classes in which CAF 0.17.6 carries one value of a type that never leaves
// the process. Its own ones can also serialise and print the value: sixty
// functions a type, most of the compile time of a file that sends messages.
// CAF's version is pinned in CMakeLists.txt; another one needs another look.
#include <caf/actor_system.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/detail/tuple_vals.hpp>
#include <caf/detail/type_erased_value_impl.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_message.hpp>
#include <caf/sec.hpp>
#include <caf/type_id.hpp>

namespace weir {
/// Of a WEIR_MESSAGE: not serialised, and printed as its name.
template <class T>
concept stays_in_process = caf::allowed_unsafe_message_type<T>::value;

/// A message in a mailbox, whatever it holds.
class mailed : public caf::mailbox_element {
public:
  mailed(caf::strong_actor_ptr&& sender, caf::message_id id, forwarding_stack&& stages, caf::message&& what);

  caf::type_erased_tuple& content() override;
  const caf::type_erased_tuple& content() const override;
  caf::message move_content_to_message() override;
  caf::message copy_content_to_message() const override;

private:
  caf::message what_; ///< empty once it was moved on
};
} // namespace weir

namespace caf::detail {

template <class Base, weir::stays_in_process T>
class tuple_vals_impl<Base, T> : public Base {
public:
  tuple_vals_impl(const tuple_vals_impl&) = default;
  template <class U>
  explicit tuple_vals_impl(U&& value) : data_{std::forward<U>(value)} {}

  std::tuple<T>& data() { return data_; }
  const std::tuple<T>& data() const { return data_; }

  std::size_t size() const noexcept override { return 1; }
  const void* get(std::size_t) const noexcept override { return &std::get<0>(data_); }
  void* get_mutable(std::size_t) override { return &std::get<0>(data_); }
  std::uint32_t type_token() const noexcept override { return make_type_token<T>(); }
  rtti_pair type(std::size_t) const noexcept override { return {0, &typeid(T)}; }
  std::string stringify(std::size_t) const override { return type_name<T>::value; }
  error load(std::size_t, deserializer&) override { return sec::unknown_type; }
  error save(std::size_t, serializer&) const override { return sec::unknown_type; }
  using Base::copy;
  type_erased_value_ptr copy(std::size_t) const override { return make_type_erased_value<T>(std::get<0>(data_)); }

private:
  std::tuple<T> data_;
};

template <weir::stays_in_process T>
class type_erased_value_impl<T> : public type_erased_value {
public:
  template <class... Us>
  explicit type_erased_value_impl(Us&&... values) : value_(std::forward<Us>(values)...) {}

  void* get_mutable() override { return &value_; }
  const void* get() const override { return &value_; }
  rtti_pair type() const override { return {0, &typeid(T)}; }
  std::string stringify() const override { return type_name<T>::value; }
  error load(deserializer&) override { return sec::unknown_type; }
  error save(serializer&) const override { return sec::unknown_type; }
  type_erased_value_ptr copy() const override { return make_type_erased_value<T>(value_); }

private:
  T value_;
};

} // namespace caf::detail

namespace caf {

/// CAF describes each message of a typed actor as text, which only actors in other processes read.
template <class... Inputs, class... Outputs>
requires true struct typed_mpi_access<typed_mpi<detail::type_list<Inputs...>, output_tuple<Outputs...>>> {
  std::string operator()(const uniform_type_info_map&) const { return {}; }
};

template <weir::stays_in_process T>
class mailbox_element_vals<T> final : public weir::mailed {
public:
  template <class U>
  mailbox_element_vals(strong_actor_ptr&& sender, message_id id, forwarding_stack&& stages, U&& value)
      : mailed{std::move(sender), id, std::move(stages), make_message(std::forward<U>(value))} {}
};

} // namespace caf
