// Reads everything and names what is damaged.
#include "storage/records/engine/readers.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/store/store_impl.hpp"
#include "storage/records/version_tables.hpp"

namespace weir::records {

namespace {

template <class R>
status check_as(std::string_view key, std::string_view value) {
  auto record = decode<R>(value);
  if (!record)
    return record.error();
  if (encode_key(table_of<R>::key(*record)) != key)
    return fail(errc::corrupt, "The record does not match its key.");
  return {};
}

status check_record(table_id table, std::string_view key, std::string_view value) {
  if (table == table_id::contents && !group_of_row(value).empty()) {
    const auto member = decode_content_row(key, value);
    return member ? status{} : status{member.error()};
  }
#define WEIR_CHECK_AS_(R)                                                                                              \
  if (table == table_of<R>::id)                                                                                        \
    return check_as<R>(key, value);
  WEIR_EACH_RECORD(WEIR_CHECK_AS_)
  WEIR_CHECK_AS_(collection_policy)
  WEIR_CHECK_AS_(collection_document)
  WEIR_CHECK_AS_(entry_version)
  WEIR_CHECK_AS_(version_totals)
  WEIR_CHECK_AS_(content_group)
#undef WEIR_CHECK_AS_
  return {}; // an index has no values
}

/// "contents/…" and so on, of a whole key that may itself be damaged.
std::string place(std::string_view key) {
  auto rest = key.substr(1);
  switch (key[0]) {
  case layout::record:
    return rest.empty() ? "a record" : describe(static_cast<table_id>(rest[0]), rest.substr(1));
  case layout::history: {
    auto found = rest.empty() ? std::nullopt : layout::parse_history(rest.substr(1));
    return found ? "history of " + describe(static_cast<table_id>(rest[0]), found->key) : "history";
  }
  case layout::local: {
    auto end = std::min(rest.find('\0'), rest.size());
    return "local " + std::string{rest.substr(0, end)} + "/"
           + printable_key(rest.substr(std::min(end + 1, rest.size())));
  }
  default:
    return "store/" + printable_key(rest);
  }
}

status check_value(const pinned& state, std::string_view key, std::string_view sealed) {
  if (key[0] == layout::ordered_value)
    return {}; // checked through the row that refers to it, which has the record's name
  auto value = layout::unseal(key, sealed);
  if (!value)
    return fail(errc::corrupt, "The record does not match its checksum.");
  const bool is_record = key[0] == layout::record;
  if (key.size() <= 2 || (!is_record && (key[0] != layout::history || value->empty())))
    return {};
  const auto row = layout::decode_record(*value);
  if (!row)
    return fail(errc::corrupt, "The record cannot be decoded.");
  const auto table = layout::table_of_record(key);
  WEIR_TRY(const auto resolved, resolve_row(*state.source(), state.at(), table, key.substr(2), *row));
  return is_record ? check_record(table, key.substr(2), resolved.record.value) : status{};
}

/// Everything in one database: its files, and then its rows up to the first damaged block.
status check(const database& all, const std::filesystem::path& folder, log_use use, const std::string& label,
             std::size_t limit, std::vector<damage>& found) {
  auto source = all.current();
  if (!source)
    return all.closed_because();
  WEIR_TRY(const auto files, find_damaged_files(folder, use));
  for (const auto& file : files)
    if (found.size() < limit)
      found.push_back({label + file.path.filename().string(), file.what});
  const pinned state{source};
  auto how = checked(state.at());
  how.fill_cache = false;
  cursor at{source, how, {}, {}};
  for (; at.valid() && found.size() < limit; at.next())
    if (auto good = check_value(state, at.full_key(), at.sealed()); !good && good.error().code != errc::io)
      found.push_back({place(at.full_key()), good.error().message});
    else if (!good)
      return good;
  if (!at.status().ok() && !at.status().IsCorruption())
    return from_leveldb(at.status(), folder.string());
  if (!at.status().ok() && files.empty())
    found.push_back({label + "tables", status_text(at.status()) + "."});
  return {};
}

/// Revisions follow one another without a gap.
status check(const journal& all, revision from, std::size_t limit, std::vector<damage>& found) {
  while (from <= all.last() && found.size() < limit) {
    bool good = true;
    auto look = [&](const journal_entry& e) {
      good = layout::decode_committed(e.what).has_value();
      from.value = e.rev.value + 1;
      return good;
    };
    auto read = all.each(revision{from.value - 1}, look);
    if (!read && read.error().code == errc::compacted) { // folded away meanwhile
      from = std::max(from, all.first());
      continue;
    }
    if (!read && read.error().code != errc::corrupt)
      return read;
    if (read && good)
      continue;
    auto damaged = good ? from.value++ : from.value - 1;
    found.push_back({"journal/" + std::to_string(damaged), "The journal is damaged."});
  }
  return {};
}

} // namespace

result<std::vector<damage>> record_store::check(std::size_t limit) const {
  std::vector<damage> found;
  WEIR_CHECK(records::check(*impl_->log, oldest(), limit, found));
  WEIR_CHECK(records::check(impl_->records, impl_->folder, log_use::none, "store/", limit, found));
  WEIR_CHECK(records::check(impl_->local, impl_->local_folder, log_use::lazy, "local ", limit, found));
  return found;
}

} // namespace weir::records
