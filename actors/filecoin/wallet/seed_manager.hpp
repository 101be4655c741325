#pragma once
// Creates the seed that keys are derived from, shows it, and restores it from its words.
#include "actors/filecoin/wallet/address_book.hpp"

namespace weir {

class seed_manager {
public:
  seed_manager(service& host, const wallet_chain& chain, std::shared_ptr<filecoin::keystore> keys,
               address_book& addresses)
      : host_{host}, chain_{chain}, keys_{std::move(keys)}, addresses_{addresses} {}

  /// Creates the seed if the node encrypts or writes a catalog, and has never had one. It makes no address, so the
  /// first one that the operator creates or imports still becomes the default.
  status create_if_needed();
  /// Announces a seed that `create_if_needed` has made. A cluster shares it with that transaction.
  task<nothing> announce();

  task<seed_answer> show(const show_seed& q);
  task<restored_seed> restore(const restore_seed& q);

private:
  status may_restore(const restore_seed& q, const filecoin::seed_info& restored) const;
  task<std::uint32_t> count_used_addresses(const restore_seed& q, const filecoin::key_line& line, std::uint32_t count);
  task<bool> is_used(address addr);
  task<bool> retire_replaced_seed(const std::string& words, const filecoin::key_line& line);

  service& host_;
  const wallet_chain& chain_;
  std::shared_ptr<filecoin::keystore> keys_;
  address_book& addresses_;
  bool is_unannounced_ = false;
};

} // namespace weir
