#include "actors/filecoin/warm/piece_transfers.hpp"

#include "actors/filecoin/warm/local_piece.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/support/uplink.hpp"
#include "messages/support/log.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir::warm {

namespace {

/// A busy Curio takes ten pieces from one payer, and answers further pulls with a pause of all requests.
constexpr std::size_t max_pulls_per_set = 8;
/// One runs, and the next is in the queue so that the link has no gap.
constexpr std::size_t max_uploads_per_set = 2;
/// The first request can get the stored result of a pull from before a restart, so one source gets two tries.
constexpr std::size_t min_pull_tries = 2, max_pull_tries = 4;
/// So many pulls of a copy do not count as tries, because the node was away for too long to add the piece.
constexpr unsigned max_interrupted_pulls = 8;
/// In multiples of the timeout, which is ten minutes. Curio ends a pull by itself after 40 minutes.
constexpr int started_pull_timeouts = 4, pull_pause_timeouts = 6;
/// An upload that is not stored after this much of the chain's time has been deleted, whatever the node's clock says.
constexpr epoch_delta max_storing_epochs = epochs_per_day;
constexpr retry_policy pull_polls{.first = std::chrono::milliseconds{50}, .max = std::chrono::seconds{15}};
constexpr retry_policy transfer_retries{.first = std::chrono::milliseconds{500}, .max = std::chrono::seconds{60}};

unix_ms time_after(unix_ms time, std::chrono::milliseconds wait) {
  return unix_ms{time.value + wait.count()};
}

} // namespace

bool is_repair(const deal& copy, std::span<const deal> of_piece) {
  const auto was_final = [&copy](const moment& m) {
    return m.state == static_cast<std::uint8_t>(deal_state::activated) && m.at <= copy.created_at;
  };
  return std::ranges::any_of(
      of_piece, [&](const deal& d) { return !grade(d).is_kept() && std::ranges::any_of(d.life, was_final); });
}

const std::shared_ptr<piece_transfers::transfer>& piece_transfers::shared_state_of(const deal& copy) {
  auto& state = transfers_[copy.uuid];
  if (!state)
    state = std::make_shared<transfer>();
  return state;
}

bool piece_transfers::may_pull(const address& provider) const {
  const auto paused = no_pulls_until_.find(provider);
  return paused == no_pulls_until_.end() || paused->second <= owner_.now();
}

std::chrono::milliseconds piece_transfers::time_since(unix_ms time) const {
  return std::chrono::milliseconds{owner_.now().value - time.value};
}

// A copy waits only for a transfer that is running or queued, and that has its own timeout. So two sets cannot block
// each other.
result<transfer_step> piece_transfers::next_step(const deal& copy) {
  using enum transfer_step::kind;
  const auto& state = of(copy);
  if (state.delivered_at != no_epoch)
    return transfer_step{none};
  if (state.is_pulling || state.is_uploading)
    return transfer_step{wait};
  if (state.failure.code != errc::none)
    return transfer_step{report};
  const auto newest = owner_.newest();
  WEIR_TRY(auto others, deals_of_piece(*newest, copy.piece));
  std::erase_if(others, [&](const deal& d) { return d.uuid == copy.uuid; });
  transfer_rank rank{.is_upkeep = is_repair(copy, others)};
  const bool is_pull_planned = has_final_pull_source(others);
  std::erase_if(others, [&](const deal& d) { return d.warm.piece != copy.warm.piece; });
  auto sources = pull_sources(others);
  transfer* running_upload = nullptr;
  for (const auto& other : others) {
    const auto found = transfers_.find(other.uuid);
    if (other.state != deal_state::intended || found == transfers_.end())
      continue;
    if (found->second->delivered_at != no_epoch)
      sources.push_back(other);
    else if (found->second->is_uploading && !failing_providers_.contains(other.provider))
      running_upload = found->second.get();
  }
  rank.copies = static_cast<std::uint32_t>(sources.size()) + (running_upload != nullptr ? 1 : 0);
  if (may_pull(copy.provider) && state.failed_pulls < std::clamp(sources.size(), min_pull_tries, max_pull_tries)) {
    if (!sources.empty())
      return transfer_step{pulling_sets_.count(copy.warm.set) < max_pulls_per_set ? pull : wait,
                           sources[state.failed_pulls % sources.size()]};
    if (running_upload != nullptr) {
      running_upload->waiting_sets.insert(copy.warm.set);
      return transfer_step{wait};
    }
  }
  WEIR_TRY(const auto p, newest->get<piece>(copy.piece));
  if (!p.value.local && is_pull_planned)
    return transfer_step{restore};
  rank.built_at = p.value.created_at.value;
  return transfer_step{uploading_sets_.count(copy.warm.set) < max_uploads_per_set ? upload : wait, {}, rank};
}

bool piece_transfers::goes_first(const transfer_rank& a, const transfer_rank& b) const {
  return goes_before(a, b, !shelf_->ledger().disk().recent_wait().empty());
}

status piece_transfers::mark_sets_of(const cid& piece) {
  WEIR_TRY(const auto deals, deals_of_piece(*owner_.newest(), piece));
  for (const auto& d : deals)
    if (d.is_warm() && d.state <= deal_state::proposed)
      owner_.mark(d.warm.set);
  return {};
}

task<bool> piece_transfers::was_link_down(address silent, unix_ms since) const {
  if (was_offline_since(owner_.env().world, since))
    co_return true;
  constexpr std::size_t max_pings = 3;
  std::vector<task<nothing>> pings;
  for (const bool was_reachable : {true, false}) // the outage may have had all of them recorded as unreachable
    WEIR_CO_CHECK(owner_.newest()->each<provider>([&](const stored<provider>& p) {
      if (p.value.is_warm() && p.value.reachable == was_reachable && p.value.id != silent && pings.size() < max_pings)
        pings.push_back(ask_warm(owner_.self(), chain_, ping{p.value.service_url}));
    }));
  for (auto& each : pings) {
    WEIR_AWAIT_RESULT(const auto answer, std::move(each));
    if (answer || (answer.error().code != errc::unreachable && answer.error().code != errc::timeout))
      co_return false;
  }
  co_return !pings.empty();
}

// ---- uploads

bool piece_transfers::needs_smaller_piece(const deal& copy) {
  if (copy.attempts != 0 || !is_too_large_to_upload(copy.warm.size, owner_.env().link->rate()))
    return false;
  const auto step = next_step(copy);
  return step && step->what == transfer_step::kind::upload && step->rank.copies == 0
         && too_large_.emplace(copy.piece, copy.provider).second;
}

void piece_transfers::start_upload(std::string url, const deal& copy, const transfer_rank& rank) {
  owner_.run_detached(copy.warm.set, run_upload(std::move(url), copy, rank));
}

task<nothing> piece_transfers::run_upload(std::string url, deal copy, transfer_rank rank) {
  const auto state = shared_state_of(copy);
  state->is_uploading = true;
  const auto slot = uploading_sets_.insert(copy.warm.set);
  if (state->failed_uploads != 0) { // the pass that starts an upload succeeds, so the service does not back off
    WEIR_AWAIT_RESULT(std::ignore, owner_.delay(transfer_retries.delay_after(state->failed_uploads)));
  }
  const auto sent = std::make_shared<std::atomic<std::uint64_t>>(0);
  const request_upload request{
      copy.uuid, copy.piece, {transfer_kind::upload, copy.warm.size, 1, rank, max_upload_time}, sent};
  WEIR_AWAIT_RESULT(const auto turn, owner_.ask(request));
  const auto began_at = owner_.current_epoch();
  // The provider has no part in an error of the queue.
  WEIR_AWAIT_RESULT(const auto uploaded,
                    turn ? send_file(url, copy, sent) : task<nothing>{fail(errc::cancelled, turn.error().message)});
  owner_.env().directory->notify(end_transfer{copy.uuid.value, uploaded.ok(), sent->load()});
  state->is_uploading = false;
  state->failed_uploads = uploaded ? 0 : state->failed_uploads + 1;
  uploading_sets_.erase(slot);
  if (uploaded) {
    crash_point("warm.uploaded");
    failing_providers_.erase(copy.provider);
    state->delivered_at = began_at;
    state->delivery_time = owner_.now();
    state->was_pulled = false;
  } else {
    failing_providers_.insert(copy.provider);
    state->failure = uploaded.error();
  }
  for (const auto& set : std::exchange(state->waiting_sets, {}))
    owner_.mark(set);
  owner_.mark(copy.warm.set);
  co_return nothing{};
}

/// A provider that has the piece takes no bytes, so this needs no turn.
task<bool> piece_transfers::renew_upload(std::string url, deal copy) {
  const auto began_at = owner_.current_epoch();
  WEIR_AWAIT(const bool is_parked, ask_warm(owner_.self(), chain_, find_piece{url, copy.warm.piece}));
  if (is_parked) {
    WEIR_AWAIT_CHECK(send_file(url, copy, std::make_shared<std::atomic<std::uint64_t>>(0)));
    of(copy).delivered_at = began_at;
  }
  const auto delivered = of(copy).delivery_time;
  const bool may_be_storing = time_since(delivered) < timeout_ && !was_offline_since(owner_.env().world, delivered)
                              && began_at - of(copy).delivered_at < max_storing_epochs;
  co_return is_parked || may_be_storing;
}

task<nothing> piece_transfers::send_file(std::string url, deal copy, byte_count sent) {
  WEIR_AWAIT(const auto claim, owner_.run_blocking(pool_lane::file, [shelf = shelf_, id = copy.piece] {
    return result<std::shared_ptr<const void>>{shelf->claim(id)};
  }));
  WEIR_CO_TRY(const auto p, owner_.newest()->get<piece>(copy.piece));
  WEIR_CO_TRY(auto request, make_upload_request(owner_.env(), *shelf_, p.value, copy, url));
  request.pace = [sent, link = owner_.env().link](std::size_t size) {
    *sent += size;
    return link->limiter().take(size);
  };
  WEIR_AWAIT_RESULT(const auto uploaded, ask_warm(owner_.self(), chain_, request));
  if (!uploaded && (uploaded.error().code == errc::deal_rejected || is_damage(uploaded.error()))) {
    WEIR_AWAIT_CHECK(verify_file(copy, p.value));
  }
  co_return uploaded;
}

/// Tells local damage from a provider's fault. The deal maker has a doubtful file examined before it plans again.
task<nothing> piece_transfers::verify_file(deal copy, piece p) {
  auto read = [d = owner_.env(), shelf = shelf_, p] { return is_file_intact(d, *shelf, p); };
  WEIR_AWAIT_RESULT(const auto intact, owner_.run_blocking(pool_lane::transfer, std::move(read)));
  of(copy).has_damaged_file = intact && !*intact;
  if (!intact.value_or(false))
    shelf_->note_good(p.cid, std::nullopt);
  if (of(copy).has_damaged_file)
    co_return fail(errc::corrupt, "The local piece file is damaged, so it was not uploaded.", p.cid.text());
  co_return nothing{};
}

void piece_transfers::request_file(const deal& copy) {
  of(copy).awaits_file_until = time_after(owner_.now(), pull_pause_timeouts * timeout_);
  owner_.env().directory->notify(restore_for_upload{copy.piece});
}

bool piece_transfers::awaits_file(const deal& copy) {
  auto& state = of(copy);
  if (state.awaits_file_until.value == 0)
    return false;
  const auto p = owner_.newest()->get<piece>(copy.piece);
  const bool is_offloaded = p && !p->value.local && p->value.state != weir::piece_state::retired;
  if (is_offloaded && owner_.now() < state.awaits_file_until) {
    owner_.mark_at(copy.warm.set, state.awaits_file_until);
    return true;
  }
  state.awaits_file_until = {};
  if (is_offloaded)
    state.failed_pulls = 0;
  return false;
}

// ---- pulls

status piece_transfers::start_pull(const deal& copy, const deal& source, add_pieces addition) {
  WEIR_TRY(const auto holder, owner_.newest()->get<provider>(source.provider));
  const auto& source_url = holder.value.service_url;
  pull_job job{copy,
               shared_state_of(copy),
               {addition.url, addition.set, copy.warm.piece, source_url, std::move(addition.permission)},
               source.state == deal_state::intended ? source_url : "",
               source.state == deal_state::intended ? of(source).delivered_at : no_epoch};
  // Curio answers a permission that it has seen with the result of that pull, whatever the source. The contracts
  // ignore a word after the end, which makes it a new pull.
  if (job.state->pulls++ != 0) {
    std::array<std::uint8_t, 32> salt{};
    owner_.env().world.random(salt);
    job.request.permission.insert(job.request.permission.end(), salt.begin(), salt.end());
  }
  owner_.run_detached(copy.warm.set, run_pull(std::move(job)));
  return {};
}

task<bool> piece_transfers::find_lost_pulls(std::string url, std::vector<deal> copies) {
  bool has_lost = false;
  for (const auto& copy : copies) {
    if (!of(copy).was_pulled)
      continue;
    WEIR_AWAIT(const bool is_parked, ask_warm(owner_.self(), chain_, find_piece{url, copy.warm.piece}));
    if (is_parked)
      continue;
    of(copy).delivered_at = no_epoch;
    count_failed_pull(of(copy));
    has_lost = true;
  }
  co_return has_lost;
}

/// A provider deletes a pulled piece after two hours, so a night without the link must not lead to an upload.
void piece_transfers::count_failed_pull(transfer& state) const {
  const bool was_away = owner_.current_epoch() - state.pull_began_at >= one_hour
                        || was_offline_since(owner_.env().world, state.pull_time);
  ++(was_away && state.interrupted_pulls < max_interrupted_pulls ? state.interrupted_pulls : state.failed_pulls);
}

task<nothing> piece_transfers::run_pull(pull_job job) {
  auto& state = *job.state;
  state.is_pulling = true;
  state.pull_began_at = owner_.current_epoch();
  state.pull_time = owner_.now();
  const auto slot = pulling_sets_.insert(job.copy.warm.set);
  WEIR_AWAIT_RESULT(const auto pulled, await_pull(&job));
  if (!pulled) {
    WEIR_AWAIT_RESULT(std::ignore, owner_.delay(transfer_retries.delay_after(state.pulls)));
    state.failure = pulled.error();
  } else if (*pulled) {
    crash_point("warm.pulled");
    state.delivered_at = owner_.current_epoch();
    state.delivery_time = owner_.now();
    state.was_pulled = true;
  } else {
    count_failed_pull(state);
  }
  state.is_pulling = false;
  pulling_sets_.erase(slot);
  owner_.mark(job.copy.warm.set);
  co_return nothing{};
}

/// Curio does not retry a source that answers 404, as one does until it has stored its upload. An upload that has
/// waited for finality or funds may be deleted by now, so the wait counts from its delivery.
task<bool> piece_transfers::await_source(const pull_job* job) {
  const auto began = owner_.now();
  const find_piece request{job->unconfirmed_source, job->request.piece};
  for (retry_schedule waits{pull_polls}; !request.url.empty();) {
    WEIR_AWAIT_RESULT(const auto is_stored, ask_warm(owner_.self(), chain_, request));
    if (!is_stored || *is_stored || time_since(began) >= timeout_
        || owner_.current_epoch() - job->source_delivered_at >= max_storing_epochs)
      co_return is_stored.value_or(false);
    WEIR_AWAIT_CHECK(owner_.delay(waits.next().value_or(pull_polls.max)));
  }
  co_return true;
}

/// Returns false if the pull failed. Curio does not say why, so that counts against neither provider. An error means
/// that the destination takes nothing at present.
task<bool> piece_transfers::await_pull(const pull_job* job) {
  const auto& request = job->request;
  const auto give_up = [&](const std::string& why, bool for_all_pieces = false) {
    spdlog::info("piece {}: {} has not pulled it from {}: {}", job->copy.piece.text(), request.url, request.source,
                 why);
    if (for_all_pieces)
      no_pulls_until_[job->copy.provider] = time_after(owner_.now(), pull_pause_timeouts * timeout_);
    return false;
  };
  WEIR_AWAIT(const bool has_source, await_source(job));
  if (!has_source)
    co_return give_up("The source does not report the piece as stored.");
  const auto began = owner_.now();
  bool has_started = false;
  for (retry_schedule waits{pull_polls};;) {
    WEIR_AWAIT_RESULT(const auto answer, ask_warm(owner_.self(), chain_, request));
    const auto code = answer ? errc::none : answer.error().code;
    if (code == errc::unsupported || code == errc::deal_rejected)
      co_return give_up(answer.error().message, code == errc::unsupported);
    if (code == errc::precondition || code == errc::shutting_down || code == errc::cancelled)
      co_return answer.error();
    if (!answer && code != errc::not_found && code != errc::overloaded) { // a new set is noticed late
      WEIR_AWAIT_CHECK(ask_warm(owner_.self(), chain_, ping{request.url}));
      co_return give_up(answer.error().message);
    }
    crash_point("warm.pulling");
    const auto progress = answer.value_or(pull_state::pending);
    if (progress == pull_state::failed)
      co_return give_up("It reports a failure.");
    if (progress == pull_state::complete) {
      WEIR_AWAIT(const bool is_stored, ask_warm(owner_.self(), chain_, find_piece{request.url, request.piece}));
      co_return is_stored || give_up("It reports success, but does not have the piece.");
    }
    has_started = has_started || progress == pull_state::running;
    if (time_since(began) >= (has_started ? started_pull_timeouts : 1) * timeout_) // a started one may be the source's
      co_return give_up("The pull has timed out.", !has_started);
    WEIR_AWAIT_CHECK(owner_.delay(waits.next().value_or(pull_polls.max)));
  }
}

} // namespace weir::warm
