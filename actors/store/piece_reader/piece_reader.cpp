#include "actors/store/piece_reader/piece_reader.hpp"

#include "actors/model/vaults/vault_sources.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/block_io.hpp"

#include <algorithm>
#include <utility>

namespace weir {

namespace {

constexpr std::size_t max_parallel_providers = 4, max_ranges_per_provider = 6;
constexpr std::chrono::seconds fast_range_time{5}, slow_range_time{20};
constexpr std::chrono::milliseconds min_hedge_delay{2000}, max_hedge_delay{20'000};
/// A provider is slow if the link is known to be this many times faster than all downloads together are.
constexpr std::uint64_t min_speedup = 4;
/// The link is probed for a range that would take longer than this even if it had the link to itself, and when
/// a single provider has taken this long for all ranges so far.
constexpr std::chrono::duration<std::uint64_t> probed_range_time{15};
constexpr std::uint64_t probe_size = 64 << 10;
/// A throttled link that was idle lets a burst through, so a short request says little about its rate.
constexpr std::chrono::milliseconds burst_time{500};
constexpr std::uint64_t min_rated_range = 1 << 20;
/// The pauses double, and together outlast the 5 s for which Curio caches an error.
constexpr std::chrono::milliseconds first_bulk_pause{1000};
constexpr unsigned max_bulk_retries = 3;

/// In bytes a second.
std::uint64_t rate_of(std::uint64_t size, std::chrono::milliseconds time) {
  return size * 1000 / static_cast<std::uint64_t>(std::max<std::int64_t>(time.count(), 1));
}

std::chrono::milliseconds time_since(const provider_traffic& traffic, provider_traffic::time_point start) {
  return std::chrono::ceil<std::chrono::milliseconds>(traffic.now() - start);
}

void end_range(provider_traffic& traffic, planned_range& range) {
  if (std::exchange(range.is_done, true) || !range.is_started)
    return;
  traffic.running_bytes -= range.length;
  --traffic.running_ranges;
}

bool is_temporary_failure(errc code) {
  return code == errc::timeout || code == errc::overloaded || code == errc::unreachable || code == errc::protocol;
}

} // namespace

records::facts range_facts(std::uint64_t offset, std::uint64_t length, const cid& block) {
  records::facts details{records::fact("offset", offset), records::fact("length", length)};
  if (!block.empty())
    details.push_back(records::fact("block", block));
  return details;
}

task<retrieved_range> piece_reader::read(piece_range range) {
  const task_promise<retrieved_range> done;
  auto outcome = done.get_task();
  prioritize(std::make_shared<planned_range>(planned_range{std::move(range), done, 1, shared_from_this()}));
  return outcome;
}

task<chunk> piece_reader::read_block(cid block, std::vector<block_place> places, piece_range options) {
  options.verify = [block](bytes_view data, const address&) -> status {
    if (!verify_block(block, data))
      return fail(errc::corrupt, "The data that the provider returned does not match the block's CID.");
    return {};
  };
  std::string problems;
  for (const auto& place : places) {
    if (place.length > max_block_size || traffic_.sources(place.piece).empty())
      continue;
    std::tie(options.piece, options.offset, options.length) = std::tie(place.piece, place.offset, place.length);
    if (options.providers.empty()) // a place that only one provider claims may be wrong, and no check could clear it
      options.describe = std::bind_front(range_facts, place.offset, place.length, block);
    WEIR_AWAIT_RESULT(const auto got, read(options));
    if (got)
      co_return got->data;
    problems += " " + got.error().message;
  }
  if (problems.empty())
    co_return fail(errc::not_found, "No available provider has the block.", block.text());
  co_return fail(errc::unreachable, "The block could not be retrieved from any provider:" + problems, block.text());
}

std::optional<provider_endpoint> piece_reader::choose_provider(const piece_range& range,
                                                               const std::set<address>& excluded) {
  auto sources = range.providers.empty() ? traffic_.sources(range.piece) : range.providers;
  const auto is_vault = [](const provider_endpoint& at) { return vaults::is_vault_address(at.provider); };
  std::erase_if(sources, [&](const provider_endpoint& at) {
    return excluded.contains(at.provider) || (only_providers_ && is_vault(at));
  });
  if (sources.empty())
    return std::nullopt;
  const auto is_suspect = [this](const provider_endpoint& at) { return traffic_.is_suspect(at.provider); };
  if (!std::ranges::all_of(sources, is_suspect))
    std::erase_if(sources, is_suspect);
  if (is_vault(sources.front())) // a vault shares its load with no other source
    return sources.front();
  std::erase_if(sources, is_vault);
  const auto state = [this](const provider_endpoint& at) {
    const auto found = providers_.find(at.provider);
    return found == providers_.end() ? provider_state{} : found->second;
  };
  const auto rate = [&](const provider_endpoint& at) { return state(at).rate; };
  const auto best = rate(*std::ranges::max_element(sources, {}, rate));
  std::erase_if(sources, [&](const provider_endpoint& at) { return rate(at) != 0 && rate(at) * min_speedup < best; });
  sources.resize(std::min(sources.size(), max_parallel_providers));
  return *std::ranges::min_element(sources, {}, [&](const provider_endpoint& at) { return state(at).load; });
}

void piece_reader::start_queued() {
  for (; !queued_.empty(); queued_.pop_front()) {
    const auto range = queued_.front();
    if (range->is_done || range->wanted == 0 || range->is_started)
      continue;
    if (traffic_.running_ranges >= provider_traffic::max_ranges
        || traffic_.running_bytes + range->length > traffic_.byte_limit)
      return;
    if (const auto next = choose_provider(*range, range->tried);
        next && providers_[next->provider].load >= max_ranges_per_provider)
      return;
    request(range);
  }
}

void piece_reader::prioritize(const range_ptr& range) {
  if (!range->is_started)
    request(range);
  if (!std::exchange(range->is_awaited, true))
    watch(range, std::clamp(3 * slowest_, min_hedge_delay, max_hedge_delay));
  start_queued();
}

void piece_reader::watch(const range_ptr& range, std::chrono::milliseconds period) {
  const auto& meter = download_meter::of_process();
  traffic_.call_after(period, [weak = weak_from_this(), awaited = std::weak_ptr{range}, period, &meter,
                               providers = range->running, before = meter.read(range->running)] {
    const auto me = weak.lock();
    const auto late = awaited.lock();
    if (!me || !late || late->is_done)
      return;
    const bool has_hedged =
        late->running == providers && me->hedge_if_slow(late, meter.read(providers).since(before), period);
    me->watch(late, has_hedged ? 2 * period : period);
  });
}

bool piece_reader::hedge_if_slow(const range_ptr& range, const download_counts& gained,
                                 std::chrono::milliseconds period) {
  const bool is_from_vault = std::ranges::any_of(range->running, vaults::is_vault_address); // it has no meter
  if (is_from_vault && period < max_hedge_delay / 2) // a disk may have to spin up
    return true;
  if (gained.was_held || range->running.empty() || (range->is_bulk && active_.front().lock() != range))
    return false;
  const auto link_rate = rate_of(gained.total, period);
  if (gained.is_stalled() || link_rate * min_speedup < known_rate_) {
    known_rate_ = 0; // it may be the link that has become slower
    request(range);
    return true;
  }
  const bool lacks_comparison = providers_.size() == 1 && busy_time_ > probed_range_time;
  if (!has_probe_answered_ && (lacks_comparison || link_rate * probed_range_time.count() < range->length))
    probe_link(*range);
  return false;
}

void piece_reader::probe_link(const planned_range& range) {
  probed_.insert(range.tried.begin(), range.tried.end());
  const auto from = choose_provider(range, probed_);
  if (!from)
    return;
  probed_.insert(from->provider);
  const auto size = std::min(probe_size, range.length);
  fetch(range, *from, size).then([weak = weak_from_this(), size, started = traffic_.now()](const result<chunk>& data) {
    if (const auto me = weak.lock(); me && data) {
      me->has_probe_answered_ = true;
      me->known_rate_ = std::max(me->known_rate_, rate_of(size, time_since(me->traffic_, started)));
    }
  });
}

task<chunk> piece_reader::fetch(const piece_range& range, const provider_endpoint& from, std::uint64_t length) const {
  const fetch_range asked{from,          range.piece,     range.offset, static_cast<std::uint32_t>(length),
                          range.is_bulk, range.is_of_file};
  return range.fetch ? range.fetch(asked) : traffic_.fetch(asked);
}

void piece_reader::request(const range_ptr& range) {
  const auto from = range->wanted == 0 ? std::nullopt : choose_provider(*range, range->tried);
  if (!from) {
    if (range->running.empty())
      retry_or_fail(range);
    return;
  }
  if (!std::exchange(range->is_started, true)) {
    traffic_.running_bytes += range->length;
    ++traffic_.running_ranges;
    active_.push_back(range);
  }
  range->attempts.push_back({from->provider});
  range->tried.insert(from->provider);
  range->running.insert(from->provider);
  ++providers_[from->provider].load;
  fetch(*range, *from, range->length)
      .then([weak = weak_from_this(), &traffic = traffic_, range, provider = from->provider,
             started = traffic_.now()](const result<chunk>& data) {
        const auto me = weak.lock();
        if (!me)
          return end_range(traffic, *range);
        me->on_response(range, provider, data, time_since(traffic, started));
        me->start_queued();
      });
}

void piece_reader::on_response(const range_ptr& range, const address& from, const result<chunk>& data,
                               std::chrono::milliseconds elapsed) {
  range->running.erase(from);
  --providers_[from].load;
  if (!data)
    return on_failure(range, from, data.error());
  const auto rate = rate_of(range->length, elapsed + burst_time);
  if (range->length >= min_rated_range)
    providers_[from].rate = rate;
  if (range->is_done)
    return;
  if (elapsed > slow_range_time)
    traffic_.byte_limit = std::max(provider_traffic::min_byte_limit, traffic_.byte_limit / 2);
  else if (elapsed < fast_range_time)
    traffic_.byte_limit = std::min(provider_traffic::max_byte_limit, traffic_.byte_limit + range->length);
  if (const auto verified = range->verify ? range->verify(**data, from) : status{}; !verified)
    return on_failure(range, from, verified.error());
  has_delivered_ = true;
  busy_time_ += elapsed;
  slowest_ = std::max(elapsed, slowest_ * 7 / 8);
  if (!vaults::is_vault_address(from))
    known_rate_ = std::max(known_rate_, rate);
  end_range(traffic_, *range);
  for (const auto& other : range->attempts)
    if (other.is_recorded && !vaults::is_vault_address(from)) // a folder shows nothing about the link
      traffic_.confirm(other.provider, other.failure);
  if (traffic_.record && range->verify && range->records_success && recorded_successes_.insert(from).second)
    traffic_.record(from, range->piece, fail(errc::none), {});
  for (auto earlier = range->attempts.begin(); earlier->provider != from; ++earlier)
    if (range->running.contains(earlier->provider))
      replace_provider(earlier->provider);
  finish(range, retrieved_range{*data, from});
}

void piece_reader::on_failure(const range_ptr& range, const address& from, const error& e) {
  if (e.code == errc::precondition || e.code == errc::cancelled || e.code == errc::shutting_down)
    return finish(range, e); // no other provider would help
  traffic_.suspect(from);
  auto& failed = *std::ranges::find(range->attempts, from, &planned_range::attempt::provider);
  failed.failure = e;
  // The many parallel requests of a plan can cause a timeout. The read of a single block then records it.
  const bool is_evidence = range->owner || (e.code != errc::timeout && !range->is_done);
  if (is_evidence && recorded_failures_.emplace(from, range->piece, e.code).second)
    record_failure(*range, failed);
  if (!range->is_done)
    request(range);
  else if (failed.is_recorded)
    traffic_.confirm(from, e);
}

void piece_reader::record_failure(const piece_range& range, planned_range::attempt& failed) const {
  if (!traffic_.record || failed.failure.code == errc::overloaded || std::exchange(failed.is_recorded, true))
    return;
  auto details = range.describe ? range.describe() : records::facts{};
  if (range.is_of_file && !details.empty())
    details.push_back(records::fact("compressed", true));
  traffic_.record(failed.provider, range.piece, failed.failure, details);
}

void piece_reader::retry_or_fail(const range_ptr& range) {
  const auto allow_again = [&](const planned_range::attempt& each) {
    return is_temporary_failure(each.failure.code) && range->tried.erase(each.provider) > 0;
  };
  if (range->is_bulk && has_delivered_ && range->retries < max_bulk_retries
      && std::erase_if(range->attempts, allow_again) > 0)
    return traffic_.call_after(first_bulk_pause * (1 << range->retries++), [range] { range->owner->request(range); });
  std::string problems;
  for (auto& failed : range->attempts) {
    if (range->owner) // a range that no provider returns is reported even after another one of its piece
      record_failure(*range, failed);
    problems += " " + vaults::source_name(failed.provider) + ": " + failed.failure.message;
  }
  finish(range, fail(errc::unreachable, problems.empty() ? "No provider has the piece." : problems.substr(1)));
}

void piece_reader::finish(const range_ptr& range, const result<retrieved_range>& outcome) {
  end_range(traffic_, *range);
  std::erase_if(active_, [&](const auto& each) { return each.lock() == range; });
  if (const auto done = std::exchange(range->done, nullptr))
    done(outcome);
}

void piece_reader::replace_provider(const address& provider) {
  traffic_.suspect(provider);
  for (const auto& each : std::vector{active_})
    if (const auto range = each.lock(); range && !range->is_done && range->running == std::set{provider})
      request(range);
}

} // namespace weir
