#include "node/api/streams/generated_download.hpp"

#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "actors/support/uplink.hpp"
#include "adapters/http/download_sender.hpp"
#include "storage/support/file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir::api {

namespace {

constexpr std::uint64_t min_paced_part = 16 << 10, max_generated_part = 1 << 20;

using part_reader = std::function<result<http::body_part>()>;

task<http::body_part> read_part_after(services& node, std::chrono::milliseconds wait, part_reader read) {
  if (wait.count() > 0)
    WEIR_AWAIT_CHECK(delay(node.self, node.commits.timer, wait));
  WEIR_AWAIT(auto part, node.actors.pool->run(node.self, {pool_lane::transfer}, std::move(read)));
  co_return std::move(part);
}

} // namespace

bool has_upload_limit(const services& node) {
  return node.actors.link->limiter().limit() != 0;
}

result<decltype(generated_download::generate)> read_parts_of(const std::string& path) {
  WEIR_TRY(auto opened, open_descriptor(path, O_RDONLY));
  return decltype(generated_download::generate){[path, file = std::make_shared<file_descriptor>(std::move(opened))](
                                                    std::uint64_t offset, std::size_t length) -> result<bytes> {
    bytes data(length);
    WEIR_TRY(const auto count, read_at(file->get(), data, offset, path));
    data.resize(count);
    return data;
  }};
}

void send_generated(services& node, const http::exchange_ptr& x, generated_download what) {
  auto plan = http::plan_content(x->request(), what.size, what.type, what.etag,
                                 http::headers{{"X-Content-Type-Options", "nosniff"}});
  http::download body;
  const bool is_paced = what.is_for_provider && has_upload_limit(node);
  const auto part_size = is_paced
                             ? std::clamp(node.actors.link->limiter().limit() / 8, min_paced_part, max_generated_part)
                             : max_generated_part;
  body.read = [&node, is_paced, part_size, generate = std::move(what.generate), at = plan.offset,
               end = plan.offset + plan.length](http::part_callback done) mutable {
    const auto offset = std::exchange(at, std::min(at + part_size, end));
    auto read = [generate, offset, length = at - offset, last = at == end]() -> result<http::body_part> {
      WEIR_TRY(auto data, generate(offset, length));
      if (data.size() != length)
        return fail(errc::corrupt, "The generated file has fewer bytes than its recorded size.");
      return http::body_part{std::move(data), {}, last};
    };
    const auto wait = is_paced ? node.actors.link->limiter().take(at - offset) : std::chrono::milliseconds{0};
    read_part_after(node, wait, std::move(read)).then(std::move(done));
  };
  if (what.observer)
    body.observer = [report = std::move(what.observer), start = plan.offset](std::uint64_t offset, std::uint64_t length,
                                                                             bool sent) {
      return report(start + offset, length, sent);
    };
  http::send_download(x, std::move(plan), std::move(body));
}

} // namespace weir::api
