#include "actors/store/piece_reader/decrypting_fetcher.hpp"

#include "actors/model/vaults/vault_sources.hpp"
#include "actors/store/holdings/pieces/piece_keys.hpp"
#include "actors/store/piece_reader/range_decryption.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "storage/frames/seek_table.hpp"
#include "storage/support/lru_cache.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir {

namespace {

/// Each holds at most 512 KiB of verified nodes.
constexpr std::size_t max_open_piece_readers = 64;
/// A table has 16 bytes for each frame.
constexpr std::uint64_t max_cached_seek_entries = 1 << 19;

using shared_seek_table = std::shared_ptr<const encrypted::seek_table>;

/// The bytes were verified against the piece's root, so no provider is to blame.
error as_decompression_error(const error& e, const piece& p) {
  return fail(errc::precondition, "The piece cannot be decompressed. " + e.message, p.cid.text());
}

/// The root is compared before the header is opened, so only a wrong key of this node is errc::forbidden.
error as_decryption_error(const error& e, const piece& p, const address& from) {
  if (e.code == errc::forbidden)
    return fail(errc::precondition, "The node's key does not open the encrypted piece.", p.cid.text());
  if (e.code != errc::corrupt && e.code != errc::unsupported && e.code != errc::malformed && e.code != errc::too_large)
    return e;
  return fail(errc::corrupt,
              (vaults::is_vault_address(from) ? "Its file of piece " + p.cid.text() + " is damaged. "
                                              : "The data that the provider returned is not the encrypted piece. ")
                  + e.message,
              p.cid.text());
}

struct decrypting_fetcher_state {
  explicit decrypting_fetcher_state(fetcher_actor::pointer self) : self{self} {}

  task<age::identity> key_of(const piece& p) const {
    return d.pool->run(self, {pool_lane::file}, [keys = piece_keys_of(d), p] { return find_piece_key(keys, p); });
  }

  /// A reader is verified against the piece's root, so it serves every provider of the piece.
  std::optional<encrypted::piece_reader> find_reader(const cid& piece_id) {
    const auto* known = readers.find(piece_id);
    return known != nullptr ? std::optional{*known} : std::nullopt;
  }

  result<encrypted::piece_reader> add_reader(const piece& p, const age::identity& key, bytes_view front,
                                             const address& from) {
    const auto opened = encrypted::piece_reader::open(front, {&key, 1}, p.root);
    if (!opened)
      return as_decryption_error(opened.error(), p, from);
    return readers.put(p.cid, *opened);
  }

  task<chunk> read_range(piece p, fetch_range request) {
    WEIR_CO_TRY(const auto layout, encrypted::outer_layout::of(p.cipher.pack_size));
    if (request.offset > layout.plain_size() || request.length > layout.plain_size() - request.offset)
      co_return fail(errc::invalid_range, "The range ends after the plain CAR of the piece.", p.cid.text());
    if (request.length == 0)
      co_return chunk{std::make_shared<const bytes>()};
    const range_fetch fetch = [this](const fetch_range& outer) { return read_copy(self, providers, outer); };
    auto reader = find_reader(p.cid);
    chunk with_front;
    if (!reader) {
      const auto span = outer_span(layout, request, true, true);
      WEIR_AWAIT(const auto key, key_of(p));
      WEIR_AWAIT(const auto front,
                 fetch_extent(fetch, request, {0, span.offset == 0 ? span.size : layout.front_size()}));
      WEIR_CO_TRY(reader, add_reader(p, key, *front, request.from.provider));
      if (span.offset == 0)
        with_front = front;
    }
    WEIR_AWAIT(const auto decrypt, fetch_encrypted(fetch, *reader, request, with_front));
    WEIR_AWAIT_RESULT(auto plain, d.pool->run(self, {pool_lane::file}, decrypt));
    if (!plain)
      co_return as_decryption_error(plain.error(), p, request.from.provider);
    co_return plain;
  }

  task<chunk> read_pack(const piece& p, fetch_range request, encrypted::extent range) {
    request.offset = range.offset;
    request.length = static_cast<std::uint32_t>(range.size);
    return read_range(p, std::move(request));
  }

  /// One request has the table, unless many frames are short.
  task<shared_seek_table> read_seek_table(piece p, fetch_range request) {
    using encrypted::seek_table;
    if (const auto* known = seek_tables.find(p.cid); known != nullptr && !request.rereads_seek_table)
      co_return *known;
    constexpr std::uint64_t short_frames = 64;
    const auto end = p.file_size();
    const auto guess =
        std::min(end, seek_table::trailer_size(p.plain_size() / encrypted::max_frame_output + short_frames));
    WEIR_AWAIT(auto tail, read_pack(p, request, {end - guess, guess}));
    if (const auto size = seek_table::trailer_size_in(*tail).value_or(0); size > guess && size <= end) {
      WEIR_AWAIT(tail, read_pack(p, request, {end - size, size}));
    }
    auto table = seek_table::decode(*tail, end);
    if (!table)
      co_return as_decompression_error(table.error(), p);
    const auto weight = short_frames + table->frames();
    co_return seek_tables.put(p.cid, std::make_shared<const seek_table>(*std::move(table)), weight);
  }

  /// No frame is cached here, because an answer is evidence that this provider has the bytes.
  task<chunk> read_decompressed(piece p, fetch_range request) {
    WEIR_AWAIT(const auto table, read_seek_table(p, request));
    const encrypted::extent wanted{request.offset, request.length};
    WEIR_CO_TRY(const auto needed, table->frames_for(wanted));
    WEIR_AWAIT(const auto frames, read_pack(p, request, needed));
    const auto decompress = [table, frames, wanted, p]() -> result<chunk> {
      bytes plain(wanted.size);
      if (const auto done = table->decompress(*frames, wanted.offset, plain); !done)
        return as_decompression_error(done.error(), p);
      return chunk{std::make_shared<const bytes>(std::move(plain))};
    };
    WEIR_AWAIT(auto plain, d.pool->run(self, {pool_lane::file}, decompress));
    co_return plain;
  }

  caf::result<chunk> serve(const fetch_range& request) {
    const auto found = d.look()->find<piece>(request.piece);
    if (!found)
      return to_caf(found.error());
    if (!*found || !(*found)->value.encrypted)
      return self->delegate(providers, request);
    auto promise = self->make_response_promise<chunk>();
    const auto& p = (*found)->value;
    auto read = p.is_compressed() && !request.is_of_file ? read_decompressed(p, request) : read_range(p, request);
    std::move(read).then([promise](result<chunk> outcome) mutable {
      outcome ? promise.deliver(*std::move(outcome)) : promise.deliver(to_caf(outcome.error()));
    });
    return promise;
  }

  static constexpr const char* name = "piece_fetcher";
  fetcher_actor::pointer self;
  domain d;
  fetcher_actor providers;
  lru_cache<cid, encrypted::piece_reader> readers{max_open_piece_readers};
  lru_cache<cid, shared_seek_table> seek_tables{max_cached_seek_entries};
};

fetcher_actor::behavior_type decrypting_fetcher(self_of<fetcher_actor, decrypting_fetcher_state> self, domain d,
                                                fetcher_actor providers) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.providers = std::move(providers);
  return {
      [self](const fetch_range& request) { return self->state.serve(request); },
  };
}

} // namespace

fetcher_actor spawn_decrypting_fetcher(caf::actor_system& system, domain d, fetcher_actor providers) {
  return system.spawn(decrypting_fetcher, std::move(d), std::move(providers));
}

} // namespace weir
