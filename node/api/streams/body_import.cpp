#include "node/api/streams/body_import.hpp"

#include "node/api/streams/upload_pump.hpp"

#include <algorithm>

namespace weir::api {

namespace {

task<nothing> import_part(std::shared_ptr<block_import> blocks, std::shared_ptr<body_decoder> decoder, chunk part,
                          std::function<task<nothing>()> afterwards) {
  WEIR_AWAIT_CHECK(blocks->run([decoder, part = std::move(part)] { return decoder->feed(*part); }, false));
  if (afterwards)
    WEIR_AWAIT_CHECK(afterwards());
  co_return nothing{};
}

} // namespace

task<nothing> import_body(http_call c, std::shared_ptr<block_import> blocks, std::shared_ptr<body_decoder> decoder,
                          std::function<task<nothing>()> between_parts) {
  constexpr std::size_t part_size = 2 << 20;
  // An empty first step refuses the import before the client sends its body.
  WEIR_AWAIT_CHECK(blocks->run([] { return status{}; }, false));
  WEIR_AWAIT_CHECK(reserve_for_body(c, c.x, part_size, body_kind::stream));
  const auto pump = std::make_shared<upload_pump>(part_size, 1);
  pump->open(chunk_sink{[blocks, decoder, between_parts](chunk part) {
    return import_part(blocks, decoder, std::move(part), between_parts);
  }});
  WEIR_AWAIT_CHECK(pump->receive(c.x));
  WEIR_AWAIT_CHECK(pump->drained());
  auto finish = [decoder, rest = pump->take_rest()]() -> status {
    WEIR_CHECK(decoder->feed(*rest));
    return decoder->finish();
  };
  WEIR_AWAIT_CHECK(blocks->run(finish, true));
  co_return nothing{};
}

car_parser& car_decoder::parser() {
  if (!parser_)
    parser_ = std::make_unique<car_parser>([this](const cid& id, bytes_view block, const car_position&) {
      ++blocks;
      block_bytes += block.size();
      return sink_.put(id, block);
    });
  return *parser_;
}

status car_decoder::feed(bytes_view data) {
  return parser().feed(data);
}

status car_decoder::finish() {
  constexpr std::size_t max_roots = 10'000;
  WEIR_CHECK(parser().finish());
  for (const auto& root : parser_->roots().value_or(std::vector<cid>{})) {
    if (std::ranges::find(roots, root) == roots.end())
      roots.push_back(root);
    if (roots.size() > max_roots)
      return fail(errc::too_large, "The import has too many roots.", {}, std::to_string(max_roots));
  }
  parser_.reset();
  return {};
}

} // namespace weir::api
