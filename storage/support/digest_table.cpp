#include "storage/support/digest_table.hpp"

#include <algorithm>
#include <cstring>
#include <random>

#include <fcntl.h>

namespace weir {

namespace {

constexpr unsigned page_bits = 7; ///< slots in 4 KiB

std::uint64_t random_odd() {
  std::random_device source;
  return std::uint64_t{source()} << 32 | source() | 1;
}

} // namespace

digest_table::key digest_table::key_of(bytes_view digest) {
  key out;
  std::memcpy(out.data(), digest.data(), sizeof out);
  return out;
}

digest_table::digest_table(std::filesystem::path file, std::size_t most_in_memory)
    : path_{std::move(file)},
      most_in_memory_{most_in_memory}, factor_{random_odd()}, slots_{page_bits, std::vector<slot>(1 << page_bits)} {}

/// What was never written of the file is free slots.
status digest_table::move_window(slots& table, std::uint64_t first) const {
  const std::span page{reinterpret_cast<std::uint8_t*>(table.window.data()), table.window.size() * sizeof(slot)};
  if (std::exchange(table.dirty, false))
    WEIR_CHECK(write_all_at(table.file.get(), page, table.first * sizeof(slot), path_));
  table.first = first;
  WEIR_TRY(auto got, read_at(table.file.get(), page, first * sizeof(slot), path_));
  std::ranges::fill(page.subspan(got), 0);
  return {};
}

result<digest_table::slot*> digest_table::at(slots& table, std::uint64_t index) const {
  if (index - table.first >= table.window.size()) // wraps around when it is before the window
    WEIR_CHECK(move_window(table, index >> page_bits << page_bits));
  return &table.window[index - table.first];
}

/// By the highest bits, so that keys keep their order when the table grows: both files are gone through once.
result<digest_table::slot*> digest_table::probe(slots& table, const key& k) const {
  for (auto index = k[0] * factor_ >> (64 - table.bits);; index = (index + 1) & (table.size() - 1)) {
    WEIR_TRY(auto* s, at(table, index));
    if (s->k == k || s->k == key{})
      return s;
  }
}

result<digest_table::slots> digest_table::make(unsigned bits) const {
  if (sizeof(slot) << bits <= most_in_memory_)
    return slots{bits, std::vector<slot>(std::size_t{1} << bits)};
  WEIR_TRY(auto file, open_descriptor(path_, O_RDWR | O_CREAT | O_TRUNC));
  WEIR_CHECK(remove_file(path_)); // the descriptor keeps it
  return slots{bits, std::vector<slot>(1 << page_bits), 0, false, std::move(file)};
}

status digest_table::grow() {
  WEIR_TRY(auto larger, make(slots_.bits + 1));
  for (std::uint64_t index = 0; index < slots_.size(); ++index) {
    WEIR_TRY(const auto* from, at(slots_, index));
    if (from->k == key{})
      continue;
    WEIR_TRY(auto* to, probe(larger, from->k));
    *to = *from;
    larger.dirty = true;
  }
  slots_ = std::move(larger);
  return {};
}

result<bool> digest_table::insert(const key& k, std::uint64_t number) {
  if (count_ * 10 >= slots_.size() * 7)
    WEIR_CHECK(grow());
  WEIR_TRY(auto* s, probe(slots_, k));
  if (s->k == k)
    return false;
  *s = {k, number};
  slots_.dirty = true;
  ++count_;
  return true;
}

result<std::optional<std::uint64_t>> digest_table::find(const key& k) {
  WEIR_TRY(const auto* s, probe(slots_, k));
  return s->k == k ? std::optional{s->number} : std::nullopt;
}

} // namespace weir
