// Vaults keep the node's pieces and its catalog in a folder or below an S3 prefix.
#include "actors/filecoin/warm/repacking.hpp"
#include "actors/vaults/vault_requests.hpp"
#include "node/operations/core/operation.hpp"

#include <vector>

namespace weir::api::vault_ops {

struct vault_list {
  std::vector<vaults::vault_view> items;
  void describe(schema::builder& f) {
    f.named("VaultList");
    f("items", items);
  }
};

task<vault_list> list(const context& c, const no_request& /* request */) {
  return c.run_blocking(pool_lane::read, [state = c.newest()]() -> result<vault_list> {
    WEIR_TRY(const auto all, state->list<vaults::vault>());
    vault_list found;
    for (const auto& each : all) {
      WEIR_TRY(found.items.emplace_back(), vaults::vault_view::of(*state, each.value));
    }
    return found;
  });
}

struct prune_view {
  vaults::prunable_files files{};
  warm::repacking_outlook repacked{};
  void describe(schema::builder& f) {
    f.named("VaultPrune");
    f("files", files.count, "The pieces and the parts of the catalog that are no longer needed.");
    f("size", files.size, "Their size.").in(schema::unit::bytes);
    f("repackedPieces", repacked.pieces, "Without a network, the pieces that are repacked for their dead bytes.");
    f("deadSize", repacked.dead, "About how much that frees.").in(schema::unit::bytes);
  }
};

struct prune_request {
  std::string name;
  bool is_dry_run = false;
  void describe(schema::builder& f) {
    f("name", name, "The vault's name.");
    f("dryRun", is_dry_run, "Only show what would be freed.");
  }
};

task<prune_view> prune(const context& c, const prune_request& q) {
  const vaults::prune_vault_request preview{{q.name}, true}, request{{q.name}, false};
  prune_view view;
  WEIR_AWAIT(view.files, c.ask(preview));
  const warm::repack_for_room repacking{q.is_dry_run};
  WEIR_AWAIT(view.repacked, c.ask(repacking));
  if (!q.is_dry_run)
    WEIR_AWAIT_CHECK(c.ask(request));
  co_return view;
}

operations table() {
  return {
      define<list>("vaults.list", "GET /vaults", allow::admin,
                   "List the vaults, and up to which runs they are complete."),
      define<vaults::add_vault_request>("vaults.add", "POST /vaults", allow::admin,
                                        "Keep every piece and the catalog in a folder or below an S3 prefix too.",
                                        {.status = 201}),
      define<vaults::sync_vault_request>(
          "vaults.sync", "POST /vaults/{name}/sync", allow::admin,
          "Pack the open buckets now, and bring the vault up to date. With a network, each piece can cost a fee."),
      define<vaults::check_vault_request>("vaults.check", "POST /vaults/{name}/check", allow::admin,
                                          "Read all files of the vault, and write the damaged ones again."),
      define<prune>("vaults.prune", "POST /vaults/{name}/prune", allow::admin,
                    "Free the room of all that is no longer needed now, instead of after 30 days.",
                    {.description = "`weir recover --at` then finds no earlier state in this vault."})
          .owned_by(service_ids::vaults),
      define<vaults::remove_vault_request>("vaults.remove", "DELETE /vaults/{name}", allow::admin,
                                           "Stop using a vault. Its files stay."),
  };
}

} // namespace weir::api::vault_ops
