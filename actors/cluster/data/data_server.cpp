#include "actors/cluster/data/data_server.hpp"

#include "actors/cluster/data/user_blocks.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/store/member_copies/small_dags.hpp"
#include "actors/support/prepare.hpp"
#include "storage/support/file.hpp"

#include <fcntl.h>

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace {

result<peer_reply> serve_piece_range(const piece_shelf& shelf, const data_request& request) {
  if (request.length > max_piece_range)
    return fail(errc::too_large, "The range is too long.", {}, std::to_string(max_piece_range));
  const auto path = shelf.path_of(request.id);
  WEIR_TRY(const auto file, open_descriptor(path, O_RDONLY));
  bytes range(request.length);
  WEIR_TRY(const auto count, read_at(file.get(), range, request.offset, path));
  return peer_reply{std::string{as_text(range).substr(0, count)}};
}

result<peer_reply> serve_data(const domain& d, piece_shelf& shelf, const peer_request& call) {
  if (call.method == user_block_method) {
    WEIR_TRY(auto block, serve_user_block(d, shelf.blocks(), call.body));
    return peer_reply{std::move(block)};
  }
  if (call.method == block_holder_method) {
    WEIR_TRY(auto owner, serve_block_holder(d, shelf.blocks(), call.body));
    return peer_reply{std::move(owner)};
  }
  if (call.method == dags_method) {
    WEIR_TRY(auto blocks, serve_small_dags(shelf.blocks(), call.body));
    return peer_reply{std::move(blocks)};
  }
  WEIR_TRY(const auto request, records::decode<data_request>(call.body));
  if (request.id.empty())
    return fail(errc::invalid_argument, "The request names no CID.");
  if (call.method == piece_method)
    return serve_piece_range(shelf, request);
  if (call.method == block_method) {
    WEIR_TRY(const auto block, shelf.blocks().get(request.id));
    return peer_reply{std::string{as_text(block)}};
  }
  WEIR_TRY(auto entries, block_index{d.commits.records}.list(request.id, request.after, max_index_page));
  return peer_reply{records::encode(index_page{std::move(entries)})};
}

peer_handler::behavior_type data_server(peer_handler::pointer self, const domain& d,
                                        const std::shared_ptr<piece_shelf>& shelf) {
  prepare(self);
  for (const auto* method :
       {block_method, dags_method, piece_method, index_method, user_block_method, block_holder_method})
    self->send(d.cluster->peers, register_method{method, call_policy::members, peer_handler{self}});
  return {[d, shelf](const peer_request& call) { return reply(serve_data(d, *shelf, call)); }};
}

} // namespace

peer_handler spawn_data_server(caf::actor_system& system, const domain& d, const std::shared_ptr<piece_shelf>& shelf) {
  if (!d.detach)
    return system.spawn(data_server, d, shelf);
  return system.spawn<caf::detached>(data_server, d, shelf);
}

} // namespace weir::cluster
