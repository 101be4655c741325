#pragma once
// The service `vaults`: it adds and removes vaults, and brings each to its wanted state. It runs on the leader.
//
// in:  the requests of vault_requests.hpp, failed reads, and the events of buckets, pieces and runs
// out: vault.changed, vault.removed, vault.piece, and archive.changed with `needs_vault`; requests to close buckets
// Survives a restart: the records. The position of a vault's catalog is read from the vault.
#include "actors/support/service/service.hpp"
#include "actors/vaults/vault_requests.hpp"

#include <filesystem>
#include <memory>

namespace weir {
class piece_shelf;
}

namespace weir::vaults {

/// `fetcher` returns pieces as providers and vaults store them. `data` is the node's folder.
std::shared_ptr<service> make_vault_service(std::shared_ptr<piece_shelf> shelf, fetcher_actor fetcher,
                                            std::filesystem::path data);

} // namespace weir::vaults
