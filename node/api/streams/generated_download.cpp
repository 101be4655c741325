#include "node/api/streams/generated_download.hpp"

#include "actors/support/service/blocking_pool.hpp"
#include "adapters/http/content.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::uint64_t generated_part_size = 1 << 20;

class generated_sender : public std::enable_shared_from_this<generated_sender> {
public:
  generated_sender(services& node, http::exchange_ptr x, generated_download what, http::content_plan plan)
      : node_{node}, x_{std::move(x)}, what_{std::move(what)}, head_{std::move(plan.first)}, at_{plan.offset},
        end_{plan.offset + plan.length} {}

  void generate_next() {
    if (!x_->open())
      return;
    const auto length = std::min(generated_part_size, end_ - at_);
    node_.actors.pool
        ->run(node_.self, {pool_lane::transfer},
              [generate = what_.generate, offset = at_, length] { return generate(offset, length); })
        .then([self = shared_from_this()](result<bytes> part) {
          part ? self->send(std::make_shared<const bytes>(*std::move(part))) : self->give_up(part.error());
        });
  }

private:
  bool report(std::uint64_t offset, std::uint64_t length, bool sent) const {
    return !what_.observer || what_.observer(offset, length, sent);
  }

  void give_up(const error& e) const { x_->begun() ? x_->abort() : x_->respond(http::response::problem(e)); }

  void send(const std::shared_ptr<const bytes>& part) {
    if (!x_->open())
      return;
    const auto offset = std::exchange(at_, at_ + part->size());
    if (!report(offset, part->size(), false))
      return give_up(fail(errc::unauthenticated, "The token of this download has been revoked."));
    if (!x_->begun())
      x_->begin(std::move(head_));
    const bool has_room = x_->write(http::owned_bytes{part, bytes_view{*part}});
    report(offset, part->size(), true);
    if (at_ == end_)
      x_->end();
    else if (has_room)
      generate_next();
    else
      x_->on_drain([self = shared_from_this()] { self->generate_next(); });
  }

  services& node_;
  http::exchange_ptr x_;
  generated_download what_;
  http::head head_;
  std::uint64_t at_, end_;
};

} // namespace

void send_generated(services& node, const http::exchange_ptr& x, generated_download what) {
  auto plan = http::plan_content(x->request(), what.size, what.type, what.etag,
                                 http::headers{{"X-Content-Type-Options", "nosniff"}});
  if (plan.answer) {
    x->respond(std::move(*plan.answer));
  } else if (plan.length == 0 || x->request().verb == http::method::head) {
    x->begin(std::move(plan.first));
    x->end();
  } else {
    std::make_shared<generated_sender>(node, x, std::move(what), std::move(plan))->generate_next();
  }
}

} // namespace weir::api
