#include "node/api/streams/generated_download.hpp"

#include "actors/support/service/blocking_pool.hpp"
#include "adapters/http/download_sender.hpp"

#include <algorithm>

namespace weir::api {

void send_generated(services& node, const http::exchange_ptr& x, generated_download what) {
  auto plan = http::plan_content(x->request(), what.size, what.type, what.etag,
                                 http::headers{{"X-Content-Type-Options", "nosniff"}});
  http::download body;
  body.read = [&node, generate = std::move(what.generate), at = plan.offset,
               end = plan.offset + plan.length](http::part_callback done) mutable {
    constexpr std::uint64_t part_size = 1 << 20;
    const auto offset = std::exchange(at, std::min(at + part_size, end));
    auto read = [generate, offset, length = at - offset, last = at == end]() -> result<http::body_part> {
      WEIR_TRY(auto data, generate(offset, length));
      if (data.size() != length)
        return fail(errc::corrupt, "The generated file has fewer bytes than its recorded size.");
      return http::body_part{std::move(data), {}, last};
    };
    node.actors.pool->run(node.self, {pool_lane::transfer}, std::move(read)).then(std::move(done));
  };
  if (what.observer)
    body.observer = [report = std::move(what.observer), start = plan.offset](std::uint64_t offset, std::uint64_t length,
                                                                             bool sent) {
      return report(start + offset, length, sent);
    };
  http::send_download(x, std::move(plan), std::move(body));
}

} // namespace weir::api
