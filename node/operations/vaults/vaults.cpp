// Vaults keep the node's pieces and its catalog in a folder or below an S3 prefix.
#include "actors/recovery/vaults/vault_requests.hpp"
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

result<vault_list> list(const context& c, const no_request& /* request */) {
  const auto state = c.newest();
  WEIR_TRY(const auto all, state->list<vaults::vault>());
  vault_list found;
  for (const auto& each : all)
    found.items.push_back(vaults::vault_view::of(*state, each.value));
  return found;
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
          "Pack the open buckets now, and bring the vault up to date. Each piece can cost a fee."),
      define<vaults::check_vault_request>("vaults.check", "POST /vaults/{name}/check", allow::admin,
                                          "Read all files of the vault, and write the damaged ones again."),
      define<vaults::remove_vault_request>("vaults.remove", "DELETE /vaults/{name}", allow::admin,
                                           "Stop using a vault. Its files stay."),
  };
}

} // namespace weir::api::vault_ops
