#include "adapters/s3/parts_book.hpp"

namespace weir::clients {

namespace {

constexpr const char* parts_table = "hot-parts"; // layer, line break, upload → key of the object

} // namespace

status parts_book::put(const begun_parts& what) {
  records::local_mutation m{parts_table, key(what), what.key};
  return records_->local_write({&m, 1}, records::durability::synced);
}

status parts_book::remove(const begun_parts& what) {
  records::local_mutation m{parts_table, key(what), std::nullopt};
  return records_->local_write({&m, 1}, records::durability::synced);
}

result<std::vector<begun_parts>> parts_book::all() const {
  std::vector<begun_parts> out;
  auto prefix = key({});
  WEIR_CHECK(records_->local_scan(parts_table, {prefix, {}}, [&](std::string_view key, std::string_view value) {
    out.push_back({std::string{value}, std::string{key.substr(prefix.size())}});
    return true;
  }));
  return out;
}

} // namespace weir::clients
