#pragma once
// Lists that are paged by key.
#include "node/operations/core/operation.hpp"

namespace weir::schema {

template <class T>
void describe(builder& f, ffs::page_of<T>& page) {
  f("items", page.items);
  f("next", page.next, "Pass this as `after` to get the next page. Null on the last page.").nullable();
  f("revision", page.at);
}

} // namespace weir::schema

namespace weir::api {

template <class T>
using page = ffs::page_of<T>;

/// A filtered list examines at most this many records for one page, so a page can be short and still have a next one.
inline constexpr std::size_t max_examined = 20'000;
/// The most values that one filter takes.
inline constexpr std::size_t max_filter_values = 1000;

struct page_request {
  std::uint32_t limit = 100;
  std::string after;
  std::optional<revision> at;
  bool brief = false; ///< leaves out related records, which Cap'n Proto's lists have no place for

  /// Without `history`, HTTP ignores `at`.
  void describe(schema::builder& f, bool history = true);
  /// errc::invalid_argument when a list that knows only the present is asked for a revision.
  status check_present() const;
};

/// Adds the field `at`.
void describe_revision(schema::builder& f, std::optional<revision>& at);
error invalid_cursor(const std::string& after);

/// Reads one page of a table in key order. `take` appends the record to the items or skips it, and returns a status.
/// `cursor` returns the text of a record's key. `examined_too` counts the other records that `take` has read.
template <class Record, class Item, class Take, class Cursor>
status scan_page(const records::reader& r, const records::scan_range& range, std::size_t limit, page<Item>& into,
                 Take take, Cursor cursor, const std::function<std::size_t()>& examined_too = {}) {
  into.at = r.at();
  std::size_t examined = 0;
  std::string last;
  status taken;
  auto visit = [&](stored<Record> record) {
    if (into.items.size() == limit || examined++ + (examined_too ? examined_too() : 0) >= max_examined) {
      into.next = last;
      return false;
    }
    last = cursor(record.value);
    taken = take(record.value);
    return taken.ok();
  };
  WEIR_CHECK(r.each<Record>(visit, range));
  return taken;
}

/// The keys after a text key; all keys when it is empty.
records::scan_range range_after(const std::string& key);

/// Returns `read(context, request)`. It runs at once for the operator's unfiltered pages, which read about as much as
/// they return, and on the pool otherwise.
template <class Request, class Read>
auto read_page(const context& c, const Request& q, bool filtered, Read read) -> task<task_value<decltype(read(c, q))>> {
  if (filtered || q.at || !c.who.admin)
    return c.run_blocking(q.at ? pool_lane::history : pool_lane::read, [c, q, read] { return read(c, q); });
  return read(c, q);
}

} // namespace weir::api
