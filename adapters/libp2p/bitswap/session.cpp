#include "adapters/libp2p/bitswap/session.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t max_peer_window = 1024;

std::size_t remaining(std::size_t limit, std::size_t used) {
  return used < limit ? limit - used : 0;
}

} // namespace

fetch_session::fetch_session(bitswap_client& client, fetch_id id, fetch_request request, handler<fetch_progress> done)
    : client_{client}, loop_{client.host_.event_loop()}, id_{id}, request_{std::move(request)}, done_{std::move(done)},
      last_progress_{loop_.now()}, ticker_{loop_} {}

void fetch_session::start() {
  if (!request_.on_block) {
    dag_transfer::events events;
    events.on_step = [this](const dag_transfer::step& step) {
      const auto self = shared_from_this();
      if (step.has_progressed)
        last_progress_ = loop_.now();
      add_wants(step.wanted);
    };
    events.on_end = std::bind_front(&fetch_session::finish, this);
    transfer_ = std::make_shared<dag_transfer>(client_.workers_, request_, std::move(events));
  }
  auto interval = std::max(std::min(search_delay(), request_.limits.progress_timeout) / 10, milliseconds{1});
  ticker_.start(
      interval, [this] { on_tick(); }, interval);
  for (const auto& peer : request_.peers)
    add_peer(peer);
  advance();
}

std::optional<std::size_t> fetch_session::index_of(const peer_id& peer) const {
  for (std::size_t i = 0; i < sources_.size(); ++i)
    if (sources_[i].info.id == peer)
      return i;
  return std::nullopt;
}

std::optional<std::size_t> fetch_session::place_of(const peer_id& peer) {
  if (const auto known = index_of(peer))
    return known;
  if (sources_.size() < fetch_request::max_peers) {
    client_.sessions_with_sources_ += sources_.empty() && done_ ? 1 : 0;
    sources_.push_back({{peer, {}}});
    return sources_.size() - 1;
  }
  const auto rank = [](const source& s) {
    return std::tuple{s.state == link_state::banned, s.state != link_state::down, s.outstanding > 0, s.last_block};
  };
  const auto least_useful = std::ranges::min_element(sources_, {}, rank);
  if (least_useful->state == link_state::banned || least_useful->outstanding > 0)
    return std::nullopt;
  const auto index = static_cast<std::size_t>(least_useful - sources_.begin());
  reset_source(index);
  sources_[index] = {{peer, {}}};
  return index;
}

void fetch_session::add_peer(const peer_info& peer) {
  const auto index = place_of(peer.id);
  if (!index)
    return;
  for (const auto& address : peer.addresses)
    sources_[*index].info.add_candidate(address);
  if (sources_[*index].state == link_state::down)
    dial(*index);
}

void fetch_session::dial(std::size_t index) {
  sources_[index].state = link_state::dialing;
  const dial_options how{
      .scope = request_.scope, .value = peer_value::transfer, .find_addresses = request_.find_addresses};
  const auto& peer = sources_[index].info;
  client_.host_.dial(peer, how, [weak = weak_from_this(), index, id = peer.id](const status& outcome) {
    auto self = weak.lock();
    if (!self || self->sources_[index].info.id != id || self->sources_[index].state != link_state::dialing)
      return;
    self->sources_[index].state = outcome ? link_state::up : link_state::down;
    self->sources_[index].down_since = self->loop_.now();
    if (!outcome)
      self->note_dial_failure(outcome.error());
    self->advance();
    if (outcome)
      for (auto& running : self->searches_)
        self->ask(running, id);
  });
}

void fetch_session::reset_source(std::size_t index) {
  for (auto& [id, wanted] : wants_) {
    wanted.asked.reset(index);
    wanted.lacking.reset(index);
    wanted.having.reset(index);
    if (wanted.assigned == index)
      unassign(wanted);
  }
}

void fetch_session::on_peer_lost(const peer_id& peer, bool banned) {
  for (auto& running : searches_)
    running.unanswered.erase(peer);
  auto index = index_of(peer);
  if (!index || (!banned && sources_[*index].state != link_state::up))
    return;
  sources_[*index].state = banned ? link_state::banned : link_state::down;
  sources_[*index].down_since = loop_.now();
  reset_source(*index);
  advance();
}

void fetch_session::unassign(want& wanted) {
  --sources_[*std::exchange(wanted.assigned, std::nullopt)].outstanding;
  wanted.since = loop_.now();
  unassigned_.push_front(wanted.id);
}

void fetch_session::on_dont_have(const peer_id& peer, const cid& id) {
  if (auto* running = search_for(id))
    running->unanswered.erase(peer);
  const auto found = wants_.find(id);
  const auto index = index_of(peer);
  if (found == wants_.end() || !index)
    return;
  auto& wanted = found->second;
  wanted.lacking.set(*index);
  wanted.having.reset(*index);
  if (wanted.assigned != index)
    return;
  auto& from = sources_[*index];
  from.window = std::max<std::size_t>(from.window - 1, 2);
  unassign(wanted);
}

bool fetch_session::on_block(const peer_id& peer, const cid& id, const std::shared_ptr<const bytes>& message,
                             bytes_view data) {
  auto found = wants_.find(id);
  if (found == wants_.end())
    return false;
  auto& wanted = found->second;
  auto sender = adopt(peer, id);
  if (!sender && !(request_.may_ask && request_.may_ask(peer)))
    return false; // It may be a private block, which the peer has sent for a fetch with more rights.
  if (sender) {
    auto& from = sources_[*sender];
    from.suspect = false;
    if (!from.last_block && request_.on_source)
      request_.on_source(from.info);
    if (std::exchange(from.last_block, loop_.now()) != loop_.now())
      client_.host_.mark(peer, peer_value::transfer);
    wanted.asked.reset(*sender);
    if (wanted.assigned == sender) {
      bool quick = loop_.now() - wanted.since < request_.limits.want_timeout / 2;
      from.window = std::clamp<std::size_t>(quick ? from.window + 2 : from.window - 1, 2, max_peer_window);
    }
  }
  end_want(id, peer);
  transfer_ ? transfer_->add({id, message, data}) : request_.on_block({id, message, data});
  return true;
}

void fetch_session::end_want(const cid& id, const peer_id& sender) {
  const auto entry = wants_.extract(id);
  if (!entry)
    return;
  const auto& wanted = entry.mapped();
  if (wanted.assigned)
    --sources_[*wanted.assigned].outstanding;
  else
    std::erase(unassigned_, id);
  for (std::size_t i = 0; i < sources_.size(); ++i)
    if (wanted.asked[i])
      sources_[i].cancels.push_back(id);
  end_search(id, sender);
}

void fetch_session::add_wants(const std::vector<cid>& ids) {
  for (const auto& id : ids)
    if (wants_.emplace(id, want{id, std::nullopt, loop_.now()}).second)
      unassigned_.push_back(id);
  advance();
}

void fetch_session::remove_want(const cid& id) {
  end_want(id, {});
  advance();
}

bool fetch_session::is_sink_behind() const {
  return transfer_ ? transfer_->has_backlog() : request_.is_sink_behind && request_.is_sink_behind();
}

void fetch_session::note_dial_failure(const error& reason) {
  dial_failure_ = reason;
  if (done_ && request_.on_dial_failure)
    request_.on_dial_failure(reason);
}

fetch_session::peer_set fetch_session::candidates(const want& wanted) const {
  peer_set all, trusted;
  for (std::size_t i = 0; i < sources_.size(); ++i) {
    all[i] = sources_[i].state == link_state::up && !wanted.lacking[i];
    trusted[i] = all[i] && !sources_[i].suspect;
  }
  for (const auto& preferred : {trusted & wanted.having, all & wanted.having, trusted})
    if (preferred.any())
      return preferred;
  return all;
}

void fetch_session::assign_wants() {
  auto room = [this, limit = client_.wants_per_fetch()](const source& peer) {
    return peer.state == link_state::up ? remaining(std::min(peer.window, limit), peer.outstanding) : 0;
  };
  std::vector<std::vector<bitswap_wire::want>> batches(sources_.size());
  std::vector<cid> skipped;
  while (!unassigned_.empty() && std::ranges::any_of(sources_, [&](const auto& peer) { return room(peer) > 0; })) {
    auto id = std::move(unassigned_.front());
    unassigned_.pop_front();
    auto& wanted = wants_.at(id);
    auto allowed = candidates(wanted);
    for (std::size_t i = 0, best = 0; i < sources_.size(); ++i) {
      if (allowed[i] && room(sources_[i]) > best) {
        best = room(sources_[i]);
        wanted.assigned = i;
      }
    }
    if (!wanted.assigned) {
      skipped.push_back(std::move(id));
      continue;
    }
    ++sources_[*wanted.assigned].outstanding;
    wanted.asked.set(*wanted.assigned);
    wanted.since = loop_.now();
    priority_ = priority_ > 1 ? priority_ - 1 : INT32_MAX; // peers answer in the order of the requests
    batches[*wanted.assigned].push_back({std::move(id), priority_, false, false, true});
  }
  for (; !skipped.empty(); skipped.pop_back())
    unassigned_.push_front(std::move(skipped.back()));
  for (std::size_t i = 0; i < batches.size(); ++i)
    if (!batches[i].empty())
      client_.send(sources_[i].info.id, std::move(batches[i]));
}

void fetch_session::send_cancels() {
  for (auto& peer : sources_)
    if (!peer.cancels.empty())
      client_.cancel(peer.info.id, std::exchange(peer.cancels, {}));
}

void fetch_session::advance() {
  if (!done_ || is_stopping_)
    return;
  assign_wants();
  if (!unassigned_.empty())
    search_if_stuck(wants_.at(unassigned_.front()));
  find_more_peers();
  send_cancels();
  if (transfer_)
    transfer_->advance();
}

void fetch_session::on_tick() {
  auto self = shared_from_this();
  auto now = loop_.now();
  const auto& limits = request_.limits;
  if (transfer_ && !transfer_->is_busy() && !wants_.empty() && now - last_progress_ >= limits.progress_timeout) {
    std::string message = "No peer sent this block in time.";
    if (dial_failure_ && std::ranges::none_of(sources_, [](const auto& peer) { return peer.state == link_state::up; }))
      message += " " + dial_failure_->message;
    return stop(fail(errc::timeout, message, (unassigned_.empty() ? wants_.begin()->first : unassigned_.front()).text(),
                     std::to_string(limits.progress_timeout.count()) + " ms"));
  }
  for (auto& [id, wanted] : wants_) {
    bool overdue = now - wanted.since >= limits.want_timeout;
    if (wanted.assigned && overdue && !is_sink_behind()) { // otherwise answers may be waiting unread
      auto& peer = sources_[*wanted.assigned];
      peer.suspect = true;
      peer.window = std::max<std::size_t>(peer.window / 2, 2);
      wanted.lacking.set(*wanted.assigned);
      wanted.having.reset(*wanted.assigned);
      if (const auto* running = search_for(id)) // Sources that ignored the search would cost a timeout each.
        for (std::size_t i = 0; i < sources_.size(); ++i)
          if (running->unanswered.contains(sources_[i].info.id))
            wanted.lacking.set(i);
      unassign(wanted);
    }
    search_if_stuck(wanted);
    if (!wanted.assigned && candidates(wanted).none() && now - wanted.since >= limits.want_timeout)
      wanted.lacking.reset(); // a peer may have the block by now
  }
  for (auto& running : searches_) {
    if (running.is_wide && running.rounds == 1 && now - running.since >= search_delay())
      std::ranges::set_intersection(running.unanswered, client_.connected_,
                                    std::inserter(client_.silent_, client_.silent_.end()));
    if (now >= running.repeat_at)
      start_round(running);
  }
  for (std::size_t i = 0; i < sources_.size(); ++i)
    if (sources_[i].state == link_state::down && now - sources_[i].down_since >= limits.want_timeout)
      dial(i);
  advance();
}

void fetch_session::stop(const error& reason) {
  is_stopping_ = true;
  transfer_ ? transfer_->stop(reason) : finish(reason);
}

void fetch_session::finish(const result<fetch_progress>& outcome) {
  if (!done_)
    return;
  auto self = shared_from_this();
  ticker_.stop();
  client_.sessions_.erase(id_);
  client_.sessions_with_sources_ -= sources_.empty() ? 0 : 1;
  for (const auto& [id, wanted] : std::exchange(wants_, {}))
    for (std::size_t i = 0; i < sources_.size(); ++i)
      if (wanted.asked[i])
        sources_[i].cancels.push_back(id);
  send_cancels();
  while (!searches_.empty())
    end_search(cid{searches_.back().id}, {});
  loop_.wake([done = std::exchange(done_, nullptr), outcome] { done(outcome); });
}

} // namespace weir::libp2p
