#include "actors/filecoin/warm/local_piece.hpp"

#include "actors/store/holdings/pieces/plain_packs.hpp"

namespace weir::warm {

namespace {

std::function<status()> fail_when_stopping(const domain& d) {
  return [stopping = d.stopping] {
    return stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
  };
}

} // namespace

result<upload_piece> make_upload_request(const domain& d, const piece_shelf& shelf, const piece& p, const deal& copy,
                                         const std::string& url) {
  if (!shelf.has_whole(p))
    return fail(errc::io, "The piece is not on this node, so it was not uploaded.", p.cid.text());
  upload_piece request{url, copy.warm.piece, shelf.path_of(p.cid).string()};
  if (!p.encrypted)
    return request;
  WEIR_TRY(request.generate,
           open_outer_car(std::exchange(request.path, {}), p, piece_keys_of(d), fail_when_stopping(d)));
  return request;
}

result<bool> is_file_intact(const domain& d, const piece_shelf& shelf, const piece& p) {
  return is_undamaged_piece(shelf.path_for(p), p, fail_when_stopping(d), piece_keys_of(d));
}

} // namespace weir::warm
