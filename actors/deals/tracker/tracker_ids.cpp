// How the deal tracker finds the id of a deal: events of the market first, the
// provider's word as a hint; the chain's own entry decides.
#include "actors/deals/tracker/tracker_state.hpp"
#include "actors/deals/uuid_bytes.hpp"
#include "actors/providers/selection/endpoint.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr epoch_delta hint_first = 5, hint_most = 480;
constexpr std::size_t candidates_at_once = 4;
/// A download that has not begun by then is reported as queued. A delayed deal is asked about at `delay_interval`.
constexpr epoch_delta queued_after = 20, delay_interval = 60;

/// Why a deal that is still open stands still, as far as its provider says. "Accepted" is Boost's checkpoint before the
/// end of the download. Boost queues downloads, and reports a download that it gives up.
problem delay_of(const deal& x, const provider_deal_status& s, epoch now) {
  if (!s.known || s.failed)
    return {};
  if (!s.message.empty())
    return {errc::overloaded, "The provider has paused the deal and can resume it until its start epoch: " + s.message};
  if (s.status == "Accepted" && x.bytes_served == 0 && !x.transfer_token.empty() && now - x.created_at >= queued_after)
    return {errc::overloaded, "The download is waiting in the provider's queue."};
  return {};
}

} // namespace

bool tracker_state::has_candidates(const address& provider) const {
  return std::any_of(candidates.begin(), candidates.end(), [&](auto& c) { return c.second.provider == provider; });
}

/// Each is requested once per head until the chain has answered.
void tracker_state::check_candidates() {
  for (auto& [id, c] : candidates) {
    if (open_candidates == candidates_at_once)
      return;
    if (c.open || std::exchange(c.tried, true))
      continue;
    c.open = true;
    ++open_candidates;
    self->request(parts.chain, tracker_timeout, chain::get_deal{id})
        .then(
            [this, id = id, message = c.message](const chain_deal& theirs) {
              const auto done = [this, id](const result<bool>& ours) { checked(id, ours.ok()); };
              match(theirs, message, [this, id, theirs, done](const result<bool>& ours) {
                if (ours && !*ours && candidates.at(id).seen_at <= adopt_until)
                  adopt_unrecorded(theirs, done);
                else
                  done(ours);
              });
            },
            [this, id = id](const caf::error& e) {
              // The node that answers may be behind the one that had the event.
              const auto& asked = candidates.at(id);
              bool final = !asked.named_for.value.empty() || finalized >= asked.seen_at;
              checked(id, from_caf(e).code == errc::not_found && final);
            });
  }
}

void tracker_state::checked(deal_id id, bool answered) {
  --open_candidates;
  auto& c = candidates.at(id);
  c.open = false;
  if (answered) {
    auto named = deals.find(c.named_for);
    if (named != deals.end() && named->second.fate_unknown && named->second.id == deal_id{})
      named->second.note_failure(now, "The provider reports deal id " + std::to_string(id.value)
                                          + ", but the chain does not have this deal under that id.");
    candidates.erase(id);
    mark_undecided();
  }
  check_candidates();
  work();
}

/// One of ours? Its client must be ours, too: the f0 address of the key is asked once.
void tracker_state::match(const chain_deal& theirs, const cid& message, const match_done& done) {
  auto state = d.look();
  std::optional<deal_uuid> found;
  for (auto& [uuid, x] : deals) {
    if (x.id != deal_id{} || x.provider != theirs.provider)
      continue;
    auto ours = state->find<deal>(uuid);
    if (!ours)
      return done(ours.error());
    if (!*ours || !same_deal((*ours)->value, theirs, {}))
      continue;
    auto known = client_ids.find(x.client);
    if (known == client_ids.end()) {
      self->request(parts.chain, tracker_timeout, chain::lookup_id{x.client})
          .then(
              [this, client = x.client, theirs, message, done](const address& id) {
                client_ids[client] = id;
                match(theirs, message, done);
              },
              [done](const caf::error& e) { done(from_caf(e)); });
      return;
    }
    // A refused proposal can have the same terms as one that the provider accepted.
    if (known->second == theirs.client && (!found || (is_good(x.state) && !is_good(deals.at(*found).state))))
      found = uuid;
  }
  found ? adopt(*found, {theirs.id, message, 0, no_epoch}, done) : done(false);
}

void tracker_state::adopt(const deal_uuid& uuid, const chain_facts& facts, const match_done& done) {
  auto build = [this, uuid, facts](const records::reader& newest) {
    return move_deal(newest, uuid, deal_state::published, false, facts, moment_now());
  };
  d.commits.commit(self, build, [this, uuid, done](const status& s) {
    if (!s)
      return done(s.error());
    crash_point("tracker.published");
    reload(uuid);
    due.mark(uuid); // it may be further already
    done(true);
    work();
  });
}

/// A provider may name the id before its event is seen, or when the event cannot be read any more.
void tracker_state::ask_provider(const deal& x) {
  auto& f = deals[x.uuid];
  if (now < f.next_hint)
    return;
  f.hint_wait = f.hint_wait == 0 ? hint_first : std::min(f.hint_wait * 2, hint_most);
  f.next_hint = now + f.hint_wait;
  self->request(parts.wallet, tracker_timeout, signature_request{x.client, uuid_bytes(x.uuid)})
      .then(
          [this, x](const bytes& signature) {
            auto found = d.look()->find<provider>(x.provider);
            auto at = found && *found ? endpoint_for((*found)->value) : provider_endpoint{x.provider, {}};
            self->request(parts.carrier, tracker_timeout, get_deal_status{at, x, signature})
                .then([this, uuid = x.uuid](const provider_deal_status& s) { on_provider_status(uuid, s); },
                      [this, uuid = x.uuid](const caf::error&) { note_delay(uuid, {}); });
          },
          [](const caf::error&) {});
}

/// The deal's problem shows the delay, and keeps the transfer monitor from giving the deal up.
void tracker_state::note_delay(const deal_uuid& uuid, const provider_deal_status& s) {
  const auto x = d.look()->get<deal>(uuid);
  if (!x || !deals.contains(uuid))
    return;
  const auto delay = delay_of(x->value, s, now);
  if (delay.any())
    deals[uuid].next_hint = std::min(deals[uuid].next_hint, now + delay_interval);
  if (delay.any() || is_delayed(x->value))
    d.commits.commit(
        self, [uuid, delay](const records::reader& newest) { return show_delay(newest, uuid, delay); },
        [](const status&) {});
}

void tracker_state::on_provider_status(const deal_uuid& uuid, const provider_deal_status& s) {
  note_delay(uuid, s);
  auto f = deals.find(uuid);
  if (!s.known || f == deals.end())
    return;
  if (s.failed)
    f->second.note_failure(now, s.message.empty() ? s.status : s.message);
  if (s.id != deal_id{} && !by_id.contains(s.id)) {
    candidates.try_emplace(s.id, candidate{f->second.provider, s.publish_message, now, uuid});
    check_candidates();
  }
}

} // namespace weir
