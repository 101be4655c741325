// Searches a folder and everything below it for names, breadth first, so that the nearest matches come first.
#include "node/operations/contents/files.hpp"

#include <deque>

namespace weir::api {

namespace {

constexpr std::uint32_t search_page_size = 1000;
constexpr std::uint64_t max_searched_names = 100'000;
constexpr std::int64_t max_search_ms = 5000;

class name_search : public std::enable_shared_from_this<name_search> {
public:
  name_search(context c, const search_request& q, open_read root, reply<search_result> done)
      : c_{std::move(c)}, done_{std::move(done)}, folder_{std::move(root)}, text_{lower(q.text)}, limit_{q.limit} {}

  void opened(const read_ticket& t) {
    open_ = std::make_unique<open_ticket>(*c_.node, t);
    if (t.entry.type != directory_entry::kind::directory)
      return done_(fail(errc::invalid_path, "The path is a file. Name a folder to search in.", folder_.path));
    request(list_folder{open_->number(), {}, search_page_size}, &name_search::listed);
  }

private:
  template <class Answer, class Message>
  void request(Message message, void (name_search::*then)(const Answer&)) {
    const reply<Answer> next{[self = shared_from_this(), then](const error* failure, const void* answer) {
      failure ? self->skip_folder(*failure) : ((*self).*then)(*static_cast<const Answer*>(answer));
    }};
    if (const auto sent = c_.ask(next, slow_ask_time, c_.node->actors.retriever, std::move(message)); !sent)
      done_(sent.error());
  }

  /// An unreadable folder does not end the search, unless it is the first.
  void skip_folder(const error& e) {
    if (found_.examined == 0)
      return done_(e);
    ++unreadable_;
    next_folder();
  }

  void listed(const std::vector<directory_entry>& entries) {
    for (std::size_t i = 0; i < entries.size() && found_.entries.size() <= limit_; ++i)
      examine(entries[i]);
    const auto names = std::to_string(found_.examined);
    if (found_.entries.size() > limit_)
      found_.reason = "There are more than " + std::to_string(limit_) + " matches. Type more of the name.";
    else if (found_.examined >= max_searched_names || c_.node->clock().value - started_.value >= max_search_ms)
      found_.reason = "The search stopped after " + names + " names. Search in a subfolder.";
    else if (entries.size() == search_page_size)
      return request(list_folder{open_->number(), entries.back().name, search_page_size}, &name_search::listed);
    next_folder();
  }

  void examine(const directory_entry& e) {
    ++found_.examined;
    const auto path = folder_.path.empty() ? e.name : folder_.path + "/" + e.name;
    if (e.type == directory_entry::kind::directory)
      waiting_.push_back(path);
    if (lower(e.name).find(text_) != std::string::npos)
      found_.entries.push_back({entry_view::of(e), path, encoded_unless_utf8(path)});
  }

  void next_folder() {
    open_.reset();
    if (waiting_.empty() || !found_.reason.empty() || c_.is_cancelled())
      return finish();
    folder_.path = std::move(waiting_.front());
    waiting_.pop_front();
    request(folder_, &name_search::opened);
  }

  void finish() {
    if (found_.reason.empty() && unreadable_ != 0)
      found_.reason = std::to_string(unreadable_) + (unreadable_ == 1 ? " folder" : " folders") + " could not be read.";
    found_.entries.resize(std::min(found_.entries.size(), limit_));
    found_.complete = found_.reason.empty();
    done_(found_);
  }

  context c_;
  reply<search_result> done_;
  open_read folder_; ///< that is being listed
  std::string text_;
  std::size_t limit_;
  unix_ms started_ = c_.node->clock();
  std::deque<std::string> waiting_;
  std::unique_ptr<open_ticket> open_;
  search_result found_; ///< holds one entry more than the limit when there are more
  std::uint64_t unreadable_ = 0;
};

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

status search_names(const context& c, const search_request& q, const reply<search_result>& done) {
  return open_path(c, q, done.after<opened_path>([c, q, done](const opened_path& at) {
    std::make_shared<name_search>(c, q, at.dag.read, done)->opened(at.ticket);
    return status{};
  }));
}

} // namespace weir::api
