#pragma once
// What reads much of the records is read beside the loop, which others wait for.
// The overview of a revision that is past takes each record of it; the last
// answers are kept: a past does not change. Lists that look for something, or in
// the past, wait in two rows, so that the quick ones need not wait for the past.
// Loop thread only.
#include "node/api/core/call.hpp"

#include <deque>

namespace weir::loop {
class uv_loop;
}

namespace weir::api {

class past_summaries : public std::enable_shared_from_this<past_summaries> {
public:
  explicit past_summaries(loop::uv_loop& owner) : owner_{owner} {}

  /// Answers the call. errc::overloaded when too many wait.
  void show(const call& c, snapshot then);

  /// Answers with the text that `make` gives, which runs on another thread. errc::overloaded when too many wait.
  using maker = std::function<result<std::string>(const call&)>;
  void list(const call& c, maker make);

private:
  /// As one caller may see it.
  struct answer {
    revision at;
    bool admin;
    owner_id owner;
    std::string text;
  };
  struct waiting {
    call c;
    snapshot then;
  };

  /// One list at a time.
  struct row {
    std::deque<std::pair<call, maker>> waiting;
    bool busy = false;
  };
  void next_list(row& of);

  const answer* find(const waiting& w) const;
  void next();
  void count(waiting w);

  loop::uv_loop& owner_;
  std::deque<waiting> waiting_;
  std::deque<answer> known_;
  bool busy_ = false;
  row past_lists_, searches_;
};

} // namespace weir::api
