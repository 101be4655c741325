#pragma once
// Retrieval records of an instance or of all, in the order in which they changed. Any thread.
#include "messages/types/ffs_views.hpp"
#include "storage/records/reader.hpp"

namespace weir::ffs {

/// Which of them a list is for.
struct retrieval_filter {
  std::vector<weir::cid> cids;
  bool pending = true, done = true, failed = true;
  unix_ms since; ///< changed then or later; the oldest change comes first
  bool ascending = false;
  page_wish page;

  /// "pending", "done", "failed", or all; errc::invalid_argument.
  status only(const std::string& state) {
    pending = done = failed = state.empty() || state == "all";
    for (auto [name, wanted] : {std::pair{"pending", &pending}, {"done", &done}, {"failed", &failed}})
      *wanted = *wanted || state == name;
    if (pending || done || failed)
      return {};
    return fail(errc::invalid_argument, "`state` must be all, pending, done or failed.", state,
                "all pending done failed");
  }
  bool wants(const retrieval& r) const {
    bool in_state = r.pending ? pending : r.err.any() ? failed : done;
    return in_state && among(cids, r.cid) && r.updated > since;
  }
  bool newest_first() const { return !ascending && since.value == 0; }
};

/// An empty instance: of all. errc::invalid_argument for an `after` that no page gave.
result<page_of<retrieval>> retrieval_page(const records::reader& r, const instance_id& of, const retrieval_filter& f);

} // namespace weir::ffs
