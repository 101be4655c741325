// What the record store knows about its own faults: refused writes and damaged records.
#include "storage/records/codec.hpp"
#include "storage/records/store_impl.hpp"

#include <algorithm>

namespace weir::records {

namespace {

constexpr const char* faults_table = "store-faults";
constexpr const char* damage_key = "damage";

struct damage_row : damage {
  static constexpr std::uint32_t version = 1;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("where", s.where);
    v("what", s.what);
  }
};

} // namespace

bool is_journal_damage(const damage& found) {
  return found.where.starts_with("journal/");
}

status record_store::last_commit() const {
  return impl_->last_commit.get();
}

status record_store::last_local_write() const {
  return impl_->last_local_write.get();
}

std::optional<damage> record_store::known_damage() {
  const auto row = local_find(faults_table, damage_key).value_or({});
  std::optional<damage> known;
  if (const auto decoded = row ? decode<damage_row>(*row) : fail(errc::not_found))
    known = *decoded;
  if (known && !is_journal_damage(*known))
    return known;
  for (const auto& source : {impl_->records.current(), impl_->local.current()})
    if (const auto read = source ? source->damaged_read.get() : status{}; !read) {
      known = damage{read.error().value, read.error().message};
      const local_mutation kept{faults_table, damage_key, encode(damage_row{*known})};
      std::ignore = local_write({&kept, 1}, durability::lazy); // the next call tries again
      break;
    }
  return known;
}

status record_store::remember_check(std::span<const damage> found) {
  if (found.empty()) {
    for (const auto& source : {impl_->records.current(), impl_->local.current()})
      if (source)
        source->damaged_read.set({});
    if (const auto row = local_find(faults_table, damage_key); row && !*row)
      return {};
  }
  local_mutation row{faults_table, damage_key, std::nullopt};
  if (const auto worst = std::ranges::min_element(found, std::greater{}, std::not_fn(is_journal_damage));
      worst != found.end())
    row.value = encode(damage_row{*worst});
  return local_write({&row, 1}, durability::synced);
}

} // namespace weir::records
