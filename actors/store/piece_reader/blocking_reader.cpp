#include "actors/store/piece_reader/blocking_reader.hpp"

#include "actors/store/piece_reader/range_decryption.hpp"
#include "storage/age/payload.hpp"
#include "storage/support/copy_bytes.hpp"
#include "storage/support/lru_cache.hpp"

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include <condition_variable>

namespace weir {

provider_link provider_link::through(caf::actor_system& system, const fetcher_actor& fetcher,
                                     std::shared_ptr<const std::atomic<bool>> stopping) {
  const auto fetch = [&system, fetcher](const fetch_range& range, const callback& done) {
    system.spawn(std::function<void(caf::event_based_actor*)>{
        [fetcher, range, done](auto* self) { read_copy(self, fetcher, range).then(done); }});
  };
  return {fetch, std::move(stopping)};
}

struct blocking_piece_reader::state : std::enable_shared_from_this<state> {
  using clock = std::chrono::steady_clock;
  static constexpr std::uint64_t max_range = 4 << 20, max_cached_read = 1 << 20;
  static constexpr std::chrono::milliseconds stop_latency{50};

  state(provider_link way, std::uint64_t cache_size) : link{std::move(way)}, chunks{cache_size} {
    traffic.now = [] { return clock::now(); };
    traffic.call_after = [this](auto time, auto work) { timers.emplace(clock::now() + time, std::move(work)); };
    traffic.sources = [](const cid&) { return std::vector<provider_endpoint>{}; };
    traffic.fetch = [this](const fetch_range& range) {
      const auto warm = warm_copies.find({range.from.provider, range.piece});
      if (warm == warm_copies.end())
        return fetch(range);
      return read_warm_copy(std::bind_front(&state::fetch, this), range, warm->second.first, warm->second.second);
    };
  }

  task<chunk> fetch(fetch_range range) {
    range.retries_if_busy = silences[range.from.provider] == 0; // our parallel requests can make it busy
    auto answer = pending[++last_request].get_task();
    link.fetch(range,
               [weak = weak_from_this(), id = last_request, from = range.from.provider](const result<chunk>& data) {
                 if (const auto me = weak.lock())
                   me->on_response(id, from, data);
               });
    return answer;
  }

  void on_response(std::uint64_t id, const address& from, const result<chunk>& data) {
    const std::lock_guard lock{mutex};
    const bool is_silent = !data && (data.error().code == errc::unreachable || data.error().code == errc::timeout);
    silences[from] = is_silent ? silences[from] + 1 : 0;
    fetched_bytes += data ? (*data)->size() : 0;
    if (const auto request = pending.extract(id))
      request.mapped()(data);
    changed.notify_all();
  }

  /// Starts the work under the mutex, and blocks until it has ended.
  template <class Start, class Value = typename std::invoke_result_t<Start>::value_type>
  result<Value> wait(const Start& start) {
    std::unique_lock lock{mutex};
    std::optional<result<Value>> outcome;
    start().then([&outcome](result<Value> ended) { outcome.emplace(std::move(ended)); });
    while (!outcome) {
      if (link.stopping && *link.stopping) {
        pending.clear(); // their continuations refer to the callers
        return fail(errc::shutting_down, "The node is stopping.");
      }
      if (!timers.empty() && timers.begin()->first <= clock::now())
        timers.extract(timers.begin()).mapped()();
      else
        changed.wait_for(lock, stop_latency);
    }
    return *std::move(outcome);
  }

  task<std::vector<result<retrieved_range>>> read_all(std::vector<piece_range> ranges) const {
    std::deque<task<retrieved_range>> running;
    for (auto& range : ranges)
      running.push_back(reader->read(std::move(range)));
    std::vector<result<retrieved_range>> outcomes;
    for (; !running.empty(); running.pop_front()) {
      WEIR_AWAIT_RESULT(auto outcome, std::move(running.front()));
      outcomes.push_back(std::move(outcome));
    }
    co_return outcomes;
  }

  /// Reads whole chunks, which the provider has to send anyway.
  task<nothing> read_plain(piece_range range, std::uint64_t size, std::uint64_t offset, std::span<std::uint8_t> out) {
    if (offset > size || out.size() > size - offset)
      co_return fail(errc::invalid_range, "The range ends after the plain CAR of the piece.", range.piece.text());
    const auto key = [name = range.piece.text()](std::uint64_t at) { return name + std::to_string(at); };
    const auto end = std::min<std::uint64_t>(size, age::chunk_count(offset + out.size()) * age::chunk_size);
    for (const bool is_small = out.size() < max_cached_read; !out.empty();) {
      range.offset = offset - offset % age::chunk_size;
      range.length = std::min(max_range, end - range.offset);
      retrieved_range got;
      const auto* data = chunks.find(key(range.offset));
      if (data == nullptr) {
        WEIR_AWAIT(got, reader->read(range));
        data = got.data.get();
        for (std::uint64_t at = 0; is_small && at < range.length; at += age::chunk_size) {
          const auto one = bytes_view{*data}.subspan(at, std::min<std::uint64_t>(age::chunk_size, range.length - at));
          chunks.put(key(range.offset + at), to_bytes(one), one.size());
        }
      }
      const auto rest = bytes_view{*data}.subspan(offset - range.offset);
      const auto count = std::min(rest.size(), out.size());
      std::copy_n(rest.begin(), count, out.begin());
      offset += count;
      out = out.subspan(count);
    }
    co_return nothing{};
  }

  std::recursive_mutex mutex; ///< a link may call back before it returns
  std::condition_variable_any changed;
  provider_link link;
  provider_traffic traffic;
  std::shared_ptr<piece_reader> reader = std::make_shared<piece_reader>(traffic);
  std::multimap<clock::time_point, std::function<void()>> timers;
  std::map<std::uint64_t, task_promise<chunk>> pending;
  std::map<std::pair<address, cid>, std::pair<cid, std::uint64_t>> warm_copies;
  std::map<address, std::uint64_t> silences;
  lru_cache<std::string, bytes> chunks;
  std::uint64_t last_request = 0, fetched_bytes = 0;
};

blocking_piece_reader::blocking_piece_reader(provider_link link, std::uint64_t cache_size)
    : state_{std::make_shared<state>(std::move(link), cache_size)} {}

void blocking_piece_reader::add_warm_copy(const address& provider, const cid& piece, const cid& served,
                                          std::uint64_t size) {
  const std::lock_guard lock{state_->mutex};
  state_->warm_copies.try_emplace({provider, piece}, served, size);
}

std::vector<result<retrieved_range>> blocking_piece_reader::read_all(std::vector<piece_range> ranges) {
  const auto all = state_->wait([&] { return state_->read_all(ranges); });
  return all ? *all : std::vector<result<retrieved_range>>(ranges.size(), all.error());
}

encrypted::range_reader blocking_piece_reader::plain(const cid& piece, const encrypted::piece_reader& opened,
                                                     const std::vector<provider_endpoint>& providers) {
  const auto fetch = [outer = state_->traffic.fetch, opened](const fetch_range& range) {
    return fetch_encrypted(outer, opened, range).map([](const range_decryption& decrypt) { return decrypt(); });
  };
  return [s = state_, range = piece_range{.piece = piece, .providers = providers, .fetch = fetch},
          size = opened.envelope().plain_size](std::uint64_t offset, std::span<std::uint8_t> out) {
    return to_status(s->wait([&] { return s->read_plain(range, size, offset, out); }));
  };
}

encrypted::range_reader blocking_piece_reader::copy(const cid& piece, const provider_endpoint& provider) {
  return [s = state_, request = fetch_range{provider, piece}](std::uint64_t offset,
                                                              std::span<std::uint8_t> out) -> status {
    for (std::uint64_t at = 0; at < out.size(); at += state::max_range) {
      const encrypted::extent part{offset + at, std::min<std::uint64_t>(state::max_range, out.size() - at)};
      WEIR_TRY(const auto data, s->wait([&] { return fetch_extent(s->traffic.fetch, request, part); }));
      copy_bytes(*data, out.subspan(at).data());
    }
    return {};
  };
}

void blocking_piece_reader::suspect(const address& provider) {
  const std::lock_guard lock{state_->mutex};
  state_->traffic.suspect(provider);
}

bool blocking_piece_reader::is_suspect(const address& provider) const {
  const std::lock_guard lock{state_->mutex};
  return state_->traffic.is_suspect(provider);
}

bool blocking_piece_reader::is_down(const address& provider) const {
  const std::lock_guard lock{state_->mutex};
  return state_->silences[provider] >= 2;
}

std::uint64_t blocking_piece_reader::fetched_bytes() const {
  const std::lock_guard lock{state_->mutex};
  return state_->fetched_bytes;
}

} // namespace weir
