#include "adapters/chain/identity.hpp"

#include "adapters/chain/lotus_calls.hpp"

namespace weir::lotus {

namespace {

constexpr epoch_delta keep_every = 20; ///< ten minutes of the main network

constexpr const char* to_take_it = "stop Weir, delete the file 'landmark' from its data folder and start it again.";

} // namespace

status identity::compare(const result<tipset>& told) const {
  if (genesis_.empty())
    return {};
  if (!told)
    return told.error();
  if (told->cids == genesis_)
    return {};
  return fail(errc::wrong_network,
              "The chain node's genesis block has changed, so payments and deal tracking are paused. "
              "Point --chain at a node of the original network.",
              told->cids.empty() ? std::string{} : told->cids.front().text(), genesis_.front().text());
}

/// A gateway may hide the past: then nothing can be said of it.
status identity::compare_past(const result<tipset>& head, const result<tipset>& there) const {
  if (head && head->height < landmark_.height) // it may have begun anew from an old snapshot
    return fail(
        errc::out_of_sync,
        std::string{"The chain node's head is below the last finalized epoch, so payments and deal tracking are paused "
                    "until it catches up. If the chain was reset, "}
            + to_take_it,
        std::to_string(head->height.value), std::to_string(landmark_.height.value));
  if (!there)
    return there.error().code == errc::chain_error ? status{} : there.error();
  if (there->cids == landmark_.cids)
    return {};
  return fail(errc::wrong_network,
              std::string{"The chain's finalized history has changed, so payments and deal tracking are paused. "
                          "Point --chain at a node with the original history. To accept the new history instead, "}
                  + to_take_it,
              there->cids.empty() ? std::string{} : there->cids.front().text(), landmark_.cids.front().text());
}

void identity::trust(const result<tipset>& genesis) {
  if (genesis)
    genesis_ = genesis->cids;
  doubtful_ = !genesis && genesis.error().value != no_such_method; // a gateway may hide it
}

bool identity::pass(const tipset& final) {
  if (final.cids.empty() || final.height <= landmark_.height)
    return false;
  landmark_ = final;
  if (kept_ != no_epoch && final.height - kept_ < keep_every)
    return false;
  kept_ = final.height;
  return true;
}

} // namespace weir::lotus
