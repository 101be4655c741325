#include "adapters/gateway/transfer.hpp"

#include "messages/types/user_error.hpp"

#include <utility>

namespace weir::gateway {

namespace {

void add_fields(http::headers& to, const http::headers& more) {
  for (const auto& field : more)
    to.add(field.name, field.value);
}

} // namespace

void respond_error(http::exchange& x, const error& why, const http::headers& fields, int status) {
  auto response = http::response::problem(without_server_path(why), status);
  response.fields.add("Cache-Control", "no-store");
  add_fields(response.fields, fields);
  x.respond(std::move(response));
}

/// Lives as long as a step is running or a part waits for the client. It touches the responder only between steps.
class transfer_pool::transfer : public std::enable_shared_from_this<transfer> {
public:
  transfer(std::shared_ptr<transfer_pool> pool, job work)
      : work{std::move(work)}, pool_{std::move(pool)}, place_{pool_->running_.insert(pool_->running_.end(), this)} {
    ++pool_->per_owner_[this->work.owner];
    this->work.exchange->on_close([closed = this->work.closed]() mutable { closed.request_stop(); });
  }
  transfer(const transfer&) = delete;
  transfer& operator=(const transfer&) = delete;
  ~transfer() { leave_pool(); }

  void send() {
    const auto me = shared_from_this();
    http::send_download(work.exchange, {[me](http::part_callback done) { me->read_part(std::move(done)); },
                                        [this] { return make_head(); }, [this](const error& why) { on_error(why); }});
  }

  void read_part(http::part_callback done) {
    waiting_since.reset();
    auto step = [source = work.source, closed = work.closed.get_token()](block_source& blocks) {
      return closed.stop_requested() ? status{fail(errc::cancelled)} : source->step(blocks);
    };
    work.reader(std::move(step), [this, done = std::move(done)](const status& outcome) {
      outcome ? on_part(done) : done(outcome.error());
    });
  }

  void evict() {
    const auto me = shared_from_this();
    leave_pool();
    work.exchange->evict();
  }

  job work;
  std::optional<unix_ms> waiting_since; ///< for the client to take the previous part

private:
  void leave_pool() {
    if (place_ == pool_->running_.end())
      return;
    pool_->running_.erase(std::exchange(place_, pool_->running_.end()));
    if (--pool_->per_owner_[work.owner] == 0)
      pool_->per_owner_.erase(work.owner);
  }

  void on_part(const http::part_callback& done) {
    if (auto& complete = work.source->plan.complete) {
      if (complete->status >= 400) // The error page of a website is cached like its other files.
        complete->fields.set("Cache-Control", "no-store");
      add_fields(complete->fields, work.fields);
      return work.exchange->respond(*std::move(complete));
    }
    auto part = std::exchange(work.source->part, {});
    part.last = part.last || work.exchange->request().verb == http::method::head;
    waiting_since = pool_->clock_();
    done(std::move(part));
  }

  void on_error(const error& why) {
    if (work.exchange->begun())
      return work.exchange->abort(); // the status is sent
    if (why.code == errc::forbidden && work.source->met_denied_block())
      return respond_error(*work.exchange, why, work.fields, 410);
    const bool not_cached = work.cached_only && why.code == errc::not_found && work.source->lacked_block();
    respond_error(*work.exchange, why, work.fields, not_cached ? 412 : 0);
  }

  http::head make_head() const {
    auto head = std::move(work.source->plan.head);
    add_fields(head.fields, work.fields);
    return head;
  }

  std::shared_ptr<transfer_pool> pool_;
  std::list<transfer*>::iterator place_;
};

bool transfer_pool::make_room(const std::string& owner) {
  constexpr std::int64_t min_wait_ms = 2000;
  const auto count_of = [this](const std::string& name) {
    const auto found = per_owner_.find(name);
    return found == per_owner_.end() ? 0 : found->second;
  };
  const auto own = count_of(owner);
  if (own + running_.size() < max_transfers_)
    return true;
  transfer* slowest = nullptr;
  auto oldest = clock_().value - min_wait_ms;
  for (auto* other : running_)
    if (other->waiting_since && other->waiting_since->value <= oldest && count_of(other->work.owner) >= own) {
      slowest = other;
      oldest = other->waiting_since->value;
    }
  if (slowest != nullptr)
    slowest->evict();
  return slowest != nullptr;
}

void transfer_pool::start(job work) {
  if (!make_room(work.owner))
    return respond_error(*work.exchange,
                         fail(errc::overloaded, "The gateway is sending too many responses. Retry later.", {},
                              std::to_string(max_transfers_)),
                         work.fields);
  std::make_shared<transfer>(shared_from_this(), std::move(work))->send();
}

} // namespace weir::gateway
