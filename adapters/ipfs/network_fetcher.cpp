#include "adapters/ipfs/network_fetcher.hpp"

#include "adapters/ipfs/retrieval_session.hpp"

#include <future>
#include <utility>

namespace weir::ipfs {

namespace dag_fetching {

/// Connects the walk of one DAG to a retrieval session. Loop thread only.
class fetch_job : public retrieval_job, public std::enable_shared_from_this<fetch_job> {
public:
  fetch_job(retrieval_context& context, dag_fetcher::completion done) : context_{context}, done_{std::move(done)} {}

  void start(const dag_request& request, const std::stop_token& token) {
    context_.add(shared_from_this());
    libp2p::dag_transfer::events events;
    events.on_step = std::bind_front(&fetch_job::on_step, this, request.local_only);
    events.on_end = std::bind_front(&fetch_job::on_end, this);
    events.before_first_want = request.flush;
    transfer_ = std::make_shared<libp2p::dag_transfer>(context_.writers(), walk_of(request), std::move(events));
    retrieval_session::consumer to{std::bind_front(&libp2p::dag_transfer::add, transfer_),
                                   [this](const cid&, const error& reason) { stop(reason); }, transfer_};
    session_ = std::make_shared<retrieval_session>(context_, request, std::move(to));
    on_stop_.emplace(token, [&context = context_, weak = weak_from_this()] {
      context.post([weak] {
        if (const auto self = weak.lock())
          self->stop(fail(errc::cancelled, "The fetch was cancelled."));
      });
    });
    transfer_->advance();
  }

  void stop(const error& reason) override { transfer_->stop(reason); }

private:
  libp2p::fetch_request walk_of(const dag_request& request) const {
    libp2p::fetch_request walk{request.root, request.recursive};
    walk.sink = request.sink;
    walk.local = request.local;
    walk.scratch_folder = context_.options.scratch_folder;
    walk.limits = context_.options.limits;
    walk.limits.max_bytes = std::min(walk.limits.max_bytes, request.max_bytes);
    if (request.on_progress)
      walk.on_progress = [report = request.on_progress](const libp2p::fetch_progress& p) {
        report({p.blocks, p.bytes});
      };
    return walk;
  }

  void on_step(bool local_only, const libp2p::dag_transfer::step& step) {
    if (!local_only)
      session_->on_step(step);
    else if (!step.wanted.empty())
      stop(private_block_missing(step.wanted.front()));
  }

  void on_end(const result<libp2p::fetch_progress>& outcome) {
    session_.reset();
    context_.writers().submit([weak = weak_from_this(), done = std::exchange(done_, nullptr), outcome]() -> loop::task {
      outcome ? done(dag_totals{outcome->blocks, outcome->bytes}) : done(outcome.error());
      return [weak] {
        if (const auto self = weak.lock())
          self->context_.remove(self);
      };
    });
  }

  retrieval_context& context_;
  dag_fetcher::completion done_;
  std::shared_ptr<libp2p::dag_transfer> transfer_;
  std::shared_ptr<retrieval_session> session_;
  std::optional<std::stop_callback<loop::task>> on_stop_;
};

} // namespace dag_fetching

network_fetcher::network_fetcher(fetcher_options options)
    : context_{std::make_shared<retrieval_context>(std::move(options))} {}

network_fetcher::~network_fetcher() {
  stop();
}

void network_fetcher::start(const dag_request& request, const std::stop_token& stop, const completion& done) {
  const auto begin = [&context = *context_, request, stop, done] {
    std::make_shared<dag_fetching::fetch_job>(context, done)->start(request, stop);
  };
  if (!context_->post(begin))
    done(libp2p::shutdown_error());
}

result<dag_totals> network_fetcher::fetch(const dag_request& request, const std::stop_token& stop) {
  const auto outcome = std::make_shared<std::promise<result<dag_totals>>>();
  auto future = outcome->get_future();
  start(request, stop, [outcome](const result<dag_totals>& totals) { outcome->set_value(totals); });
  return future.get();
}

void network_fetcher::offer_new_blocks() {
  if (auto* bitswap = context_->options.bitswap)
    context_->post([bitswap] { bitswap->recheck_wants(); });
}

void network_fetcher::set_provider_finder(provider_finder finder) {
  context_->set_finder(std::move(finder));
}

void network_fetcher::stop() {
  context_->stop();
}

} // namespace weir::ipfs
