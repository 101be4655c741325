// Searches a folder and everything below it for names, breadth first, so that the nearest matches come first.
#include "actors/support/search_text.hpp"
#include "messages/types/text.hpp"
#include "node/operations/contents/files.hpp"

#include <deque>

namespace weir::api {

namespace {

constexpr std::uint32_t search_page_size = 1000;
constexpr std::uint64_t max_searched_names = 100'000;
constexpr std::int64_t max_search_ms = 5000;

struct name_search {
  std::string text;
  std::size_t limit = 0;
  unix_ms started;
  std::deque<std::string> waiting{}; ///< the paths of the folders that have not been listed
  search_result found{};             ///< holds one entry more than the limit when there are more

  void examine(const std::string& folder, const directory_entry& e) {
    ++found.examined;
    const auto path = folder.empty() ? e.name : folder + "/" + e.name;
    if (e.type == directory_entry::kind::directory)
      waiting.push_back(path);
    if (fold_for_search(e.name).find(text) != std::string::npos)
      found.entries.push_back({entry_view::of(e), path, encoded_unless_utf8(path)});
  }
};

/// Examines the names of an open folder until it ends or the search reaches a limit, and closes it.
task<nothing> search_folder(const context& c, name_search& search, std::string path, result<read_ticket> opened) {
  WEIR_CO_TRY(const auto ticket, std::move(opened));
  const open_ticket open{*c.node, ticket};
  if (ticket.entry.type != directory_entry::kind::directory)
    co_return fail(errc::invalid_path, "The path is a file. Name a folder to search in.", path);
  auto& found = search.found;
  for (list_folder request{open.number(), {}, search_page_size}; found.reason.empty();) {
    WEIR_AWAIT(const auto entries, c.ask(slow_ask_time, c.node->actors.retriever, request));
    for (std::size_t i = 0; i < entries.size() && found.entries.size() <= search.limit; ++i)
      search.examine(path, entries[i]);
    if (found.entries.size() > search.limit)
      found.reason = "There are more than " + std::to_string(search.limit) + " matches. Type more of the name.";
    else if (found.examined >= max_searched_names || c.now().value - search.started.value >= max_search_ms)
      found.reason = "The search stopped after " + std::to_string(found.examined) + " names. Search in a subfolder.";
    else if (entries.size() < search_page_size)
      break;
    else
      request.after = entries.back().name;
  }
  co_return nothing{};
}

} // namespace

void search_request::describe(schema::builder& f) {
  file_request::describe(f);
  f("q", text, "A part of the name. Case is ignored.").required();
  f("limit", limit, "Maximum number of matches. The default is 100.").range(1, 1000);
}

void found_entry::describe(schema::builder& f) {
  f.named("FoundEntry");
  f("path", path);
  entry_view::describe(f);
  f("encodedPath", encoded_path).omit_empty();
}

void search_result::describe(schema::builder& f) {
  f("entries", entries);
  f("names", examined, "The number of names examined.");
  f("whole", complete, "Every name was examined.");
  f("why", reason, "Why the result is incomplete.");
}

/// An unreadable folder does not end the search, unless it is the first.
task<search_result> search_names(const context& c, const search_request& q) {
  WEIR_AWAIT(const auto root, open_path(c, q));
  name_search search{fold_for_search(q.text), q.limit, c.now()};
  auto& found = search.found;
  auto folder = root.dag.read;
  std::uint64_t unreadable = 0;
  for (result<read_ticket> ticket = root.ticket;;) {
    WEIR_AWAIT_RESULT(const auto listed, search_folder(c, search, folder.path, ticket));
    if (!listed && found.examined == 0)
      co_return listed.error();
    WEIR_CO_CHECK(c.check_caller());
    unreadable += listed ? 0 : 1;
    if (search.waiting.empty() || !found.reason.empty() || c.is_cancelled())
      break;
    folder.path = std::move(search.waiting.front());
    search.waiting.pop_front();
    WEIR_AWAIT_RESULT(ticket, c.ask(slow_ask_time, c.node->actors.retriever, folder));
  }
  if (found.reason.empty() && unreadable != 0)
    found.reason = std::to_string(unreadable) + (unreadable == 1 ? " folder" : " folders") + " could not be read.";
  found.entries.resize(std::min(found.entries.size(), search.limit));
  found.complete = found.reason.empty();
  co_return std::move(found);
}

} // namespace weir::api
