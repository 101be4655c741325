#include "storage/records/engine/ordered_values.hpp"

#include "storage/records/engine/engine.hpp"

namespace weir::records {

std::optional<value_reference> value_reference::in(table_id table, const layout::record_view& row) {
  if (row.rev.value != 0 || !has_ordered_values(table))
    return std::nullopt;
  wire_reader numbers{row.value};
  const value_reference found{revision{numbers.number()}, static_cast<std::uint32_t>(numbers.number())};
  return numbers.complete() ? std::optional{found} : std::nullopt;
}

std::string value_reference::encoded() const {
  std::string out;
  put_varint(out, rev.value);
  put_varint(out, slot);
  return out;
}

std::string value_reference::place() const {
  std::string out{layout::ordered_value};
  detail::put_big_endian(out, rev.value);
  for (int shift = 24; shift >= 0; shift -= 8)
    out.push_back(static_cast<char>(slot >> shift));
  return out;
}

result<resolved_row> resolve_row(engine& source, const leveldb::Snapshot* at, table_id table, std::string_view key,
                                 const layout::record_view& row) {
  const auto reference = value_reference::in(table, row);
  if (!reference)
    return resolved_row{{std::string{row.value}, row.rev}};
  const auto where = [&] { return describe(table, key); };
  WEIR_TRY(auto value, source.get(reference->place(), at, where));
  if (!value)
    return layout::damaged(where());
  return resolved_row{{*std::move(value), reference->rev}, reference->slot};
}

} // namespace weir::records
