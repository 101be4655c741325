#include "actors/model/deals/event_cursor.hpp"

#include <algorithm>
#include <utility>

namespace weir {

namespace {

/// Near the head the last epochs are read again: a node that is scanned for messages shows results one tipset late.
constexpr epoch_delta overlap_epochs = 5, overlap_within = 20;
constexpr unsigned failures_until_stuck = 5;
constexpr epoch_delta retried_for = 360; ///< then a range that keeps failing becomes a gap
constexpr epoch_delta first_margin = 2, max_margin = 256;

bool is_transient(errc code) {
  return code == errc::unreachable || code == errc::overloaded || code == errc::shutting_down
         || code == errc::wrong_network;
}

} // namespace

bool event_cursor::stuck() const {
  return failures_ >= failures_until_stuck;
}

event_cursor::range event_cursor::request(epoch head) {
  if (search_) {
    bool first = search_->refused < search_->start;
    auto probe = first ? search_->start : search_->refused + (search_->readable - search_->refused) / 2;
    open_ = {probe, probe};
  } else {
    auto overlap = head - read_until_ <= overlap_within ? overlap_epochs : 0;
    open_ = {std::max(floor_, read_until_ + 1 - overlap), std::min(head - 1, read_until_ + window_)};
  }
  return *open_;
}

void event_cursor::succeeded(epoch head) {
  auto asked = std::exchange(open_, std::nullopt).value();
  failures_ = 0;
  if (search_) {
    search_->readable = asked.from;
    end_search(head);
    return;
  }
  read_until_ = std::max(read_until_, asked.to);
  window_ = std::min(window_ * 2, max_window);
  margin_ = 0;
}

bool event_cursor::failed(errc why, epoch head) {
  auto asked = std::exchange(open_, std::nullopt).value();
  if (is_transient(why))
    return false;
  if (why == errc::compacted && search_) {
    search_->refused = asked.from;
    return end_search(head);
  }
  if (why == errc::compacted) {
    search_ = {asked.from, asked.from - 1, head};
    return window_ > 1;
  }
  search_.reset();
  window_ = std::max<epoch_delta>(1, (asked.to - read_until_) / 2);
  if (why != errc::out_of_sync)
    ++failures_;
  if (!stuck() || head - read_until_ <= retried_for)
    return false;
  give_up_until(std::min(read_until_ + max_window, head - retried_for));
  return true;
}

/// Does nothing while the search goes on. Returns true if there is more to request.
bool event_cursor::end_search(epoch head) {
  auto found = search_.value();
  if (found.readable - found.refused > 1)
    return true;
  search_.reset();
  if (found.readable <= read_until_ + 1) { // the refusal was about the overlap or a later part of the range
    floor_ = read_until_ + 1;
    window_ = std::max<epoch_delta>(1, window_ / 2);
    return true;
  }
  margin_ = std::clamp(margin_ * 2, first_margin, max_margin);
  give_up_until(std::min(found.refused + margin_, head - 1));
  window_ = max_window;
  return can_request(head);
}

void event_cursor::give_up_until(epoch until) {
  read_until_ = std::max(read_until_, until);
  gap_until_ = std::max(gap_until_, read_until_);
  floor_ = read_until_ + 1;
}

void event_cursor::rewind(epoch until) {
  if (until < read_until_) {
    read_until_ = std::max(until, std::min(read_until_, gap_until_));
    floor_ = std::min(floor_, read_until_ + 1);
  }
  if (open_)
    open_->to = std::min(open_->to, until);
}

void event_cursor::skip(epoch until) {
  if (open_)
    return;
  read_until_ = std::max(read_until_, until);
  search_.reset();
}

} // namespace weir
