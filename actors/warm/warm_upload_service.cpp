// The service that takes a warm copy from `intended` to `proposed`. An item is a data set.
#include "actors/deals/records/deal_records.hpp"
#include "actors/deals/records/needs.hpp"
#include "actors/pieces/files/plain_packs.hpp"
#include "actors/pieces/files/shelf.hpp"
#include "actors/warm/warm_service_base.hpp"
#include "messages/support/log.hpp"
#include "storage/ethereum/warm_permissions.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

/// From the first permission until the copy is given up. It can still reach the chain later.
constexpr epoch_delta landing_limit = 2 * one_hour;
/// A permission that has not reached the chain is sent again after this long.
constexpr epoch_delta resend_after = 30;
constexpr unsigned min_tries = 3;
constexpr retry_policy upload_retries{.first = std::chrono::milliseconds{500}, .max = std::chrono::seconds{60}};

class warm_upload_service : public service_base {
public:
  warm_upload_service(service_handles handles, std::shared_ptr<piece_shelf> shelf, deal_policy policy)
      : service_base{{.events = {event_kind::deal_intended, event_kind::deal_published, event_kind::deal_reverted,
                                 event_kind::deal_failed, event_kind::payments_resumed},
                      .parallel = 4,
                      .retries = upload_retries},
                     std::move(handles)},
        shelf_{std::move(shelf)}, policy_{std::move(policy)} {}

private:
  struct progress {
    epoch sent_at = no_epoch;
    unsigned failures = 0; ///< in a row
    unix_ms failing_since{};
  };
  /// The copies of a set that are not on chain yet, the oldest first.
  using waiting_copies = std::map<std::pair<unix_ms, deal_uuid>, progress>;

  struct attempt {
    deal copy;
    set_record set;
    std::string url;
    std::uint64_t data_set = 0; ///< 0 creates the set
  };

  status start(const records::reader& state) override {
    return state.each<deal>([this](const stored<deal>& d) { note(d.value); });
  }

  void note(const deal& d) {
    if (!d.is_warm())
      return;
    if (d.state <= deal_state::proposed)
      waiting_[d.warm.set].try_emplace({d.created, d.uuid});
    else if (d.state == deal_state::published)
      created_.insert(d.warm.set);
    if (waiting_.contains(d.warm.set))
      mark_at(d.warm.set, epoch{0});
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::payments_resumed) {
      for (const auto& [set, copies] : waiting_)
        mark(set);
    } else if (const auto d = newest()->get<deal>(deal_uuid{e.subject})) {
      note(d->value);
    }
  }

  /// One pass sends at most one piece, so that the sets take turns.
  task<nothing> reconcile(const std::string& key) override {
    if (is_paused() || !waiting_.contains(key))
      co_return nothing{};
    WEIR_CO_TRY(const auto next, next_copy(key));
    if (!next)
      co_return nothing{};
    auto& state = waiting_.at(key).at({next->created, next->uuid});
    WEIR_AWAIT_CHECK(deliver(*next, &state));
    mark(key);
    co_return nothing{};
  }

  result<std::optional<deal>> next_copy(const std::string& key) {
    auto& copies = waiting_.at(key);
    const auto state = newest();
    for (auto at = copies.begin(); at != copies.end();) {
      WEIR_TRY(const auto found, state->find<deal>(at->first.second));
      if (!found || found->value.state > deal_state::proposed) {
        at = copies.erase(at);
        continue;
      }
      auto& sent_at = (at++)->second.sent_at;
      if (found->value.state == deal_state::intended)
        return std::optional{found->value};
      if (sent_at == no_epoch)
        sent_at = current_epoch();
      if (current_epoch() - sent_at >= resend_after)
        return std::optional{found->value};
      mark_at(key, sent_at + resend_after);
      WEIR_TRY(const auto set, state->get<set_record>(key));
      if (set.value.data_set == 0 && !created_.contains(key)) // this copy creates the set, and the others wait for it
        return std::optional<deal>{};
    }
    if (copies.empty())
      waiting_.erase(key);
    return std::optional<deal>{};
  }

  task<nothing> deliver(deal copy, progress* state) {
    attempt a{copy, {}, {}, 0};
    WEIR_CO_TRY(const auto set, newest()->get<set_record>(copy.warm.set));
    WEIR_CO_TRY(const auto to, newest()->get<provider>(copy.provider));
    WEIR_CO_TRY(const auto payer, eth_address::from_filecoin(copy.client));
    WEIR_CO_TRY(const auto nonce, parse_word(copy.warm.nonce));
    WEIR_CO_TRY(const auto set_id, parse_word(copy.warm.set));
    a.set = set.value;
    a.url = to.value.service_url;
    WEIR_AWAIT(const auto use, call(get_nonce_use{payer, nonce}));
    if (use.set != 0) {
      WEIR_AWAIT_CHECK(accept(copy, state));
      co_return nothing{};
    }
    WEIR_CO_TRY(const auto obstacle, obstacle_to(a, *state));
    if (obstacle.any()) {
      WEIR_AWAIT_CHECK(give_up(copy, deal_state::failed, obstacle));
      co_return nothing{};
    }
    a.data_set = a.set.data_set;
    if (a.data_set == 0) { // an id that is not final will do: the permission names the set by the client's id
      WEIR_AWAIT(const auto creation, call(get_nonce_use{payer, set_id}));
      a.data_set = creation.set;
    }
    WEIR_AWAIT(const auto permission, permit(a));
    WEIR_AWAIT_RESULT(const auto sent, upload_and_submit(a, permission));
    WEIR_AWAIT_CHECK(conclude(copy, state, sent));
    co_return nothing{};
  }

  bool has_failed_for_long(progress& state) const {
    if (state.failures++ == 0)
      state.failing_since = now();
    return state.failures >= min_tries
           && std::chrono::milliseconds{now().value - state.failing_since.value} >= policy_.patience;
  }

  /// A reason to cancel the copy, for which its provider is not blamed.
  result<problem> obstacle_to(const attempt& a, progress& state) const {
    const auto records = newest();
    if (!a.set.is_open())
      return problem{errc::cancelled, "Its data set has ended."};
    WEIR_TRY(const auto p, records->get<piece>(a.copy.piece));
    WEIR_TRY(const bool wanted, is_wanted(*records, a.copy, policy_, current_epoch()));
    if (a.copy.state == deal_state::intended ? !wanted : p.value.state == weir::piece_state::retired)
      return problem{errc::cancelled, "The copy is no longer needed."};
    if (shelf_->has_whole(p.value))
      return problem{};
    if (has_failed_for_long(state))
      return problem{errc::cancelled, "The piece is not on this node, so it was not uploaded."};
    return fail(errc::overloaded, "The piece is not on this node yet.", a.copy.piece.text());
  }

  task<bytes> permit(attempt a) const {
    WEIR_AWAIT(const auto at, call(get_contracts{}));
    WEIR_AWAIT(const auto key, key_of(a.copy.client));
    WEIR_CO_TRY(const auto nonce, parse_word(a.copy.warm.nonce));
    WEIR_CO_TRY(const auto set_id, parse_word(a.set.id));
    const std::vector<cid> pieces(1, a.copy.warm.piece);
    if (a.data_set != 0)
      co_return ethereum::permit_addition(*key, at, set_id, nonce, pieces);
    WEIR_CO_TRY(const auto payee, eth_address::from_filecoin(a.set.payee));
    WEIR_CO_TRY(const auto account, newest()->get<account_record>(account_record::key));
    co_return ethereum::permit_creation_and_addition(*key, at, set_id, payee, set_metadata(a.set, account.value), nonce,
                                                     pieces);
  }

  static metadata set_metadata(const set_record& set, const account_record& account) {
    metadata entries{{source_key, source_value}, {node_key, account.tag}};
    if (set.indexed)
      entries.push_back({indexing_key, ""});
    return entries;
  }

  result<upload_piece> upload_of(const attempt& a) const {
    WEIR_TRY(const auto p, newest()->get<piece>(a.copy.piece));
    upload_piece request{a.url, a.copy.warm.piece, shelf_->path_of(a.copy.piece).string()};
    if (!p.value.encrypted)
      return request;
    const auto check = [stopping = env().stopping] {
      return stopping->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
    };
    WEIR_TRY(request.generate, open_outer_car(std::exchange(request.path, {}), p.value, piece_keys_of(env()), check));
    return request;
  }

  task<nothing> upload_and_submit(attempt a, bytes permission) const {
    WEIR_AWAIT(const auto claim, run_blocking(pool_lane::file, [shelf = shelf_, id = a.copy.piece] {
                 return result<std::shared_ptr<const void>>{shelf->claim(id)};
               }));
    WEIR_CO_TRY(const auto upload, upload_of(a));
    WEIR_AWAIT_RESULT(const auto uploaded, call(upload));
    if (!uploaded) {
      if (uploaded.error().code == errc::deal_rejected || uploaded.error().code == errc::corrupt)
        shelf_->note_good(a.copy.piece, std::nullopt); // the file is verified before it is used again
      co_return uploaded.error();
    }
    crash_point("warm.uploaded");
    WEIR_AWAIT_CHECK(await_parking(a));
    const auto build = [this, &a](const records::reader& state) { return note_attempt(state, a.copy.uuid); };
    WEIR_AWAIT_CHECK(commit(build));
    crash_point("warm.permitted");
    const add_pieces addition{a.url, a.data_set, std::vector<cid>(1, a.copy.warm.piece), std::move(permission)};
    WEIR_AWAIT_CHECK(call(addition));
    crash_point("warm.submitted");
    co_return nothing{};
  }

  /// The provider moves an upload into its storage, and has no way to announce that it has finished.
  task<nothing> await_parking(attempt a) const {
    const auto began = now();
    for (retry_schedule waits{upload_retries};;) {
      WEIR_AWAIT(const bool is_parked, call(find_piece{a.url, a.copy.warm.piece}));
      if (is_parked)
        co_return nothing{};
      if (std::chrono::milliseconds{now().value - began.value} >= policy_.patience)
        co_return fail(errc::timeout, "The provider has not finished storing the upload.");
      WEIR_AWAIT_CHECK(delay(waits.next().value_or(upload_retries.max)));
    }
  }

  /// From this commit on the permission may be with the provider.
  result<transaction_builder> note_attempt(const records::reader& state, const deal_uuid& id) const {
    transaction_builder t;
    WEIR_TRY(const auto before, state.get<deal>(id));
    if (before.value.state > deal_state::proposed)
      return fail(errc::cancelled, "The copy has reached the chain or has ended.");
    auto after = before.value;
    if (after.attempts++ == 0)
      after.start = current_epoch() + landing_limit;
    t.update(before, after);
    return t;
  }

  task<nothing> accept(const deal& copy, progress* state) const {
    *state = {current_epoch()};
    return commit([this, id = copy.uuid](const records::reader& newest) {
      return accept_deal(newest, id, {}, {current_epoch(), now()});
    });
  }

  task<nothing> give_up(const deal& copy, deal_state how, const problem& why) const {
    return commit([this, id = copy.uuid, how, why](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto present, state.get<deal>(id));
      if (present.value.state > deal_state::proposed)
        return transaction_builder{};
      return end_deal(state, id, how, why, policy_, {current_epoch(), now()});
    });
  }

  task<nothing> conclude(const deal& copy, progress* state, const result<nothing>& sent) const {
    if (sent || copy.state == deal_state::proposed) // a repetition is refused while the first is under way
      return accept(copy, state);
    const auto& why = sent.error();
    if (why.code == errc::cancelled || why.code == errc::shutting_down)
      return why;
    const bool is_set_gone = why.code == errc::precondition; // repeating that gets this IP address blocked
    if (!has_failed_for_long(*state) && !is_set_gone)
      return why;
    const bool is_local = why.code == errc::io || why.code == errc::corrupt || why.code == errc::disk_full;
    const auto account = newest()->get<account_record>(account_record::key);
    const bool is_in_debt = account && account->value.is_in_debt(current_epoch());
    return give_up(copy, why.code == errc::deal_rejected ? deal_state::rejected : deal_state::failed,
                   {is_local || is_in_debt ? errc::cancelled : why.code, why.message});
  }

  std::shared_ptr<piece_shelf> shelf_;
  deal_policy policy_;
  std::map<std::string, waiting_copies> waiting_; ///< by set
  std::set<std::string> created_;                 ///< sets with a copy on chain, whose id may not be final yet
};

} // namespace

std::shared_ptr<service> make_upload_service(service_handles handles, std::shared_ptr<piece_shelf> shelf,
                                             deal_policy policy) {
  return std::make_shared<warm_upload_service>(std::move(handles), std::move(shelf), std::move(policy));
}

} // namespace weir::warm
