#include "node/cli/support/first_block.hpp"

#include "storage/car/car_parser.hpp"

namespace weir::cli {

result<block_of_dag> first_block(client& node, const std::string& content, query where) {
  where.emplace_back("scope", "block");
  block_of_dag out;
  car_parser parser{[&](const cid& id, bytes_view data, const car_position&) {
    out = {id, to_bytes(data)};
    return status{};
  }};
  WEIR_CHECK(node.download(content + "/car" + query_text(where), [&](bytes_view data) { return parser.feed(data); }));
  WEIR_CHECK(parser.finish());
  return out.id.empty() ? result<block_of_dag>{fail(errc::malformed, "The node returned no block.")} : out;
}

} // namespace weir::cli
