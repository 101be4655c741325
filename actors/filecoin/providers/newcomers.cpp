#include "actors/filecoin/providers/newcomers.hpp"

#include "messages/support/log.hpp"
#include "messages/types/varint.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

namespace weir {

namespace {

constexpr std::size_t few_newcomers = 1000; ///< so many are looked at with each list
constexpr epoch_delta all_again = 30 * epochs_per_day;
constexpr const char* looks_table = "miner-selector";
constexpr const char* looks_key = "looked-at";

using last_look = std::pair<std::uint64_t, epoch>; ///< the newest id, and when

last_look read_look(const records::record_store& store) {
  auto text = store.local_find(looks_table, looks_key);
  if (!text || !*text)
    return {0, no_epoch};
  auto rest = as_bytes(**text);
  auto upto = take_varint(rest);
  auto at = take_varint(rest);
  return upto && at ? last_look{*upto, epoch{static_cast<std::int64_t>(*at)}} : last_look{0, no_epoch};
}

void keep_look(records::record_store& store, const last_look& done) {
  std::string value;
  put_varint(value, done.first);
  put_varint(value, static_cast<std::uint64_t>(done.second.value));
  records::local_mutation row{looks_table, looks_key, std::move(value)};
  if (auto written = store.local_write({&row, 1}, records::durability::lazy); !written)
    spdlog::warn("miner_selector: cannot save when providers were last queried: {}",
                 to_string(written.error())); // they are all looked at again after a restart
}

} // namespace

void newcomers::take(std::vector<address> listed, epoch now, records::record_store& store) {
  many_ = listed.size() > few_newcomers;
  if (!many_) {
    left_ = std::move(listed);
    return;
  }
  std::sort(listed.begin(), listed.end(), [](auto& a, auto& b) { return a.id() < b.id(); });
  if (all_at_ == no_epoch)
    std::tie(upto_, all_at_) = read_look(store);
  if (all_at_ == no_epoch || all_at_ + all_again <= now) {
    all_at_ = now;
    left_ = std::move(listed);
  } else {
    auto fresh = std::find_if(listed.begin(), listed.end(), [this](auto& a) { return a.id() > upto_; });
    left_.insert(left_.end(), std::make_move_iterator(fresh), std::make_move_iterator(listed.end()));
  }
  if (!left_.empty())
    upto_ = std::max(upto_, left_.back().id());
}

std::optional<address> newcomers::next(records::record_store& store) {
  if (left_.empty())
    return std::nullopt;
  auto id = std::move(left_.back());
  left_.pop_back();
  if (left_.empty() && many_)
    keep_look(store, {upto_, all_at_});
  return id;
}

} // namespace weir
