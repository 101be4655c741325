#include "actors/recovery/catalog/vault_catalog.hpp"

#include "actors/recovery/catalog/pending_changes.hpp"
#include "storage/records/store.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

constexpr std::size_t max_vault_chain = 256;

bool is_file_damage(const error& e) {
  constexpr std::array codes{errc::corrupt,   errc::forbidden, errc::malformed,  errc::too_large,
                             errc::not_found, errc::io,        errc::unsupported};
  return std::ranges::count(codes, e.code) > 0;
}

bool is_worth_extending(std::span<const vault_part> chain) {
  if (chain.empty() || chain.size() >= max_vault_chain)
    return false;
  std::uint64_t increments = 0;
  for (const auto& each : chain.subspan(1))
    increments += each.file.size;
  return increments <= chain.front().file.size;
}

result<vault_part> write_part_after(vault_store& store, const records::record_store& records, const part_order& order,
                                    const age::identity& key, revision after) {
  auto header = order.header;
  header.part.after = after;
  const auto& part = header.part;
  part_file file{order.number, part.is_base(), part.lineage, part.through.value, order.time.value};
  const auto produce = [&](const byte_sink& sink) -> status {
    const auto counting = [&](bytes_view data) {
      file.size += data.size();
      return sink(data);
    };
    WEIR_TRY(auto writer, recovery::part_writer::create(header, key, counting));
    WEIR_CHECK(writer.omit_indexes());
    WEIR_CHECK(writer.compress_harder());
    if (part.is_base())
      WEIR_CHECK(recovery::write_base_rows(order.source, {}, writer));
    else
      WEIR_CHECK(recovery::write_changed_rows(order.source, records, after, {}, writer));
    WEIR_CHECK(writer.finish());
    return order.confirm();
  };
  WEIR_CHECK(store.write(file.path(), produce));
  return vault_part{file, header};
}

} // namespace

status read_vault_part(vault_store& store, const part_file& file, age::identities keys,
                       const recovery::part_visitor& visitor, const std::function<status()>& check) {
  const auto produce = [&](const byte_sink& out) { return stream_file(store, file.path(), file.size, out, check); };
  return recovery::read_part(produce, keys, visitor);
}

result<std::vector<vault_part>> read_newest_chain(vault_store& store, std::span<const part_file> files,
                                                  const age::identity& key, const std::function<status()>& check) {
  std::vector<vault_part> chain;
  for (auto file = files.rbegin(); file != files.rend(); ++file) {
    auto& part = chain.emplace_back(vault_part{*file});
    recovery::part_visitor visitor;
    visitor.header = [&part](const recovery::part_header& header) {
      part.header = header;
      return status{};
    };
    auto read = read_vault_part(store, part.file, {&key, 1}, visitor, check);
    while (!read && is_file_damage(read.error())) {
      const auto size = store.next_version(file->path());
      part.file.size = size.value_or(file->size);
      if (!size)
        break;
      read = read_vault_part(store, part.file, {&key, 1}, visitor, check);
    }
    if (!read && !is_file_damage(read.error()))
      return read.error();
    if (!read)
      part.header.reset();
    if (part.header && part.header->part.is_base())
      break;
  }
  std::ranges::reverse(chain);
  return chain;
}

bool is_whole_chain(std::span<const vault_part> chain) {
  revision reached{};
  for (const auto& each : chain) {
    if (!each.header || each.header->part.after != reached || each.header->part.lineage != chain.front().file.lineage)
      return false;
    reached = each.header->part.through;
  }
  return !chain.empty();
}

result<bool> is_own_history(const records::record_store& store, const catalog_state& own, const vault_part& part) {
  const auto& file = part.file;
  const revision through{file.through};
  if (file.lineage != own.lineage) { // the first fork point of a lineage is the end of what came from its catalog
    const auto fork = std::ranges::find(own.forks, file.lineage, &fork_point::lineage);
    return fork != own.forks.end() && through <= fork->through;
  }
  if (through > store.head())
    return false;
  // A data folder that was copied back uses the same revisions again, at other times.
  WEIR_TRY(const auto time, recovery::time_of_revision(store, through));
  return time.value == 0 || time.value == (part.header ? part.header->part.time.value : file.time);
}

result<vault_part> write_vault_part(vault_store& store, const records::record_store& records, const part_order& order,
                                    const age::identity& key) {
  if (is_worth_extending(order.chain)) {
    auto written = write_part_after(store, records, order, key, revision{order.chain.back().file.through});
    if (written || !recovery::is_journal_gap(written.error()))
      return written;
  }
  return write_part_after(store, records, order, key, {});
}

} // namespace weir::vaults
