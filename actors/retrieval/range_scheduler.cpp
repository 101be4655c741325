#include "actors/retrieval/range_scheduler.hpp"

#include "actors/support/service/ask.hpp"
#include "actors/support/timer.hpp"

#include <algorithm>
#include <utility>

namespace weir {

namespace {

constexpr std::size_t max_parallel_providers = 4, max_ranges_per_provider = 6;
constexpr std::chrono::seconds fast_range_time{5}, slow_range_time{20};
constexpr std::chrono::milliseconds min_hedge_delay{2000}, max_hedge_delay{20'000};
/// A provider is slow if the link is known to be this many times faster than all downloads together are.
constexpr std::uint64_t min_speedup = 4;
/// The link is probed for a range that would take longer than this even if it had the link to itself.
constexpr std::chrono::duration<std::uint64_t> probed_range_time{15};
constexpr std::uint64_t probe_size = 64 << 10;
/// A throttled link that was idle lets a burst through, so a short request says little about its rate.
constexpr std::chrono::milliseconds burst_time{500};

/// In bytes a second.
std::uint64_t rate_of(std::uint64_t size, std::chrono::milliseconds time) {
  return size * 1000 / static_cast<std::uint64_t>(std::max<std::int64_t>(time.count(), 1));
}

std::chrono::milliseconds time_since(const provider_traffic& traffic, caf::actor_clock::time_point start) {
  return std::chrono::ceil<std::chrono::milliseconds>(traffic.self->clock().now() - start);
}

void end_range(provider_traffic& traffic, planned_range& range) {
  if (std::exchange(range.is_done, true) || range.tried.empty())
    return;
  traffic.running_bytes -= range.length;
  --traffic.running_ranges;
}

} // namespace

void provider_traffic::suspect(const address& provider) {
  suspect_until[provider] = self->clock().now() + std::chrono::minutes{5};
}

bool provider_traffic::is_suspect(const address& provider) const {
  const auto found = suspect_until.find(provider);
  return found != suspect_until.end() && self->clock().now() < found->second;
}

void provider_traffic::record(const address& from, const cid& piece, const error& e, const records::facts& details) {
  const auto build = [counted = std::make_shared<bool>(false), from, piece, e,
                      details](const records::reader& newest) -> result<transaction_builder> {
    return std::exchange(*counted, true) ? transaction_builder{} : count_retrieval(newest, from, piece, e, details);
  };
  d->commits.commit_or_report(self, "cannot count a retrieval", build);
}

std::size_t range_scheduler::load_of(const address& provider) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(active_, [&](const range_ptr& range) { return range->running.contains(provider); }));
}

std::optional<provider_endpoint> range_scheduler::choose_provider(const cid& piece, const std::set<address>& excluded) {
  auto sources = traffic_.sources.get(*traffic_.d->look(), piece).value_or({});
  std::erase_if(sources, [&](const provider_endpoint& at) { return excluded.contains(at.provider); });
  if (sources.empty())
    return std::nullopt;
  const auto is_suspect = [this](const provider_endpoint& at) { return traffic_.is_suspect(at.provider); };
  if (!std::ranges::all_of(sources, is_suspect))
    std::erase_if(sources, is_suspect);
  sources.resize(std::min(sources.size(), max_parallel_providers));
  return *std::ranges::min_element(sources, {}, [this](const provider_endpoint& at) { return load_of(at.provider); });
}

void range_scheduler::start_queued() {
  for (; !queued_.empty(); queued_.pop_front()) {
    const auto range = queued_.front();
    if (range->is_done || range->wanted == 0 || !range->tried.empty())
      continue;
    if (traffic_.running_ranges >= provider_traffic::max_ranges
        || traffic_.running_bytes + range->length > traffic_.byte_limit)
      return;
    if (const auto next = choose_provider(range->piece, range->tried);
        next && load_of(next->provider) >= max_ranges_per_provider)
      return;
    request(range);
  }
}

void range_scheduler::prioritize(const range_ptr& range) {
  if (range->tried.empty())
    request(range);
  if (!std::exchange(range->is_awaited, true))
    watch(range, std::clamp(3 * slowest_, min_hedge_delay, max_hedge_delay));
  start_queued();
}

void range_scheduler::watch(const range_ptr& range, std::chrono::milliseconds period) {
  const auto& meter = download_meter::of_process();
  run_after(traffic_.self, traffic_.d->commits.timer, period,
            [weak = weak_from_this(), awaited = std::weak_ptr{range}, period, &meter, providers = range->running,
             before = meter.read(range->running)] {
              const auto me = weak.lock();
              const auto late = awaited.lock();
              if (!me || !late || late->is_done)
                return;
              const bool has_hedged =
                  late->running == providers && me->hedge_if_slow(late, meter.read(providers).since(before), period);
              me->watch(late, has_hedged ? 2 * period : period);
            });
}

bool range_scheduler::hedge_if_slow(const range_ptr& range, const download_counts& gained,
                                    std::chrono::milliseconds period) {
  if (gained.was_held)
    return false;
  const auto link_rate = rate_of(gained.total, period);
  if (gained.is_stalled() || link_rate * min_speedup < known_rate_) {
    known_rate_ = 0; // it may be the link that has become slower
    request(range);
    return true;
  }
  if (!has_probe_answered_ && link_rate * probed_range_time.count() < range->length)
    probe_link(*range);
  return false;
}

void range_scheduler::probe_link(const planned_range& range) {
  probed_.insert(range.tried.begin(), range.tried.end());
  const auto from = choose_provider(range.piece, probed_);
  if (!from)
    return;
  probed_.insert(from->provider);
  const auto size = static_cast<std::uint32_t>(std::min(probe_size, range.length));
  ask_actor(traffic_.self, own_timeout, traffic_.fetcher, fetch_range{*from, range.piece, range.offset, size})
      .then([weak = weak_from_this(), size, started = traffic_.self->clock().now()](const result<chunk>& data) {
        if (const auto me = weak.lock(); me && data) {
          me->has_probe_answered_ = true;
          me->note_rate(size, time_since(me->traffic_, started));
        }
      });
}

void range_scheduler::note_rate(std::uint64_t size, std::chrono::milliseconds elapsed) {
  known_rate_ = std::max(known_rate_, rate_of(size, elapsed));
}

void range_scheduler::request(const range_ptr& range) {
  const auto from = range->wanted == 0 ? std::nullopt : choose_provider(range->piece, range->tried);
  if (!from) {
    if (range->running.empty()) {
      end_range(traffic_, *range);
      std::erase(active_, range);
      range->abandon();
    }
    return;
  }
  if (range->tried.empty()) {
    traffic_.running_bytes += range->length;
    ++traffic_.running_ranges;
    active_.push_back(range);
    range->first_provider = from->provider;
  }
  range->tried.insert(from->provider);
  range->running.insert(from->provider);
  ask_actor(traffic_.self, own_timeout, traffic_.fetcher,
            fetch_range{*from, range->piece, range->offset, static_cast<std::uint32_t>(range->length)})
      .then([weak = weak_from_this(), &traffic = traffic_, range, provider = from->provider,
             started = traffic_.self->clock().now()](const result<chunk>& data) {
        const auto me = weak.lock();
        if (!me || range->is_done)
          return end_range(traffic, *range);
        me->on_response(range, provider, data, time_since(traffic, started));
        me->start_queued();
      });
}

void range_scheduler::on_response(const range_ptr& range, const address& from, const result<chunk>& data,
                                  std::chrono::milliseconds elapsed) {
  range->running.erase(from);
  if (data && elapsed > slow_range_time)
    traffic_.byte_limit = std::max(provider_traffic::min_byte_limit, traffic_.byte_limit / 2);
  else if (data && elapsed < fast_range_time)
    traffic_.byte_limit = std::min(provider_traffic::max_byte_limit, traffic_.byte_limit + range->length);
  status outcome = data ? fail(errc::protocol, "The provider returned a range of the wrong length.") : data.error();
  if (data && *data && (*data)->size() == range->length)
    outcome = range->accept(**data, from);
  if (!outcome) {
    traffic_.suspect(from);
    // Our own parallel requests can cause these two. The read of a single block records them.
    const auto& e = outcome.error();
    if (e.code != errc::timeout && e.code != errc::overloaded
        && recorded_failures_.emplace(from, range->piece).second) {
      traffic_.record(from, range->piece, e, range->missing_block());
      range->failures.emplace(from, e);
    }
    return request(range);
  }
  end_range(traffic_, *range);
  std::erase(active_, range);
  slowest_ = std::max(elapsed, slowest_ * 7 / 8);
  note_rate(range->length, elapsed + burst_time);
  for (const auto& [provider, e] : range->failures)
    confirm_failure(traffic_.self, traffic_.d->commits, provider, e);
  if (range->is_verified && recorded_successes_.insert(from).second)
    traffic_.record(from, range->piece, fail(errc::none));
  if (const auto& first = range->first_provider; range->running.contains(first))
    replace_provider(first);
}

void range_scheduler::replace_provider(const address& provider) {
  traffic_.suspect(provider);
  for (const auto& range : std::vector{active_})
    if (range->running.size() == 1 && range->running.contains(provider))
      request(range);
}

} // namespace weir
