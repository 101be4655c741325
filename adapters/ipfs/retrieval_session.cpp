#include "adapters/ipfs/retrieval_session.hpp"

#include <algorithm>
#include <utility>

namespace weir::ipfs {

retrieval_session::retrieval_session(retrieval_context& context, const dag_request& request, consumer to)
    : context_{context}, limits_{context.options.limits}, root_{request.root}, is_recursive_{request.recursive},
      by_operator_{request.by_operator},
      origins_only_{request.origins_only}, consumer_{std::move(to)}, ticker_{context.event_loop()} {
  origin_peers_ = add_origins(request.origins, scope_for(by_operator_), true);
  origin_peers_.resize(std::min(origin_peers_.size(), libp2p::fetch_request::max_peers));
}

retrieval_session::~retrieval_session() {
  block_lookup_.request_stop();
  root_lookup_.request_stop();
  if (bitswap_fetch_)
    context_.options.bitswap->cancel(*bitswap_fetch_);
}

void retrieval_session::want(const std::vector<cid>& ids, bool is_urgent) {
  if (wants_.empty())
    progress_at_ = now();
  for (const auto& id : ids) {
    const auto [entry, is_new] = index_.try_emplace(id);
    if (is_new)
      entry->second = wants_.insert(wants_.end(), {id, now()});
    if (is_urgent)
      wants_.splice(wants_.begin(), wants_, entry->second);
  }
  if (!ticker_.active())
    ticker_.start(race_delay() / 10, std::bind_front(&retrieval_session::on_tick, this), race_delay() / 10);
  advance();
}

void retrieval_session::on_step(const libp2p::dag_transfer::step& step) {
  for (const auto& id : step.accepted)
    remove(id, std::nullopt);
  if (stream_ && !step.accepted.empty()) {
    const auto weight = weight_of(step.accepted.size(), step.accepted_bytes);
    stream_->accepted += weight;
    stream_->useful_at = now();
    credit(stream_->source, weight);
  }
  if (step.has_progressed)
    progress_at_ = now();
  want(step.wanted);
}

retrieval_session::wanted_block* retrieval_session::find(const cid& id) {
  const auto found = index_.find(id);
  return found == index_.end() ? nullptr : &*found->second;
}

/// On a slow link the blocks are far apart, and more requests would only slow them further.
bool retrieval_session::is_stalled() const {
  return !is_consumer_busy() && silence() >= std::max(race_delay(), std::min(3 * usual_gap_, limits_.want_timeout));
}

bool retrieval_session::preferred_lacks(const wanted_block& block) const {
  if (preferred_ == all_peers)
    return block.peers_lack;
  return !preferred_ || block.lacking[*preferred_] || providers_[*preferred_].has_failed;
}

bool retrieval_session::is_open_race(const wanted_block& block) const {
  return preferred_lacks(block) || (is_late(block) && is_stalled());
}

void retrieval_session::remove(const cid& id, std::optional<std::size_t> winner) {
  const auto entry = index_.extract(id);
  if (!entry)
    return;
  const auto& block = *entry.mapped();
  for (const auto& [source, download] : block.downloads) {
    auto& asked = providers_[source];
    --asked.running;
    asked.misses = source == winner ? 0 : asked.misses + 1;
    if (!asked.has_delivered && download->http_status == 0 && now() - download->started >= race_delay())
      context_.hosts().mark_dead(asked.endpoint);
  }
  if (block.is_at_peers) {
    --wants_at_peers_;
    peer_misses_ = winner == all_peers ? 0 : peer_misses_ + 1;
    if (winner != all_peers && bitswap_fetch_)
      context_.options.bitswap->remove_want(*bitswap_fetch_, id);
  }
  wants_.erase(entry.mapped());
}

void retrieval_session::credit(std::size_t source, std::uint64_t weight) {
  if (is_stalled())
    scores_.clear();
  if (preferred_)
    usual_gap_ = (3 * usual_gap_ + silence()) / 4;
  progress_at_ = now();
  scores_[source] += weight;
  if (!preferred_ || scores_[source] > scores_[*preferred_])
    preferred_ = source;
}

void retrieval_session::deliver(libp2p::received_block block, std::size_t source) {
  remove(block.id, source);
  credit(source, weight_of(1, block.data.size()));
  consumer_.on_block(std::move(block));
  schedule();
}

void retrieval_session::fail_want(const cid& id, error reason) {
  for (const auto& problem : {preferred_ ? std::string{} : dial_problem_, http_problem_})
    if (!problem.empty())
      reason.message.append(" ").append(problem);
  remove(id, std::nullopt);
  consumer_.on_failure(id, reason);
}

void retrieval_session::schedule() {
  if (std::exchange(is_scheduled_, true))
    return;
  context_.event_loop().wake([weak = weak_from_this()] {
    if (const auto self = weak.lock()) {
      self->is_scheduled_ = false;
      self->advance();
    }
  });
}

void retrieval_session::advance() {
  const auto self = shared_from_this(); // The consumer may drop the session in an event.
  if (!check_stream()) {
    context_.options.bitswap != nullptr ? ask_peers() : search_without_peers();
    ask_providers();
  }
  if (consumer_.transfer)
    consumer_.transfer->advance();
}

void retrieval_session::on_tick() {
  const auto self = shared_from_this();
  if (wants_.empty())
    return ticker_.stop();
  if (now() - halved_at_ >= race_delay()) {
    halved_at_ = now();
    for (auto& [source, score] : scores_)
      score /= 2;
  }
  std::vector<cid> overdue;
  if (silence() >= limits_.progress_timeout && !is_consumer_busy())
    for (const auto& block : wants_)
      if (now() - block.since >= limits_.progress_timeout)
        overdue.push_back(block.id);
  for (const auto& id : overdue)
    fail_want(id, context_.options.bitswap == nullptr
                      ? fail(errc::not_found, "No gateway sent this block in time.", id.text())
                      : fail(errc::timeout, "No peer sent this block in time.", id.text(),
                             std::to_string(limits_.progress_timeout.count()) + " ms"));
  narrow_slow_providers();
  advance();
}

void retrieval_session::ask_peers() {
  constexpr std::size_t max_late_wants = 8, max_misses = 32;
  if (wants_at_peers_ == wants_.size())
    return;
  const auto usable = usable_providers(false);
  // While gateways that are the only origins deliver, no peer learns of the DAG.
  const bool may_race = bitswap_fetch_ || !origin_peers_.empty() || (is_stalled() && silence() >= limits_.want_timeout);
  const auto joins_race = [&](const wanted_block& block) {
    return preferred_ == all_peers || is_open_race(block)
           || (is_late(block) && wants_at_peers_ < max_late_wants && peer_misses_ < max_misses);
  };
  std::vector<cid> ids;
  for (auto& block : wants_) {
    if (!block.is_at_peers && ((usable & ~block.lacking).none() || (may_race && joins_race(block)))) {
      block.is_at_peers = true;
      ++wants_at_peers_;
      ids.push_back(block.id);
    }
  }
  if (ids.empty())
    return;
  if (!bitswap_fetch_)
    start_bitswap();
  context_.options.bitswap->add_wants(*bitswap_fetch_, ids);
}

/// The destructor cancels the fetch, after which only its last handler is called.
void retrieval_session::start_bitswap() {
  libp2p::fetch_request request{root_, false, origin_peers_, scope_for(by_operator_)};
  request.limits = limits_;
  request.find_addresses = !origins_only_;
  if (!origins_only_)
    request.may_ask = [is_member = by_operator_ ? nullptr : context_.options.is_cluster_member](
                          const libp2p::peer_id& peer) { return !is_member || !is_member(peer); };
  request.on_block = [this](libp2p::received_block block) { deliver(std::move(block), all_peers); };
  request.is_sink_behind = [this] { return consumer_.transfer && consumer_.transfer->has_backlog(); };
  request.on_dial_failure = [this](const error& reason) { dial_problem_ = reason.message; };
  request.on_missing = [this](const cid& id) { on_peers_lack(id); };
  request.on_found = [this] {
    block_lookup_.request_stop();
    root_lookup_.request_stop();
  };
  const auto on_end = [weak = weak_from_this()](const result<libp2p::fetch_progress>& outcome) {
    const auto self = weak.lock();
    if (!self)
      return;
    self->bitswap_fetch_.reset();
    while (!self->wants_.empty())
      self->fail_want(cid{self->wants_.front().id}, outcome.error());
  };
  bitswap_fetch_ = context_.options.bitswap->fetch(std::move(request), on_end);
}

} // namespace weir::ipfs
