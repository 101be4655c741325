#pragma once
// Decides who may download which piece file: whoever shows the token of one of
// its deals that is still alive. Nothing of its own survives or needs to: the
// answer is in the records and in the folder.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "messages/actors/pieces.hpp"

#include <filesystem>

namespace weir {

class transfer_meter;

/// A download that cannot read its file, or finds that the pack of an encrypted piece has changed, reports the piece.
piece_host_actor spawn_piece_host(caf::actor_system& system, domain d, std::filesystem::path folder,
                                  std::shared_ptr<transfer_meter> meter, std::shared_ptr<piece_shelf> shelf);

} // namespace weir
