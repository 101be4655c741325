#include "node/api/kubo/file_decoder.hpp"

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

status import_files(const command& c, const std::shared_ptr<block_import>& blocks,
                    const std::shared_ptr<file_decoder>& decoder, bool eager, const command::continuation& done) {
  constexpr std::size_t max_held_output = 1 << 20;
  WEIR_TRY(const auto boundary, http::multipart_boundary(c.http.x->request().header("Content-Type").value_or("")));
  decoder->set_boundary(boundary);
  auto between_parts = [c, decoder, eager](const std::function<void()>& resume) {
    if (decoder->output.size() < (eager ? 1 : max_held_output))
      return resume();
    auto lines = std::exchange(decoder->output, {});
    c.send(c.rewrite ? c.rewrite(lines) : std::move(lines));
    c.http.x->on_drain(resume);
  };
  auto finished = [c, done](const status& outcome) {
    if (const auto started = outcome ? done() : outcome; !started)
      c.fail(started.error());
  };
  import_body(c.http, {blocks, decoder, between_parts, finished});
  return {};
}

} // namespace weir::api::kubo
