#pragma once
// Copies the shared records and their history from one store to another, in pages.
//
// The *base* is the state at the oldest revision that the source keeps. It is installed in a closed folder. The
// journal is then replayed into the open store, which assigns the same revisions. The source keeps no session.
#include "storage/records/store.hpp"

namespace weir::records {

struct copy_request {
  static constexpr std::uint32_t version = 1;
  bool base = false;
  revision at;            ///< of the base, or 0 for its first page; else the journal is read after this revision
  std::uint8_t table = 0; ///< with `key`, the last row of the previous page of the base
  std::string key;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("base", s.base);
    v("at", s.at);
    v("table", s.table);
    v("key", s.key);
  }
};

struct copied_row {
  std::uint8_t table = 0;
  std::string key, value;
  revision rev;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("table", s.table);
    v("key", s.key);
    v("value", s.value);
    v("rev", s.rev);
  }
};

struct copy_page {
  static constexpr std::uint32_t version = 1;
  revision base; ///< in a page of the journal, the source's head; 0 if the source is too old to tell
  std::vector<copied_row> rows;
  bool more = false;                ///< the base has another page
  std::vector<std::string> journal; ///< the first page of a base has the oldest entry

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("base", s.base);
    v("rows", s.rows);
    v("more", s.more);
    v("journal", s.journal);
  }
};

/// A page has about 1 MiB. errc::compacted if the source no longer has the revision.
result<copy_page> read_copy_page(const record_store& source, const copy_request& request);

using page_source = std::function<result<copy_page>(const copy_request&)>;
/// Fetches every page of the base and passes it to `take`.
status each_base_page(const page_source& fetch, const std::function<status(const copy_page&)>& take);
/// Creates a record store in a folder that does not exist. After an error, delete the folder.
status install_base(const std::filesystem::path& folder, const page_source& fetch);
/// Commits the entries of the page that the store lacks, and returns them. After an error it may have some of them.
result<std::vector<committed_ptr>> replay_journal(record_store& target, const copy_page& page);

} // namespace weir::records
