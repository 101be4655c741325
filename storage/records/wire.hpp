#pragma once
// The primitives of Weir's own binary encoding: varints in the shortest form,
// zigzag for signed numbers, strings with their length before them. A reader
// never throws and never reads past its end; after the first fault it stays
// failed and hands out nothing.
#include "messages/types/bytes.hpp"
#include "messages/types/varint.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace weir::records {

class wire_writer {
public:
  /// Writes behind what `out` has.
  explicit wire_writer(std::string out = {}) : out_{std::move(out)}, size_{out_.size()} {}

  void number(std::uint64_t value) {
    appender to{room(longest_number)};
    put_varint(to, value);
    size_ = static_cast<std::size_t>(to.next - out_.data());
  }
  void signed_number(std::int64_t value) {
    auto bits = static_cast<std::uint64_t>(value);
    number((bits << 1) ^ (value < 0 ? ~std::uint64_t{0} : 0));
  }
  void string(std::string_view text) {
    number(text.size());
    size_ += text.copy(room(text.size()), text.size());
  }
  void string(bytes_view data) { string(as_text(data)); }

  /// Around something that has its length before it: `close` takes what `open` returned.
  std::size_t open() {
    number(0); // most lengths take one byte
    return size_;
  }
  void close(std::size_t from) {
    const auto length = size_ - from;
    if (const auto more = varint_size(length) - 1; more != 0) {
      out_.insert(from, more, '\0');
      size_ += more;
    }
    appender to{out_.data() + from - 1};
    put_varint(to, length);
  }

  std::string take() {
    out_.resize(std::exchange(size_, 0));
    return std::move(out_);
  }
  std::size_t size() const { return size_; }

private:
  static constexpr std::size_t longest_number = 10, step = 240;
  struct appender {
    using value_type = char;
    void push_back(char c) { *next++ = c; }
    char* next;
  };
  /// The string is longer than what is written: to append to it takes more time than all else.
  char* room(std::size_t size) {
    if (size > out_.size() - size_) [[unlikely]]
      out_.resize(size_ + size + step);
    return out_.data() + size_;
  }

  std::string out_;
  std::size_t size_;
};

class wire_reader {
public:
  explicit wire_reader(bytes_view in) : in_{in} {}
  explicit wire_reader(std::string_view in) : in_{as_bytes(in)} {}

  std::uint64_t number() {
    auto value = failed_ ? std::nullopt : take_varint(in_);
    if (!value)
      failed_ = true;
    return value.value_or(0);
  }
  std::int64_t signed_number() {
    auto bits = number();
    return static_cast<std::int64_t>((bits >> 1) ^ (~(bits & 1) + 1));
  }
  std::string_view string() {
    auto size = number();
    if (size > in_.size())
      failed_ = true;
    if (failed_)
      return {};
    auto text = as_text(in_.first(size));
    in_ = in_.subspan(size);
    return text;
  }

  void fail() { failed_ = true; }
  bool failed() const { return failed_; }
  bool at_end() const { return in_.empty(); }
  /// Everything was read and nothing was wrong.
  bool complete() const { return !failed_ && in_.empty(); }
  std::size_t left() const { return in_.size(); }

private:
  bytes_view in_;
  bool failed_ = false;
};

} // namespace weir::records
