#include "actors/encryption/reading/decrypting_fetcher.hpp"

#include "actors/holdings/pieces/piece_keys.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "storage/age/payload.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/support/file.hpp"
#include "storage/support/lru_cache.hpp"

#include <caf/typed_response_promise.hpp>

#include <algorithm>
#include <deque>

#include <fcntl.h>

namespace weir {

namespace {

/// Each holds at most 512 KiB of verified nodes.
constexpr std::size_t max_open_piece_readers = 64;
constexpr std::uint64_t max_outer_range = 12 << 20; ///< the fetcher's limit

constexpr std::uint64_t min_download_range = 256 << 10, max_download_range = 4 << 20;
constexpr std::size_t parallel_download_ranges = 4;
/// The ranges of a download shrink when it has to wait this long for one.
constexpr std::chrono::seconds slow_download_range{2};
/// The pauses double, and together outlast the 5 s for which Curio caches an error.
constexpr std::chrono::milliseconds first_download_pause{1000};
constexpr unsigned download_retries = 3;

/// The root is compared before the header is opened, so only a wrong key of this node is errc::forbidden.
error as_decryption_error(const error& e, const piece& p) {
  if (e.code == errc::forbidden)
    return fail(errc::precondition, "The node's key does not open the encrypted piece.", p.cid.text());
  if (e.code != errc::corrupt && e.code != errc::unsupported && e.code != errc::malformed && e.code != errc::too_large)
    return e;
  return fail(errc::corrupt, "The data that the provider returned is not the encrypted piece. " + e.message,
              p.cid.text());
}

/// The plain CAR of a download, which is written in order. It blocks.
class partial_download {
public:
  explicit partial_download(std::string into) : into_{std::move(into)}, path_{into_ + ".part"} {}

  /// Returns where to continue. The bytes after the last sync may not have survived a power cut.
  result<std::uint64_t> open(std::uint64_t total) {
    WEIR_TRY(file_, open_descriptor(path_, O_WRONLY | O_CREAT));
    std::error_code failed;
    const auto size = std::filesystem::file_size(path_, failed);
    size_ = failed || size > total || size == 0 ? 0 : (size - 1) / sync_interval * sync_interval;
    WEIR_CHECK(cut_file(file_.get(), size_, path_));
    return size_;
  }

  status append(bytes_view data) {
    while (!data.empty()) {
      const auto part = data.first(std::min<std::uint64_t>(data.size(), sync_interval - size_ % sync_interval));
      WEIR_CHECK(write_all_at(file_.get(), part, size_, path_));
      size_ += part.size();
      data = data.subspan(part.size());
      if (size_ % sync_interval == 0)
        WEIR_CHECK(sync_file(file_.get(), path_));
    }
    return {};
  }

  status finish() {
    WEIR_CHECK(sync_file(file_.get(), path_));
    return rename_file(path_, into_);
  }

private:
  static constexpr std::uint64_t sync_interval = 16 << 20;

  std::string into_;
  std::filesystem::path path_;
  file_descriptor file_;
  std::uint64_t size_ = 0;
};

bool is_passing_failure(const error& e) {
  return e.code == errc::timeout || e.code == errc::overloaded || e.code == errc::unreachable
         || e.code == errc::protocol;
}

/// The part of the outer CAR to request for a plain range. It includes the last group's node, and the front if that is
/// needed, where they are so near that the bytes between cost less than another request.
encrypted::extent outer_span(const encrypted::outer_layout& layout, const fetch_range& plain, bool needs_front,
                             bool needs_node) {
  const auto max_gap = plain.length / 5;
  const auto last = (plain.offset + plain.length - 1) / age::chunk_size;
  auto start = layout.leaf_frame(plain.offset / age::chunk_size).offset, end = layout.leaf_frame(last).end();
  if (needs_front && start - layout.front_size() <= max_gap)
    start = 0;
  if (const auto node = layout.node_frame(last / layout.group_chunks()); needs_node && node.offset - end <= max_gap)
    end = node.end();
  return {start, end - start};
}

struct decrypting_fetcher_state {
  explicit decrypting_fetcher_state(fetcher_actor::pointer self) : self{self} {}

  task<age::identity> key_of(const piece& p) const {
    return d.pool->run(self, {pool_lane::file}, [keys = piece_keys_of(d), p] { return find_piece_key(keys, p); });
  }

  task<bytes> fetch_outer(fetch_range request, encrypted::extent range) const {
    bytes all;
    all.reserve(range.size);
    while (all.size() < range.size) {
      request.offset = range.offset + all.size();
      request.length = static_cast<std::uint32_t>(std::min<std::uint64_t>(max_outer_range, range.size - all.size()));
      WEIR_AWAIT(const auto data, ask_actor(self, own_timeout, providers, request));
      if (!data || data->size() != request.length)
        co_return fail(errc::protocol, "The provider returned another number of bytes than requested.");
      all.insert(all.end(), data->begin(), data->end());
    }
    co_return all;
  }

  /// A reader is verified against the piece's root, so it serves every provider of the piece.
  std::optional<encrypted::piece_reader> find_reader(const cid& piece_id) {
    const auto* known = readers.find(piece_id);
    return known != nullptr ? std::optional{*known} : std::nullopt;
  }

  result<encrypted::piece_reader> add_reader(const piece& p, const age::identity& key, bytes_view front) {
    const auto opened = encrypted::piece_reader::open(front, {&key, 1}, p.root);
    if (!opened)
      return as_decryption_error(opened.error(), p);
    return readers.put(p.cid, *opened);
  }

  task<chunk> read_range(piece p, fetch_range request) {
    WEIR_CO_TRY(const auto layout, encrypted::outer_layout::of(p.cipher.pack_size));
    if (request.offset > layout.plain_size() || request.length > layout.plain_size() - request.offset)
      co_return fail(errc::invalid_range, "The range ends after the plain CAR of the piece.", p.cid.text());
    if (request.length == 0)
      co_return chunk{std::make_shared<const bytes>()};
    const encrypted::extent wanted{request.offset, request.length};
    auto reader = find_reader(p.cid);
    const auto span = outer_span(layout, request, !reader, !reader || !reader->plan(wanted).value_or({}).cached);
    bytes data;
    if (!reader) {
      WEIR_AWAIT(const auto key, key_of(p));
      WEIR_AWAIT(data, fetch_outer(request, {0, span.offset == 0 ? span.size : layout.front_size()}));
      WEIR_CO_TRY(reader, add_reader(p, key, data));
    }
    WEIR_CO_TRY(auto plan, reader->plan(wanted));
    if (plan.fetch.back().end() <= span.end())
      plan.fetch = {span};
    else if (span.offset == 0)
      plan.fetch.front() = span;
    const auto fetched = std::make_shared<std::vector<bytes>>();
    if (span.offset == 0)
      fetched->push_back(std::move(data));
    std::vector<task<bytes>> requests;
    for (auto i = fetched->size(); i < plan.fetch.size(); ++i)
      requests.push_back(fetch_outer(request, plan.fetch[i]));
    for (auto& running : requests) {
      WEIR_AWAIT(auto part, std::move(running));
      fetched->push_back(std::move(part));
    }
    const auto decrypt = [reader = *reader, plan, fetched] { return reader.decrypt(plan, *fetched); };
    WEIR_AWAIT_RESULT(auto plain, d.pool->run(self, {pool_lane::file}, decrypt));
    if (!plain)
      co_return as_decryption_error(plain.error(), p);
    co_return chunk{std::make_shared<const bytes>(*std::move(plain))};
  }

  /// Writes only the plain CAR, so the piece needs its room once. The ranges grow while they succeed. A failure is
  /// retried with small ones, unless the provider has not answered at all.
  task<nothing> download(piece p, fetch_piece request) {
    const auto total = p.file_size();
    const auto file = std::make_shared<partial_download>(request.into);
    WEIR_AWAIT(auto written, d.pool->run(self, {pool_lane::file}, [file, total] { return file->open(total); }));
    std::deque<task<chunk>> running;
    auto requested = written, length = min_download_range;
    std::size_t window = 1; // the first range opens the reader
    for (unsigned retries_left = 0; written < total;) {
      while (running.size() < window && requested < total) {
        const auto size = static_cast<std::uint32_t>(std::min(length, total - requested));
        running.push_back(read_range(p, fetch_range{request.from, p.cid, requested, size}));
        requested += size;
      }
      const auto asked_at = self->clock().now();
      WEIR_AWAIT_RESULT(const auto data, std::move(running.front()));
      running.pop_front();
      if (d.stopping->load())
        co_return fail(errc::cancelled, "The node is stopping.");
      if (!data && (retries_left == 0 || !is_passing_failure(data.error())))
        co_return data.error();
      if (!data) {
        running.clear();
        requested = written;
        length = min_download_range;
        window = 1;
        WEIR_AWAIT_CHECK(
            delay(self, d.commits.timer, first_download_pause * (1 << (download_retries - retries_left--))));
        continue;
      }
      const bool is_fast = self->clock().now() - asked_at < slow_download_range;
      length = std::clamp(is_fast ? length * 2 : length / 2, min_download_range, max_download_range);
      window = parallel_download_ranges;
      retries_left = download_retries;
      WEIR_AWAIT_CHECK(d.pool->run(self, {pool_lane::file}, [file, plain = *data] { return file->append(*plain); }));
      written += (*data)->size();
    }
    WEIR_AWAIT_CHECK(d.pool->run(self, {pool_lane::file}, [file] { return file->finish(); }));
    co_return nothing{};
  }

  /// Answers with `decrypt(piece)` if the piece is encrypted, and leaves the request to the fetcher otherwise.
  template <class Answer, class Request, class Decrypt>
  caf::result<Answer> serve(const Request& request, const Decrypt& decrypt) {
    const auto found = d.look()->find<piece>(request.piece);
    if (!found)
      return to_caf(found.error());
    if (!*found || !(*found)->value.encrypted)
      return self->delegate(providers, request);
    auto promise = self->make_response_promise<Answer>();
    decrypt((*found)->value).then([promise](result<Answer> outcome) mutable {
      outcome ? promise.deliver(*std::move(outcome)) : promise.deliver(to_caf(outcome.error()));
    });
    return promise;
  }

  static constexpr const char* name = "piece_fetcher";
  fetcher_actor::pointer self;
  domain d;
  fetcher_actor providers;
  lru_cache<cid, encrypted::piece_reader> readers{max_open_piece_readers};
};

fetcher_actor::behavior_type decrypting_fetcher(self_of<fetcher_actor, decrypting_fetcher_state> self, domain d,
                                                fetcher_actor providers) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.providers = std::move(providers);
  return {
      [self](const fetch_range& request) {
        return self->state.serve<chunk>(
            request, [self, &request](const piece& p) { return self->state.read_range(p, request); });
      },
      [self](const fetch_piece& request) {
        return self->state.serve<nothing>(
            request, [self, &request](const piece& p) { return self->state.download(p, request); });
      },
  };
}

} // namespace

fetcher_actor spawn_decrypting_fetcher(caf::actor_system& system, domain d, fetcher_actor providers) {
  return system.spawn(decrypting_fetcher, std::move(d), std::move(providers));
}

} // namespace weir
