// The requests of a retrieval session to HTTP providers.
//
// A DAG that hangs on one missing block is requested as a CAR, which needs no further round trip. All other blocks are
// requested singly and in parallel. Each form is the fallback for the other.
#include "adapters/ipfs/retrieval_session.hpp"

#include <algorithm>

namespace weir::ipfs {

namespace {

constexpr std::size_t max_provider_window = 16;
/// Providers that join the race for a block at once. As many follow after each quarter of the race delay.
constexpr std::size_t race_width = 3;
/// Requests for late blocks while the preferred source delivers, and the misses after which a provider gets none.
constexpr std::size_t max_late_requests = 2, max_provider_misses = 4;
constexpr unsigned max_provider_retries = 4;

loop::milliseconds slow_response_time(const libp2p::fetch_limits& limits) {
  return std::min(2 * limits.want_timeout, limits.progress_timeout / 2);
}

} // namespace

retrieval_session::provider_set retrieval_session::usable_providers(bool with_dead) const {
  provider_set usable;
  for (std::size_t i = 0; i < providers_.size(); ++i) {
    const auto& each = providers_[i];
    usable[i] = !each.has_failed && (with_dead || each.has_delivered || !context_.hosts().is_dead(each.endpoint));
  }
  return usable;
}

bool retrieval_session::has_room(std::size_t source) const {
  const auto& at = providers_[source];
  if (at.has_failed || at.running >= at.window || now() < at.paused_until || (stream_ && stream_->source == source))
    return false;
  return at.running > 0 ? context_.hosts().has_room_for_parallel()
                        : at.has_delivered || context_.hosts().has_room_for_probe(at.endpoint);
}

void retrieval_session::ask_providers() {
  if (providers_.empty() || is_consumer_full())
    return;
  const bool is_last_resort =
      is_stalled()
      && (silence() >= limits_.want_timeout || (!is_looking_up() && now() - peer_found_at_ >= race_delay()));
  const auto usable = usable_providers(is_last_resort);
  std::vector<std::size_t> ready;
  std::size_t other_requests = 0;
  for (std::size_t i = 0; i < providers_.size(); ++i) {
    other_requests += i == preferred_ ? 0 : providers_[i].running;
    if ((usable[i] || providers_[i].is_named) && has_room(i))
      ready.push_back(i);
  }
  std::ranges::sort(ready, {}, [this](std::size_t i) {
    return std::tuple{i != preferred_, providers_[i].misses, !providers_[i].has_delivered, i};
  });
  const auto joins_race = [&](const wanted_block& block, const provider& other) {
    if (!is_open_race(block))
      return is_late(block) && other_requests < max_late_requests && other.misses < max_provider_misses;
    const auto rounds = static_cast<std::size_t>((now() - block.race_start) / (race_delay() / 4));
    return block.downloads.size() < (preferred_ ? 1 : race_width) + rounds * race_width
           && (preferred_lacks(block) || other.running < max_late_requests);
  };
  for (auto block = wants_.begin(); block != wants_.end() && !ready.empty(); ++block) {
    for (const auto source : ready) {
      if (block->lacking[source] || block->downloads.contains(source)
          || (source != preferred_ && !joins_race(*block, providers_[source])))
        continue;
      start_download(*block, source);
      other_requests += source == preferred_ ? 0 : 1;
    }
    if (!block->downloads.empty())
      std::erase_if(ready, [this](std::size_t source) { return !has_room(source); });
  }
}

bool retrieval_session::may_request_car(const cid& id, const provider& from) const {
  return is_recursive_ && (id.codec() != codec::raw || (from.has_delivered && !from.refuses_cars));
}

void retrieval_session::start_download(wanted_block& block, std::size_t source) {
  auto& from = providers_[source];
  const bool prefers_car = wants_.size() == 1 && !stream_ && block.id.codec() != codec::raw && !from.refuses_cars;
  const bool as_car = block.refused_block[source] || (is_recursive_ && prefers_car);
  if (block.downloads.size() == (preferred_ ? block.downloads.count(*preferred_) : 0))
    block.race_start = now();
  if (from.running == 0)
    from.active_at = now();
  auto& download = block.downloads[source];
  download = std::make_shared<http_download>(context_, block.id, as_car,
                                             std::bind_front(&retrieval_session::on_download, this, source));
  download->start(from.endpoint, from.running++ > 0);
}

void retrieval_session::on_download(std::size_t source, http_download& download,
                                    std::vector<libp2p::received_block> blocks) {
  schedule();
  auto next = blocks.begin();
  if (!stream_ || stream_->download.get() != &download) {
    next = std::ranges::find_if(
        blocks, [&](const auto& block) { return std::ranges::equal(block.id.multihash(), download.id.multihash()); });
    if (next == blocks.end()) {
      if (download.outcome)
        on_download_failed(*index_.at(download.id), source, download);
      return;
    }
    auto& from = providers_[source];
    const bool was_quick = now() - download.started < limits_.want_timeout / 2;
    from.window = std::clamp<std::size_t>(was_quick ? from.window + 2 : from.window - 1, 1,
                                          from.max_window.value_or(max_provider_window));
    from.has_delivered = true;
    from.retries = 0;
    from.active_at = now();
    next->id = download.id;
    deliver(std::move(*next++), source);
    if (!download.is_car || stream_)
      return;
    preferred_ = source;
    scores_.clear();
    stream_ = car_stream{source, download.shared_from_this(), now(), now()};
  }
  for (; next != blocks.end(); ++next) {
    stream_->offered += weight_of(1, next->data.size());
    consumer_.transfer->offer(std::move(*next));
  }
  download.hold(is_consumer_full());
}

void retrieval_session::on_download_failed(wanted_block& block, std::size_t source, const http_download& download) {
  auto& from = providers_[source];
  const auto reason = *download.outcome ? fail(errc::not_found, "The CAR lacks the block.") : download.outcome->error();
  http_problem_ = from.endpoint.url + ": " + reason.message;
  block.downloads.erase(source);
  --from.running;
  from.active_at = now();
  const bool is_broken = download.http_status == 0 || reason.code == errc::unreachable || reason.code == errc::timeout;
  const bool is_temporary =
      download.http_status == 429 || (from.has_delivered && (is_broken || download.http_status >= 502));
  if (is_temporary && now() < from.paused_until) // Parallel requests fail together.
    return;
  if (is_temporary && from.retries++ < max_provider_retries) {
    from.window = std::max<std::size_t>(from.window / 2, 1);
    if (download.http_status == 429 || download.http_status == 503)
      from.max_window = from.window;
    from.paused_until = now() + std::max<milliseconds>(download.retry_after, race_delay() * from.retries / 4);
  } else if (download.http_status == 0) {
    from.has_failed = true;
    context_.hosts().mark_dead(from.endpoint);
  } else {
    ++from.misses;
    from.refuses_cars = from.refuses_cars || download.is_car;
    (download.is_car ? block.refused_car : block.refused_block).set(source);
    block.lacking[source] =
        block.refused_block[source] && (block.refused_car[source] || !may_request_car(block.id, from));
  }
}

/// Parallel responses share a slow link, so that none might end before the timeout. This keeps only the first.
void retrieval_session::narrow_slow_providers() {
  for (std::size_t i = 0; i < providers_.size(); ++i) {
    auto& slow = providers_[i];
    if (slow.running <= 1 || now() - slow.active_at < slow_response_time(limits_))
      continue;
    slow.window = 1;
    for (auto block = wants_.rbegin(); block != wants_.rend() && slow.running > 1; ++block)
      slow.running -= block->downloads.erase(i);
  }
}

bool retrieval_session::check_stream() {
  constexpr std::uint64_t fast_weight = 2 << 20, max_unused_weight = 32 << 20;
  if (!stream_)
    return false;
  auto& car = *stream_;
  car.download->hold(is_consumer_full());
  if (car.accepted - car.accepted_when_fast >= fast_weight || is_consumer_full()) {
    car.accepted_when_fast = car.accepted;
    car.fast_at = now();
  }
  const bool is_over = car.download->outcome || now() - car.useful_at >= slow_response_time(limits_);
  const bool is_wasteful = !is_consumer_full() && car.offered > 2 * car.accepted + max_unused_weight;
  if ((is_over && !is_consumer_busy()) || is_wasteful || preferred_ != car.source) {
    stream_.reset();
    return false;
  }
  return now() - car.fast_at < race_delay();
}

} // namespace weir::ipfs
