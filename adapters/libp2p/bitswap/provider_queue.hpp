#pragma once
// Decides which providers of a fetch are dialed next. Internal, plain data.
//
// Many providers are gone, and their dials end only with a timeout. A dial therefore holds its place for a short time
// only, and providers that have not been tried go first.
#include "adapters/libp2p/core/address.hpp"
#include "adapters/libp2p/core/handler.hpp"

namespace weir::libp2p {

class provider_queue {
public:
  /// Beyond `max_providers`, a new provider replaces one that has been tried, or is ignored.
  static constexpr std::size_t max_providers = 256, max_new_dials = 16;

  /// A dial holds its place for `dial_time`. The delay before the next one starts at `first_retry` and doubles.
  provider_queue(milliseconds dial_time, milliseconds first_retry) : dial_time_{dial_time}, first_retry_{first_retry} {}

  /// A provider with new addresses counts as not tried.
  void add(const peer_info& provider, std::optional<address_scope> scope = {});
  /// The scope that the provider was last added with.
  std::optional<address_scope> scope_of(const peer_id& provider) const;
  /// Returns the providers to dial now. Report the end of each dial to `on_dialed`.
  std::vector<peer_info> take(milliseconds now);
  void on_dialed(const peer_id& provider, milliseconds now);

private:
  struct entry {
    peer_info info;
    unsigned dials = 0;
    std::optional<milliseconds> dialing_since{};
    milliseconds retry_at{};
    std::optional<address_scope> scope{};
  };

  milliseconds dial_time_, first_retry_;
  std::vector<entry> entries_;
};

} // namespace weir::libp2p
