// A query, three headers, a path and a block become a request, and the gateway responds to it.
#include "adapters/gateway/media_type.hpp"
#include "adapters/gateway/responder.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "tests/fuzz/fuzz.hpp"

#include <array>

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::reader in{data, size};
  http::request r;
  r.params = http::query::parse(in.name()).value_or({});
  for (const auto* header : {"Accept", "Range", "If-None-Match"})
    r.fields.add(header, in.name());
  gateway::content_target target;
  target.path = in.name();
  r.path = "/ipfs/cid/" + target.path;
  constexpr std::array codecs{codec::raw, codec::dag_pb, codec::dag_cbor, codec::dag_json};
  const auto format = codecs.at(in.byte() % codecs.size());
  const auto block = in.chunk();
  for (const std::string_view type : {"text/html; charset=utf-8", "text/css; charset=utf-8"})
    fuzz::require(type.starts_with(gateway::without_wrong_charset(type, block, false)));
  memory_blocks blocks;
  target.root = *cid_of({.codec = format}, block);
  fuzz::require(blocks.put(target.root, block).ok());
  const auto request = gateway::parse_request(r);
  if (!request)
    return 0;
  gateway::responder responder{*request, target};
  std::uint64_t sent = 0;
  for (bool last = false; !last; responder.part = {}) {
    if (!responder.step(blocks) || responder.plan.complete)
      return 0;
    sent += responder.part.buffer.size() + responder.part.tail.view.size();
    last = responder.part.last;
  }
  fuzz::require(responder.plan.head.length.value_or(sent) == sent);
  return 0;
}
