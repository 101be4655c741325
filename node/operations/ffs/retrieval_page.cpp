#include "node/operations/ffs/retrieval_page.hpp"

#include "messages/types/units.hpp"
#include "node/operations/core/known_cid.hpp"
#include "storage/records/tables.hpp"

#include <map>

namespace weir::ffs {

namespace {

/// Where a record stands: its last change, and its job among those of one moment.
using retrieval_place = std::pair<std::int64_t, std::string>;

/// `next` of a page: "TIME.JOB".
result<retrieval_place> retrieval_place_from(const std::string& text) {
  auto dot = text.find('.');
  auto time = parse_number(text.substr(0, dot));
  if (dot == text.npos || !time)
    return fail(errc::invalid_argument, "`after` must be the value of `next` from the previous page.", text);
  return retrieval_place{static_cast<std::int64_t>(*time), text.substr(dot + 1)};
}

} // namespace

/// One pass over the records, of which it keeps no more than the page. There is one for each job that unfroze a CID,
/// and it goes with the job.
result<page_of<retrieval>> retrieval_page(const records::reader& r, const instance_id& of,
                                          const retrieval_filter& wanted) {
  auto f = wanted;
  f.cids = by_all_names(wanted.cids);
  if (f.since.value > 0) // what changed in that very millisecond comes, too: there may be more of it by now
    f.since = unix_ms{f.since.value - 1};
  std::optional<retrieval_place> after;
  if (!f.page.after.empty()) {
    WEIR_TRY(after, retrieval_place_from(f.page.after));
  }
  auto before = [newest_first = wanted.newest_first()](const retrieval_place& a, const retrieval_place& b) {
    return newest_first ? b < a : a < b;
  };
  std::map<retrieval_place, retrieval, decltype(before)> chosen{before};
  bool more = false;
  auto take = [&](records::stored<retrieval> found) {
    retrieval_place place{found.value.updated.value, found.value.id.value};
    if (!f.wants(found.value) || (after && !before(*after, place)))
      return;
    chosen.emplace(std::move(place), std::move(found.value));
    if (chosen.size() > f.page.limit) {
      chosen.erase(std::prev(chosen.end()));
      more = true;
    }
  };
  WEIR_CHECK(r.each<retrieval>(take, {of.value.empty() ? std::string{} : records::encode_prefix(of), {}}));
  page_of<retrieval> out;
  out.at = r.at();
  if (more) {
    const auto& [time, job] = chosen.rbegin()->first;
    out.next = std::to_string(time) + "." + job;
  }
  for (auto& [place, record] : chosen)
    out.items.push_back(std::move(record));
  return out;
}

} // namespace weir::ffs
