#include "adapters/warm/state_selector.hpp"

#include "messages/actors/warm.hpp"
#include "storage/ethereum/block_hash.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>
#include <array>

namespace weir::warm {

namespace {

/// Two epochs. Without a head for so long, the subscription may be broken.
constexpr std::chrono::seconds max_head_age{60};
/// How far each try goes back from the newest executed tipset. The repetitions are for other backends.
constexpr std::array<epoch_delta, 6> lag_of_try{0, 0, 1, 2, max_read_lag - 1, max_read_lag - 1};

bool says_any_of(const result<lotus::json_ptr>& got, std::initializer_list<std::string_view> phrases) {
  // wording of Lotus, of its gateway and of Forest
  const auto says = [&got](std::string_view words) { return got.error().message.find(words) != std::string::npos; };
  return !got && std::ranges::any_of(phrases, says);
}

bool is_backend_behind(const result<lotus::json_ptr>& got) {
  return says_any_of(got, {"future epoch", "tipset height in future", "failed to get tipset by hash"});
}

bool is_state_too_old(const result<lotus::json_ptr>& got) {
  return says_any_of(got, {"lookbacks of more than", "failed to load state tree"});
}

} // namespace

void state_selector::on_head(const tipset& head) {
  const std::lock_guard lock{mutex_};
  heard_at_ = std::chrono::system_clock::now();
  if (head.height >= head_.height)
    head_ = head;
}

void state_selector::reset() {
  const std::lock_guard lock{mutex_};
  head_ = {};
  heard_at_ = {};
  newest_read_ = epoch{0};
}

status state_selector::refresh() {
  WEIR_TRY(const auto got, send_(lotus::call_of(chain::get_head{})));
  WEIR_TRY(const auto head, lotus::decoding([&got] { return lotus::read_tipset(*got); }));
  on_head(head);
  return {};
}

/// Filecoin executes the messages of a tipset in the next one. Two profiles of the devnet do so at once.
result<bool> state_selector::is_head_executed() {
  if (const std::lock_guard lock{mutex_}; is_head_executed_)
    return *is_head_executed_;
  WEIR_TRY(const auto got, send_(lotus::network_name_call()));
  WEIR_TRY(const auto name, lotus::decoding([&got] { return lotus::read_network_name(*got); }));
  const std::lock_guard lock{mutex_};
  return is_head_executed_.emplace(name == "weir-devnet" || name == "weir-devnet-real");
}

result<lotus::json_ptr> state_selector::call_at(const std::string& method, const std::string& first, epoch at) {
  const auto send = [&](epoch height) {
    const auto number = ethereum::quantity_text(uint256::of(static_cast<std::uint64_t>(height.value)));
    return send_({method, "[" + first + ",\"" + number + "\"]"});
  };
  auto got = send(at);
  if (at.value == 0 || !says_any_of(got, {"null round"}))
    return got;
  WEIR_TRY(const auto found, send_(lotus::tipset_call(at))); // the tipset before it, which has the same state
  WEIR_TRY(const auto before, lotus::decoding([&found] { return lotus::read_tipset(*found); }));
  return send(std::clamp(before.height, epoch{0}, at));
}

result<lotus::json_ptr> state_selector::call_newest(const std::string& method, const std::string& first,
                                                    epoch_delta lag) {
  WEIR_TRY(const bool has_head_state, is_head_executed());
  std::unique_lock lock{mutex_};
  const auto head = head_;
  const auto at = std::max(head.height - 1 - lag, newest_read_);
  lock.unlock();
  if (has_head_state) // only a hash can name the head
    return send_(
        {method, "[" + first + R"(,{"blockHash":")" + ethereum::data_text(ethereum::block_hash(head.cids)) + R"("}])"});
  auto got = call_at(method, first, at);
  lock.lock();
  if (!is_backend_behind(got))
    newest_read_ = std::max(newest_read_, at);
  return got;
}

result<lotus::json_ptr> state_selector::call(const std::string& method, const std::string& first, epoch at) {
  const bool is_newest = at.value < 0;
  std::unique_lock lock{mutex_};
  bool needs_head = is_newest && std::chrono::abs(std::chrono::system_clock::now() - heard_at_) > max_head_age;
  const bool names_hash = is_head_executed_.value_or(false); // a reorganization makes a hash unknown
  lock.unlock();
  for (const auto lag : lag_of_try) {
    if (needs_head)
      WEIR_CHECK(refresh());
    auto got = is_newest ? call_newest(method, first, lag) : call_at(method, first, at);
    needs_head = is_newest && (is_state_too_old(got) || (names_hash && is_backend_behind(got)));
    if (!needs_head && !is_backend_behind(got))
      return got;
  }
  return fail(
      errc::out_of_sync,
      "The chain endpoint does not have the state of a tipset that it has announced. One of its nodes may be behind.");
}

} // namespace weir::warm
