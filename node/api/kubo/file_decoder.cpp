#include "node/api/kubo/file_decoder.hpp"

#include "adapters/http/guard.hpp"
#include "node/api/streams/upload_pump.hpp"

namespace weir::api::kubo {

void file_decoder::set_boundary(std::string_view boundary) {
  auto begin = [this](const http::multipart_part& part) {
    has_part_ = true;
    return begin_part(part);
  };
  parser_ = std::make_unique<http::multipart_parser>(
      boundary, http::multipart_parser::callbacks{begin, [this](bytes_view data) { return part_data(data); },
                                                  [this] { return end_part(); }});
}

status file_decoder::feed(bytes_view data) {
  return parser_->feed(data);
}

status file_decoder::finish() {
  WEIR_CHECK(parser_->finish());
  return has_part_ ? end_body() : fail(errc::invalid_argument, "The request body has no file.");
}

status file_decoder::add_root(const cid& root) {
  constexpr std::size_t max_roots = 100'000;
  if (roots.size() == max_roots)
    return fail(errc::too_large, "The request has too many roots to pin. Put the files in a folder.", {},
                std::to_string(max_roots));
  roots.push_back(root);
  return {};
}

task<nothing> import_files(const command& c, const std::shared_ptr<block_import>& blocks,
                           const std::shared_ptr<file_decoder>& decoder, bool eager) {
  constexpr std::size_t max_held_output = 1 << 20, max_held_for_proxy = 16 << 20;
  // nginx can stop passing the request's body on once the response has begun.
  const auto held = http::came_through_proxy(c.http.x->request()) ? max_held_for_proxy : eager ? 1 : max_held_output;
  WEIR_TRY(const auto boundary, http::multipart_boundary(c.http.x->request().header("Content-Type").value_or("")));
  decoder->set_boundary(boundary);
  auto between_parts = [c, decoder, held]() -> task<nothing> {
    if (decoder->output.size() < held)
      return nothing{};
    c.send(std::exchange(decoder->output, {}));
    return response_drained(c.http.x);
  };
  return import_body(c.http, blocks, decoder, between_parts);
}

status run_import(const command& c, task<nothing> work) {
  std::move(work).then([c](const result<nothing>& outcome) {
    if (!outcome)
      c.fail(outcome.error());
  });
  return {};
}

} // namespace weir::api::kubo
