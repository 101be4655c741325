#pragma once
// How Singularity's routes call the operations that they translate.
#include "node/operations/core/call.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api::singularity {

/// The routes are operations themselves, and so have waited for the log.
template <class Request>
task<typename Request::response> call_api(context c, Request request) {
  c.has_waited_for_log = true;
  return call(c, std::move(request));
}

/// Joins the pages of a list, because Singularity has none. `next` of the result is set if `max_items` cut it off.
template <class Request>
task<typename Request::response> all_pages(const context& c, Request request, std::size_t max_items = SIZE_MAX) {
  typename Request::response all;
  request.page.limit = 1000;
  do {
    WEIR_AWAIT(auto one, call_api(c, request));
    std::ranges::move(one.items, std::back_inserter(all.items));
    request.page.after = all.next = one.next;
  } while (!all.next.empty() && all.items.size() < max_items);
  co_return all;
}

struct created {
  std::string id;
  void describe(schema::builder& f) { f("id", id); }
};

/// Converts any response to Singularity's empty one.
inline constexpr auto no_content = [](const auto& /* response */) { return empty_object{}; };

} // namespace weir::api::singularity
