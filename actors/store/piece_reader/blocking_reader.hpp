#pragma once
// The piece reader for threads that block and know the providers themselves, as in a recovery. It records nothing.
// Thread-safe: a mutex takes the place of an actor's turns, and the waiting threads run the timers.
#include "actors/store/piece_reader/piece_reader.hpp"
#include "actors/store/piece_reader/provider_link.hpp"
#include "storage/encrypted/piece_reader.hpp"

namespace weir {

class blocking_piece_reader {
public:
  /// `cache_size` limits the decrypted bytes that are kept from reads of less than 1 MiB.
  blocking_piece_reader(provider_link link, std::uint64_t cache_size);

  /// See `read_warm_copy`.
  void add_warm_copy(const address& provider, const cid& piece, const cid& served, std::uint64_t size);

  /// Reads the ranges at once, as the providers store them. Errors as in `piece_reader::read`.
  std::vector<result<retrieved_range>> read_all(std::vector<piece_range> ranges);
  result<retrieved_range> read(piece_range range) { return read_all({std::move(range)}).front(); }
  /// The verified plain CAR of an encrypted piece.
  encrypted::range_reader plain(const cid& piece, const encrypted::piece_reader& opened,
                                const std::vector<provider_endpoint>& providers);
  /// The unverified bytes of one provider.
  encrypted::range_reader copy(const cid& piece, const provider_endpoint& provider);

  void suspect(const address& provider);
  bool is_suspect(const address& provider) const;
  /// Whether its last two requests got no answer.
  bool is_down(const address& provider) const;
  std::uint64_t fetched_bytes() const;

private:
  struct state;
  std::shared_ptr<state> state_;
};

} // namespace weir
