#include "actors/filecoin/deals/transfers/transfer_queue.hpp"

#include "actors/datasets/replication/queue/piece_stager.hpp"
#include "actors/filecoin/deals/transfers/proposal_sender.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/transfers/link_schedules.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "messages/types/units.hpp"

#include <array>

namespace weir {

namespace transfers {

constexpr const char* link_item = "link";
constexpr const char *rate_table = "link", *rate_key = "rate";
/// The counters of running transfers have no events.
constexpr std::chrono::milliseconds sample_interval{500};
/// A longer time between two passes was a sleep, or a jump of the clock.
constexpr std::chrono::milliseconds max_pass_gap = std::chrono::minutes{1};

error ended_before_upload() {
  return fail(errc::cancelled, "The copy has ended before its upload began.");
}

class transfer_queue final : public service {
public:
  transfer_queue(transfer_queue_parts parts, deal_policy policy)
      : service{{.events = {event_kind::deal_intended, event_kind::deal_proposed, event_kind::deal_rejected,
                            event_kind::deal_published, event_kind::deal_activated, event_kind::deal_active,
                            event_kind::deal_failed}}},
        parts_{std::move(parts)}, sender_{*this, parts_, std::move(policy)} {
    serve(&transfer_queue::on_request_downloads);
    serve(&transfer_queue::on_deliver_deal);
    serve(&transfer_queue::on_request_upload);
    serve(&transfer_queue::on_end_transfer);
  }
  transfer_queue(const transfer_queue&) = delete;
  transfer_queue& operator=(const transfer_queue&) = delete;
  /// A member that stops leading has nothing left to send.
  ~transfer_queue() override {
    if (link_)
      link_->publish(schedule_.own_link().measured_rate(), {});
  }

private:
  struct upload {
    request_upload request;
    task_promise<nothing> turn;
  };

  status start(const records::reader& state) override {
    if (!link_) {
      link_ = env().link;
      const auto text = env().records().local_find(rate_table, rate_key).value_or(std::nullopt);
      saved_rate_ = parse_number(text.value_or("")).value_or(0);
      schedule_ = link_schedules{env().cluster ? env().cluster->self : "", {link_->limiter().limit(), saved_rate_}};
      updated_at_ = now();
    }
    mark(link_item);
    return state.each<deal>([this, &state](const stored<deal>& x) {
      if (x.value.state > deal_state::proposed)
        return;
      x.value.is_warm() ? note_warm_piece(state, x.value.piece) : add_deal(x.value, true);
    });
  }

  void on_event(const event& e) override {
    const auto state = newest();
    const auto x = state->get<deal>(deal_uuid{e.subject});
    if (x && x->value.is_warm())
      note_warm_piece(*state, x->value.piece);
    if (!x || x->value.state > deal_state::proposed)
      remove(e.subject);
    mark(link_item);
  }

  /// Other members of a cluster may serve a download. Only its record shows when that has ended.
  void on_tick(epoch /* now */) override {
    sender_.start_attempts();
    if (env().cluster)
      for (const auto& id : std::set{downloads_})
        if (const auto x = newest()->get<deal>(id); !x || x->value.bytes_served >= x->value.transfer_size())
          remove(id.value);
    if (!downloads_.empty() || !targets_.empty() || !uploads_.empty())
      mark(link_item);
  }

  task<nothing> reconcile(const std::string& /* key */) override {
    update();
    return nothing{};
  }

  task<download_turn> on_request_downloads(const request_context& /* c */, const request_downloads& q) {
    targets_[q.key] = q.piece;
    schedule_.request(q.key, q.demand, q.servers);
    update(q.key);
    return download_turn{std::min(schedule_.granted(q.key), q.demand.count), schedule_.link_of(q.key)};
  }

  task<nothing> on_deliver_deal(const request_context& /* c */, const deliver_deal& q) {
    if (const auto x = newest()->get<deal>(q.uuid); x && x->value.state == deal_state::intended)
      add_deal(x->value, q.may_have_arrived);
    else if (x)
      env().directory->notify(delivery_ended{x->value.piece, x->value.content});
    mark(link_item);
    return nothing{};
  }

  task<nothing> on_request_upload(const request_context& /* c */, const request_upload& q) {
    remove(q.uuid.value);
    if (const auto x = newest()->get<deal>(q.uuid); !q.is_for_vault && (!x || x->value.state > deal_state::proposed))
      return ended_before_upload();
    auto turn = uploads_.try_emplace(q.uuid.value, upload{q, {}}).first->second.turn.get_task();
    schedule_.request(q.uuid.value, q.demand);
    mark(link_item);
    return turn;
  }

  task<nothing> on_end_transfer(const request_context& /* c */, const end_transfer& q) {
    if (const auto ended = uploads_.find(q.key); ended != uploads_.end() && q.is_delivered) {
      unsent_.erase(ended->second.request.piece);
      schedule_.set_progress(q.key, q.sent, true);
    }
    remove(q.key);
    mark(link_item);
    return nothing{};
  }

  /// A deal without a token is offline, or is downloaded from another server.
  void add_deal(const deal& x, bool may_have_arrived) {
    if (!x.transfer_token.empty() && downloads_.insert(x.uuid).second) {
      parts_.meter->open(x);
      const auto chosen = datasets::server_of(*newest(), x);
      report_outcome("reading the server of a deal", to_status(chosen));
      const auto server = chosen && *chosen ? (*chosen)->id : cluster::member_id{};
      if (!server.empty() && server != env().cluster->self)
        served_by_others_[x.uuid] = server;
      const auto served = parts_.meter->progress(x.uuid).value_or(transfer_progress{}).served;
      const auto limit =
          std::min(max_download_time, std::chrono::seconds{(x.start - x.created_at) * epoch_seconds / 2});
      schedule_.add_running(x.uuid.value, {transfer_kind::download, x.transfer_size(), 1, {}, limit}, served, server);
    }
    if (x.state == deal_state::intended)
      sender_.begin(x, may_have_arrived);
  }

  /// A warm piece is uploaded once. Its other providers pull it.
  void note_warm_piece(const records::reader& state, const cid& piece) {
    const auto read = deals_of_piece(state, piece);
    report_outcome("reading the deals of a warm piece", to_status(read));
    if (!read)
      return;
    const auto& deals = *read;
    const auto intent =
        std::ranges::find_if(deals, [](const deal& d) { return d.is_warm() && d.state == deal_state::intended; });
    if (intent != deals.end() && warm::pull_sources(deals).empty())
      unsent_[piece] = intent->warm.size;
    else
      unsent_.erase(piece);
  }

  void remove(const std::string& key) {
    schedule_.remove(key);
    targets_.erase(key);
    downloads_.erase(deal_uuid{key});
    served_by_others_.erase(deal_uuid{key});
    if (const auto ended = uploads_.extract(key))
      ended.mapped().turn(ended_before_upload());
  }

  /// A member that does not answer sends nothing, so its transfers become idle.
  task<nothing> read_progress_of(cluster::member_id member, std::vector<deal_uuid> deals) {
    WEIR_AWAIT_RESULT(const auto found, read_member_progress(*this, member, deals));
    queried_members_.erase(member);
    for (const auto& [id, progress] : found.value_or({})) {
      schedule_.set_progress(id.value, progress.served, progress.reached_end);
      if (progress.reached_end || progress.revoked) {
        remove(id.value);
        mark(link_item);
      }
    }
    co_return nothing{};
  }

  /// Asks each other member at most once in a sample's interval.
  void query_members() {
    if (now().value - queried_at_.value < sample_interval.count() && now() >= queried_at_)
      return;
    queried_at_ = now();
    std::map<cluster::member_id, std::vector<deal_uuid>> by_member;
    for (const auto& [id, member] : served_by_others_)
      by_member[member].push_back(id);
    for (auto& [member, deals] : by_member)
      if (queried_members_.insert(member).second)
        run_detached(link_item, read_progress_of(member, std::move(deals)));
  }

  void read_progress() {
    query_members();
    std::vector<std::string> ended;
    for (const auto& id : downloads_) {
      if (served_by_others_.contains(id))
        continue;
      const auto progress = parts_.meter->progress(id);
      if (progress)
        schedule_.set_progress(id.value, progress->served, progress->reached_end);
      if (!progress || progress->reached_end || progress->revoked)
        ended.push_back(id.value);
    }
    for (const auto& [key, each] : uploads_) {
      if (const auto sent = each.request.sent.lock())
        schedule_.set_progress(key, *sent, *sent >= each.request.demand.size);
      else
        ended.push_back(key);
    }
    for (const auto& [key, piece] : targets_)
      if (schedule_.is_idle(key)) // its plan is blocked
        ended.push_back(key);
    for (const auto& key : ended)
      remove(key);
  }

  /// The time of an outage does not count, so the transfers that it interrupts keep their turns.
  void update(const std::string& asking = {}) {
    const auto time = now();
    const std::chrono::milliseconds elapsed{time.value - std::exchange(updated_at_, time).value};
    const bool is_offline = was_offline_since(env().world, time);
    if (!is_offline)
      schedule_.pass_time(std::clamp(elapsed, {}, max_pass_gap));
    read_progress();
    for (const auto& key : schedule_.advance(!parts_.shelf->ledger().disk().recent_wait().empty())) {
      if (const auto waiting = uploads_.find(key); waiting != uploads_.end())
        waiting->second.turn(nothing{});
      else if (key != asking)
        env().directory->notify(plan_piece{targets_.at(key)});
    }
    publish(is_offline);
    if (schedule_.is_busy() && !is_offline)
      mark_at(link_item, unix_ms{time.value + sample_interval.count()});
  }

  void publish(bool is_offline) {
    auto backlog = schedule_.backlog(link_->limiter().limit()); // an upload counts its bytes before they wait
    backlog.rate = is_offline ? 0 : backlog.rate;
    std::set<cid> requested;
    for (const auto& [key, each] : uploads_)
      requested.insert(each.request.piece);
    for (const auto& [piece, size] : unsent_)
      if (!requested.contains(piece)) {
        backlog.bytes_left += size;
        ++backlog.waiting;
      }
    const auto rate = schedule_.own_link().measured_rate();
    link_->publish(rate, backlog);
    if (rate >= saved_rate_ - saved_rate_ / 8 && rate <= saved_rate_ + saved_rate_ / 8)
      return;
    saved_rate_ = rate;
    const std::array row{records::local_mutation{rate_table, rate_key, std::to_string(rate)}};
    (void)env().records().local_write(row, records::durability::lazy); // a lost rate is measured again
  }

  transfer_queue_parts parts_;
  proposal_sender sender_;
  std::shared_ptr<uplink> link_;
  link_schedules schedule_{{}, {0, 0}};
  std::map<std::string, cid> targets_; ///< the replication targets that wait or have a turn, with their pieces
  std::set<deal_uuid> downloads_;      ///< whose providers lack the piece
  std::map<deal_uuid, cluster::member_id> served_by_others_; ///< those of them that other members serve
  std::set<cluster::member_id> queried_members_;             ///< whose answers are awaited
  unix_ms queried_at_{};
  std::map<std::string, upload> uploads_;
  std::map<cid, std::uint64_t> unsent_; ///< the warm pieces that no provider has, with their sizes
  unix_ms updated_at_{};
  std::uint64_t saved_rate_ = 0;
};

} // namespace transfers

std::shared_ptr<service> make_transfer_queue(transfer_queue_parts parts, deal_policy policy) {
  return std::make_shared<transfers::transfer_queue>(std::move(parts), std::move(policy));
}

} // namespace weir
