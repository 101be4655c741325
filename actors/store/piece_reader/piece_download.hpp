#pragma once
// Downloads a piece's file through the piece reader, from several providers at once. The bytes are written in order to
// `into + ".part"`, which a later download continues.
//
// Only the whole of a plain piece can be verified. If it is wrong, it is downloaded again from one provider at a time,
// and the ranges that differ from the intact file are reported.
#include "actors/store/piece_reader/piece_reader.hpp"

namespace weir {

struct piece_download {
  caf::scheduled_actor* self = nullptr;
  domain env;
  piece what;
  std::string into;
  /// Takes the complete file if it is the piece, and returns whether it is.
  std::function<task<bool>()> keep_if_intact;
};

/// errc::unreachable with the reason of each provider. Any other error is this node's own.
task<nothing> download_piece(provider_traffic& traffic, piece_download job);

} // namespace weir
