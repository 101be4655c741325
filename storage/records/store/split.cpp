// From the first format, which had everything in one database.
#include "storage/records/format/layout.hpp"
#include "storage/records/store/store_impl.hpp"

#include <filesystem>

namespace weir::records {

namespace {

constexpr std::size_t rows_at_once = 1000;
constexpr std::size_t group_bytes = 1u << 20;

status copy_journal(const std::shared_ptr<engine>& all, const std::filesystem::path& folder,
                    const store_options& options) {
  std::error_code code;
  std::filesystem::remove_all(folder, code); // of a try that did not come to its end
  std::unique_ptr<journal> to;
  std::string entries;
  revision last;
  for (cursor at{all, checked(nullptr), std::string{layout::journal}, {}};; at.next()) {
    if (!at.status().ok())
      return from_leveldb(at.status(), "journal");
    if (!entries.empty() && (!at.valid() || entries.size() >= group_bytes)) {
      WEIR_CHECK(to->append(entries, last));
      entries.clear();
    }
    if (!at.valid())
      return {};
    auto key = at.key();
    auto rev = detail::take_big_endian(key);
    if (!rev || (to && *rev != last.value + 1))
      return layout::damaged("journal/" + std::to_string(last.value + 1));
    if (!to) {
      WEIR_TRY(to, journal::open(folder, revision{*rev - 1}, options.journal_file));
    }
    last = revision{*rev};
    auto begun = begin_entry(entries);
    entries += layout::unseal(at.full_key(), at.sealed()).value_or(""); // what is damaged stays so: it cannot be read
    seal_entry(entries, begun, last, last);
  }
}

status number(engine& of, std::string_view name, std::uint64_t value) {
  leveldb::WriteBatch batch;
  engine::put_number(batch, name, value);
  auto written = of.db().Write({}, &batch);
  return written.ok() ? status{} : status{from_leveldb(written, "split")};
}

/// Copies the rows of a kind, or deletes them without a target.
status pass(const std::shared_ptr<engine>& from, char kind, engine* to) {
  leveldb::WriteBatch batch;
  std::size_t rows = 0;
  auto& target = to != nullptr ? *to : *from;
  cursor at{from, checked(nullptr), std::string{kind}, {}};
  for (; at.valid(); at.next()) {
    if (to != nullptr)
      batch.Put(slice(at.full_key()), slice(at.sealed()));
    else
      batch.Delete(slice(at.full_key()));
    if (++rows % rows_at_once != 0)
      continue;
    if (auto written = target.db().Write({}, &batch); !written.ok())
      return from_leveldb(written, "split");
    batch.Clear();
  }
  if (!at.status().ok())
    return from_leveldb(at.status(), "split");
  if (auto written = target.db().Write({}, &batch); !written.ok())
    return from_leveldb(written, "split");
  if (rows != 0)
    target.flush();
  return {};
}

} // namespace

status split(const std::shared_ptr<engine>& all, const std::filesystem::path& journal_folder, engine& local,
             const store_options& options) {
  WEIR_TRY(auto format, all->number("format"));
  if (format == 0)
    return {};
  if (format == 1) {
    WEIR_CHECK(copy_journal(all, journal_folder, options));
    WEIR_CHECK(pass(all, layout::local, &local));
    WEIR_CHECK(number(*all, "copied", 1)); // and not yet deleted here
    WEIR_CHECK(number(*all, "format", 2));
    all->flush();
  }
  WEIR_TRY(auto copied, all->number("copied"));
  if (copied == 0)
    return {};
  WEIR_CHECK(pass(all, layout::journal, nullptr));
  WEIR_CHECK(pass(all, layout::local, nullptr));
  return number(*all, "copied", 0);
}

} // namespace weir::records
