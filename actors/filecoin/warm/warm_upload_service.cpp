// The service that takes warm copies from `intended` to `proposed`, in batches. An item is a data set.
#include "actors/filecoin/warm/set_queue.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/warm/addition_records.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/support/uplink.hpp"
#include "storage/ethereum/warm_permissions.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

#include <ranges>

namespace weir::warm {

namespace {

constexpr unsigned min_tries = 3;
constexpr retry_policy upload_retries{.first = std::chrono::milliseconds{500}, .max = std::chrono::seconds{60}};
/// A delivered piece waits this long for the others of its batch. The provider deletes it after two hours.
constexpr std::chrono::milliseconds max_gathering = std::chrono::minutes{30};
/// After an addition to a missing or ended set. Five of those in a minute get this IP address blocked.
constexpr std::chrono::milliseconds pause_after_offence{30'000};
/// A copy waits this much longer for a provider that has sent a Retry-After. Curio's block lasts five minutes.
constexpr std::chrono::minutes retry_after_grace{10};
/// Curio's claim on a piece whose upload has broken off can last this long. It answers 409 meanwhile.
constexpr std::chrono::minutes upload_claim_time{60};
/// The timeout by the chain, which a devnet can move faster than the clock.
constexpr epoch_delta max_failing_epochs = 7 * epochs_per_day;

class warm_upload_service : public service_base {
public:
  warm_upload_service(service_handles handles, std::shared_ptr<piece_shelf> shelf, deal_policy policy)
      : service_base{{.events = {event_kind::deal_intended, event_kind::deal_published, event_kind::deal_reverted,
                                 event_kind::deal_failed, event_kind::payments_resumed, event_kind::piece_restored},
                      .parallel = 4,
                      .retries = upload_retries},
                     std::move(handles)},
        policy_{std::move(policy)}, transfers_{*this, this->handles().chain, std::move(shelf), policy_.patience} {}

private:
  struct batch {
    set_record set;
    std::string url, nonce;
    std::uint64_t data_set = 0; ///< 0 creates the set
    std::vector<deal> copies;
    std::set<std::string> under_way; ///< the nonces that were sent a moment ago
    std::vector<deal> ahead{};       ///< the first copies that do not fit into the batch
    bool is_recalled = false;        ///< the chain was not read in this pass
  };

  status start(const records::reader& state) override {
    return state.each<deal>([this](const stored<deal>& d) { note(d.value); });
  }

  void note(const deal& d) {
    if (d.is_warm() && d.state <= deal_state::proposed)
      sets_.try_emplace(d.warm.set, set_queue{{self(), handles().chain}}).first->second.add(*newest(), d);
    if (sets_.contains(d.warm.set))
      mark_at(d.warm.set, epoch{0});
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::payments_resumed) {
      for (const auto& [set, queue] : sets_)
        mark(set);
    } else if (e.kind == event_kind::piece_restored) {
      if (!transfers_.mark_sets_of(cid_of(e.subject)))
        for (const auto& [set, queue] : sets_)
          mark(set);
    } else if (const auto d = newest()->get<deal>(deal_uuid{e.subject})) {
      note(d->value);
      const auto queue = sets_.find(d->value.warm.set);
      if (queue != sets_.end() && d->value.state == deal_state::failed && d->value.problem.code != errc::cancelled)
        for (auto& [key, state] : queue->second.copies)
          state.is_behind_failure = true;
    }
  }

  set_queue::progress& progress_of(const deal& copy) { return sets_.at(copy.warm.set).copies.at(copy.uuid); }
  std::chrono::milliseconds since(unix_ms time) const { return std::chrono::milliseconds{now().value - time.value}; }

  /// Marks the set for the end of its wait, if it has one.
  bool is_backing_off(const std::string& set) {
    const auto& queue = sets_.at(set);
    if (now() >= queue.retry_time || current_epoch() >= queue.retry_epoch)
      return false;
    mark_at(set, queue.retry_time);
    mark_at(set, queue.retry_epoch);
    return true;
  }

  /// Each try of an addition reads the chain, so the waits grow fourfold.
  void back_off(const deal& failed) {
    const retry_policy retries{.first = upload_retries.first, .max = policy_.patience / 2};
    const auto failures = progress_of(failed).failures;
    const auto wait = failures == 0 ? std::chrono::milliseconds{} : retries.delay_after(2 * failures - 1);
    auto& queue = sets_.at(failed.warm.set);
    queue.retry_time = unix_ms{now().value + wait.count()};
    queue.retry_epoch = current_epoch() + 2 + wait / std::chrono::seconds{epoch_seconds};
  }

  task<nothing> reconcile(const std::string& key) override {
    if (is_paused() || !sets_.contains(key) || is_backing_off(key))
      co_return nothing{};
    WEIR_CO_TRY(const auto set, newest()->get<set_record>(key));
    WEIR_CO_TRY(const auto to, newest()->get<provider>(set.value.provider));
    WEIR_CO_TRY(const auto found, sets_.at(key).read_front(*this, transfers_));
    batch next{set.value, to.value.service_url, {}, 0, {}, found.under_way, found.ahead};
    if (sets_.at(key).copies.empty() && !next.set.takes_pieces())
      sets_.erase(key);
    if (found.due.empty())
      co_return nothing{};
    WEIR_AWAIT_CHECK(choose_copies(&next, found.due));
    WEIR_AWAIT_CHECK(advance(next));
    co_return nothing{};
  }

  task<addition_reader::reading> read_standings(batch* next, std::vector<waiting_copy> due) {
    auto& queue = sets_.at(next->set.id);
    const auto recalled = queue.reader.recall(next->set, due);
    next->is_recalled =
        recalled && current_epoch() < queue.recall_until && next->under_way == queue.under_way_at_reading;
    if (next->is_recalled)
      co_return *recalled;
    queue.recall_until = no_epoch;
    WEIR_AWAIT(auto seen, queue.reader.read(next->set, due, env().clock->finalized()));
    if (recalled) // else a permission whose answer was lost may land at any time
      queue.recall_until = current_epoch() + one_hour;
    queue.under_way_at_reading = next->under_way;
    co_return seen;
  }

  /// A batch that was permitted before goes first, and gets no new members: they would have to wait for finality if
  /// the earlier permission won.
  task<nothing> choose_copies(batch* next, std::vector<waiting_copy> due) {
    using enum copy_standing::kind;
    WEIR_AWAIT(const auto seen, read_standings(next, due));
    std::map<std::string, std::vector<deal>> repeated;
    for (std::size_t i = 0; i < due.size(); ++i) {
      const auto& copy = due[i].copy;
      const auto standing = seen.standings[i];
      if (standing.is == landed || standing.is == listed) {
        const auto assign = [&](const records::reader& state) {
          return assign_listed_piece(state, copy.uuid, seen.data_set, standing.piece_id, {current_epoch(), now()});
        };
        auto recorded = standing.is == landed ? accept(copy) : commit(assign);
        WEIR_AWAIT_CHECK(std::move(recorded));
      } else if (standing.is == undecided) {
        progress_of(copy).failures = 0; // the provider could not add it
        mark_at(next->set.id, current_epoch() + 5);
      } else if (standing.is == bound) {
        repeated[due[i].held_nonce].push_back(copy);
      } else {
        next->copies.push_back(copy);
      }
    }
    next->data_set = seen.data_set;
    next->nonce = seen.next_nonce;
    if (!repeated.empty())
      std::tie(next->nonce, next->copies) = *repeated.begin();
    co_return nothing{};
  }

  /// Takes the next step for a piece of the batch, or sends the permission for the pieces that the provider has.
  task<nothing> advance(batch next) {
    using enum transfer_step::kind;
    const bool must_wait = next.data_set == 0 ? !next.under_way.empty() : next.under_way.contains(next.nonce);
    std::vector<deal> delivered, movable;
    std::optional<transfer_rank> best_upload; ///< set if `movable` is an upload
    unix_ms send_by{INT64_MAX};
    bool is_gathering = false, is_failing = false;
    const auto consider = [&](const deal& copy, const transfer_step& step) {
      const bool is_better = best_upload && (step.what != upload || transfers_.goes_first(step.rank, *best_upload));
      if (!movable.empty() && !is_better)
        return;
      movable.assign(1, copy);
      best_upload = step.what == upload ? std::optional{step.rank} : std::nullopt;
    };
    for (const auto& copy : next.copies) {
      WEIR_CO_TRY(const auto step, transfers_.next_step(copy));
      if (step.what == none) {
        delivered.push_back(copy);
        send_by = std::min(send_by, unix_ms{transfers_.of(copy).delivery_time.value + max_gathering.count()});
        continue;
      }
      is_failing = progress_of(copy).failures != 0;
      is_gathering = is_gathering || !is_failing;
      if (step.what != wait && !(step.what == pull && must_wait)) // a pull needs a nonce that is not about to be used
        consider(copy, step);
      if (is_failing) // the later copies would fail in the same way
        break;
    }
    for (auto copy = next.ahead.begin(); copy != next.ahead.end() && !is_failing && movable.empty(); ++copy) {
      WEIR_CO_TRY(const auto step, transfers_.next_step(*copy));
      if (step.what == upload && copy->state == deal_state::intended && copy->attempts == 0)
        consider(*copy, step);
    }
    // A submission takes a while, so the link gets its next uploads first.
    const bool is_submission = !best_upload && !must_wait && !delivered.empty() && (!is_gathering || now() >= send_by);
    if (!delivered.empty() && now() < send_by && is_gathering)
      mark_at(next.set.id, send_by);
    if (!is_submission && movable.empty())
      co_return nothing{};
    next.copies = is_submission ? delivered : movable;
    WEIR_AWAIT(const bool has_cancelled, cancel_obstructed(&next));
    if (has_cancelled)
      co_return nothing{};
    auto work = is_submission ? submit(next) : transfer(&next);
    WEIR_AWAIT_RESULT(const auto done, std::move(work));
    if (done && !is_submission)
      mark(next.set.id);
    if (done)
      co_return nothing{};
    WEIR_AWAIT_RESULT(const auto concluded, conclude_failure(next.copies, done.error()));
    if (!concluded && is_submission)
      back_off(next.copies[0]);
    co_return concluded;
  }

  /// For a batch of one copy. The step is chosen again, because another set may have begun to upload the piece.
  task<nothing> transfer(const batch* next) {
    using enum transfer_step::kind;
    const auto& copy = next->copies[0];
    WEIR_CO_TRY(const auto step, transfers_.next_step(copy));
    if (step.what == report)
      co_return std::exchange(transfers_.of(copy).failure, error{errc::none});
    if (step.what == restore)
      transfers_.request_file(copy);
    if (step.what == upload)
      transfers_.start_upload(next->url, copy, step.rank);
    if (step.what == pull) {
      WEIR_AWAIT(auto addition, permit(next, true));
      WEIR_CO_CHECK(transfers_.start_pull(copy, step.source, std::move(addition)));
    }
    co_return nothing{};
  }

  /// The provider is not blamed for these.
  task<bool> cancel_obstructed(const batch* next) {
    bool has_cancelled = false;
    for (const auto& copy : next->copies) {
      WEIR_CO_TRY(const auto p, newest()->get<piece>(copy.piece));
      WEIR_CO_TRY(const bool wanted, is_wanted(*newest(), copy, policy_, current_epoch()));
      problem why{errc::cancelled, {}};
      if (!next->set.is_open())
        why.message = "Its data set has ended.";
      else if (copy.state == deal_state::intended ? !wanted : p.value.state == weir::piece_state::retired)
        why.message = "The copy is no longer needed.";
      else if (copy.attempts == 0 && progress_of(copy).is_behind_failure)
        why.message = "The provider has failed to add an earlier piece.";
      else if (transfers_.needs_smaller_piece(copy))
        why.message = "The piece is too large to upload in time over the node's link, so it is repacked.";
      else
        continue;
      WEIR_AWAIT_CHECK(give_up(copy, why));
      has_cancelled = true;
    }
    co_return has_cancelled;
  }

  /// Whether the provider knows the set and has stored the uploads. It has no way to announce either.
  task<bool> is_provider_ready(const batch* next) {
    auto& queue = sets_.at(next->set.id);
    if (next->data_set != 0 && queue.known_data_set != next->data_set) {
      WEIR_AWAIT(const bool is_known, call(find_data_set{next->url, next->data_set}));
      if (!is_known)
        co_return false;
      queue.known_data_set = next->data_set;
    }
    WEIR_AWAIT(const bool has_lost_pulls, transfers_.find_lost_pulls(next->url, next->copies));
    if (has_lost_pulls)
      co_return fail(errc::cancelled, "The provider has deleted a pulled piece before it was added.");
    for (const auto& copy : std::views::reverse(next->copies)) { // the newest is the last to be stored
      const auto& state = transfers_.of(copy);
      if (state.was_pulled)
        continue;
      if (current_epoch() - state.delivered_at >= one_hour) {
        WEIR_AWAIT(const bool is_kept, transfers_.renew_upload(next->url, copy));
        if (!is_kept)
          co_return fail(errc::timeout, "The provider has deleted an uploaded piece, or has never stored it.");
      }
      WEIR_AWAIT(const bool is_parked, call(find_piece{next->url, copy.warm.piece}));
      if (!is_parked)
        co_return false;
    }
    co_return true;
  }

  task<nothing> await_provider(const batch* next) {
    const auto began = now();
    for (retry_schedule waits{{.first = std::chrono::milliseconds{100}, .max = std::chrono::seconds{30}}};;) {
      WEIR_AWAIT(const bool is_ready, is_provider_ready(next));
      if (is_ready)
        co_return nothing{};
      if (since(began) >= policy_.patience)
        co_return fail(errc::timeout,
                       "The provider does not know the data set, or has not finished storing an upload.");
      WEIR_AWAIT_CHECK(delay(waits.next().value_or(upload_retries.max)));
    }
  }

  task<add_pieces> permit(const batch* next, bool is_pull) const {
    WEIR_AWAIT_RESULT(auto request, sign_addition(next, is_pull));
    if (!request && request.error().code != errc::insufficient_funds) // not the provider's fault, so only retried
      co_return fail(errc::cancelled, request.error().message);
    co_return request;
  }

  task<add_pieces> sign_addition(const batch* next, bool is_pull) const {
    add_pieces request{next->url, next->data_set, {}, {}};
    const auto was_permitted = [next](const deal& d) { return d.attempts != 0 && d.warm.nonce == next->nonce; };
    check_set_change change{.set = next->set.id,
                            .pieces = next->copies.size(),
                            .permits_nothing_new = is_pull || std::ranges::all_of(next->copies, was_permitted)};
    for (const auto& copy : next->copies) {
      request.pieces.push_back(copy.warm.piece);
      change.size += copy.warm.size;
    }
    WEIR_AWAIT_CHECK(ask(change));
    WEIR_AWAIT(const auto at, contracts_with(contract_parts::none));
    WEIR_AWAIT(const auto key, key_of(next->set.payer));
    WEIR_CO_TRY(const auto nonce, parse_word(next->nonce));
    WEIR_CO_TRY(const auto set_id, parse_word(next->set.id));
    WEIR_CO_TRY(const auto payee, eth_address::from_filecoin(next->set.payee));
    WEIR_CO_TRY(const auto account, newest()->get<account_record>(account_record::key));
    const auto entries = set_metadata(next->set, account.value);
    request.permission = next->data_set != 0 ? ethereum::permit_addition(*key, at, set_id, nonce, request.pieces)
                                             : ethereum::permit_creation_and_addition(*key, at, set_id, payee, entries,
                                                                                      nonce, request.pieces);
    co_return request;
  }

  task<nothing> submit(batch next) {
    auto& queue = sets_.at(next.set.id);
    queue.recall_until = no_epoch;
    if (next.is_recalled) { // an addition is signed only after a new reading
      mark(next.set.id);
      co_return nothing{};
    }
    if (const auto left = -since(queue.quiet_until); left.count() > 0 && left <= pause_after_offence) {
      mark_at(next.set.id, queue.quiet_until);
      co_return nothing{};
    }
    WEIR_AWAIT_CHECK(await_provider(&next));
    WEIR_AWAIT(const auto request, permit(&next, false));
    const auto bind = [&](const records::reader& state) {
      return bind_copies(state, next.copies, next.nonce, current_epoch());
    };
    WEIR_AWAIT_CHECK(commit(bind));
    crash_point("warm.permitted");
    WEIR_AWAIT_RESULT(const auto sent, call(request));
    if (!sent && (sent.error().code == errc::not_found || sent.error().code == errc::precondition)) {
      queue.known_data_set = 0;
      queue.quiet_until = unix_ms{now().value + pause_after_offence.count()};
    }
    WEIR_CO_CHECK(sent);
    crash_point("warm.submitted");
    for (const auto& copy : next.copies) {
      WEIR_AWAIT_CHECK(accept(copy));
    }
    co_return nothing{};
  }

  task<nothing> accept(const deal& copy) {
    progress_of(copy) = {current_epoch()};
    mark(copy.warm.set);
    const auto build = [this, id = copy.uuid](const records::reader& newest) {
      return accept_deal(newest, id, {}, {current_epoch(), now()});
    };
    return commit(build).map([this, id = copy.uuid](nothing) {
      transfers_.forget(id); // only now do the records show it as a source for other copies
      return nothing{};
    });
  }

  task<nothing> give_up(const deal& copy, const problem& why) {
    mark(copy.warm.set);
    return commit([this, id = copy.uuid, why](const records::reader& state) {
      return end_waiting_copy(state, id, why, policy_, {current_epoch(), now()});
    });
  }

  /// The first copy counts the failures of its batch, and the provider is blamed once.
  task<nothing> conclude_failure(std::vector<deal> copies, error why) {
    if (why.code == errc::cancelled || why.code == errc::shutting_down)
      co_return why;
    for (const auto& copy : copies) // the provider may have discarded them
      transfers_.of(copy).delivered_at = no_epoch;
    auto& state = progress_of(copies[0]);
    const bool is_silence = why.code == errc::unreachable || why.code == errc::timeout;
    if (is_silence && state.failures > 0) { // each time, because the link can be back when the last try is judged
      WEIR_AWAIT(const bool is_ours, transfers_.was_link_down(copies[0].provider, state.failing_since));
      state.failures = is_ours ? 0 : state.failures;
    }
    if (state.failures++ == 0) {
      state.failing_since = now();
      state.failing_since_epoch = current_epoch();
    }
    const bool is_pause = why.code == errc::overloaded && !why.limit.empty();
    const bool is_claimed = why.code == errc::overloaded && why.value == "409";
    const auto timeout = policy_.patience
                         + (is_claimed ? upload_claim_time
                            : is_pause ? retry_after_grace
                                       : std::chrono::minutes{});
    const bool is_overdue =
        since(state.failing_since) >= timeout || current_epoch() - state.failing_since_epoch >= max_failing_epochs;
    const bool is_lasting = why.code == errc::precondition || why.code == errc::insufficient_funds
                            || transfers_.of(copies[0]).has_damaged_file || (state.failures >= min_tries && is_overdue);
    const auto account = newest()->get<account_record>(account_record::key);
    const bool is_local = why.code == errc::io || why.code == errc::corrupt || why.code == errc::disk_full
                          || why.code == errc::insufficient_funds
                          || (is_silence && is_too_large_to_upload(copies[0].warm.size, env().link->rate()))
                          || (account && account->value.is_in_debt(current_epoch()));
    if (!is_local)
      why.message = "Provider " + filecoin::to_text(copies[0].provider) + " did not add the piece. " + why.message;
    problem ending{is_local ? errc::cancelled : why.code, why.message};
    for (const auto& copy : copies) {
      const bool was_taken = copy.state == deal_state::proposed; // a repetition is refused while the first is under way
      if (!was_taken && !is_lasting)
        co_return why;
      auto recorded = was_taken ? accept(copy) : give_up(copy, ending);
      WEIR_AWAIT_CHECK(std::move(recorded));
      ending.code = errc::cancelled;
    }
    co_return nothing{};
  }

  deal_policy policy_;
  piece_transfers transfers_;
  std::map<std::string, set_queue> sets_;
};

} // namespace

std::shared_ptr<service> make_upload_service(service_handles handles, std::shared_ptr<piece_shelf> shelf,
                                             deal_policy policy) {
  return std::make_shared<warm_upload_service>(std::move(handles), std::move(shelf), std::move(policy));
}

} // namespace weir::warm
