#include "actors/encryption/reading/decrypting_fetcher.hpp"

#include "actors/holdings/pieces/piece_keys.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "storage/age/payload.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/support/file.hpp"

#include <caf/typed_response_promise.hpp>

#include <algorithm>
#include <list>

#include <fcntl.h>

namespace weir {

namespace {

/// Each holds at most 512 KiB of verified nodes.
constexpr std::size_t max_open_piece_readers = 64;
constexpr std::uint64_t max_outer_range = 12 << 20; ///< the fetcher's limit

/// The root is compared before the header is opened, so only a wrong key of this node is errc::forbidden.
error as_decryption_error(const error& e, const piece& p) {
  if (e.code == errc::forbidden)
    return fail(errc::precondition, "The node's key does not open the encrypted piece.", p.cid.text());
  if (e.code != errc::corrupt && e.code != errc::unsupported && e.code != errc::malformed && e.code != errc::too_large)
    return e;
  return fail(errc::corrupt, "The data that the provider returned is not the encrypted piece. " + e.message,
              p.cid.text());
}

status decrypt_download(const piece& p, const age::identity& key, const std::string& outer, const std::string& into,
                        const std::atomic<bool>& stopping) {
  WEIR_TRY(const auto out, open_descriptor(into, O_WRONLY | O_CREAT | O_TRUNC));
  const auto write = [&](bytes_view data) -> status {
    if (stopping.load())
      return fail(errc::cancelled, "The node is stopping.");
    return write_all(out.get(), data, into);
  };
  if (const auto done = encrypted::decrypt_piece(outer, {&key, 1}, write, p.root); !done)
    return as_decryption_error(done.error(), p);
  return sync_file(out.get(), into);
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
    const auto known = std::ranges::find(readers, piece_id, &open_reader::first);
    if (known == readers.end())
      return std::nullopt;
    readers.splice(readers.begin(), readers, known);
    return known->second;
  }

  result<encrypted::piece_reader> add_reader(const piece& p, const age::identity& key, bytes_view front) {
    const auto opened = encrypted::piece_reader::open(front, {&key, 1}, p.root);
    if (!opened)
      return as_decryption_error(opened.error(), p);
    readers.remove_if([&p](const open_reader& other) { return other.first == p.cid; });
    readers.emplace_front(p.cid, *opened);
    if (readers.size() > max_open_piece_readers)
      readers.pop_back();
    return *opened;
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

  task<nothing> download(piece p, fetch_piece request) const {
    WEIR_AWAIT(const auto key, key_of(p));
    const auto into = std::exchange(request.into, request.into + "-outer");
    WEIR_AWAIT_CHECK(ask_actor(self, own_timeout, providers, request));
    const auto decrypt = [p, key, outer = request.into, into, stopping = d.stopping] {
      auto done = decrypt_download(p, key, outer, into, *stopping);
      (void)remove_file(outer);
      if (!done)
        (void)remove_file(into);
      return done;
    };
    WEIR_AWAIT_CHECK(d.pool->run(self, {pool_lane::transfer}, decrypt));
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

  using open_reader = std::pair<cid, encrypted::piece_reader>;

  static constexpr const char* name = "piece_fetcher";
  fetcher_actor::pointer self;
  domain d;
  fetcher_actor providers;
  std::list<open_reader> readers; ///< most recently used first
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
