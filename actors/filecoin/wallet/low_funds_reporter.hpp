#pragma once
// Emits `wallet.low` once for an address, until the address has had enough funds again.
#include "actors/support/service/service.hpp"

#include <set>

namespace weir {

class low_funds_reporter {
public:
  explicit low_funds_reporter(service& host) : host_{host} {}

  void report(const address& wallet, const std::string& text);
  void clear(const address& wallet) { reported_.erase(wallet); }

private:
  service& host_;
  std::set<address> reported_;
};

} // namespace weir
