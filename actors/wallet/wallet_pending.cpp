// What becomes of chain messages that were made. One is called lost only when it cannot land any more: whoever hears
// that pays again.
#include "actors/wallet/wallet_state.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

constexpr unsigned ticks_to_push_again = 10;

} // namespace

bool wallet_state::is_held(const address& of) const {
  return std::any_of(open.begin(), open.end(),
                     [&](auto& m) { return m.second.message.from == of && !m.second.settled && !m.second.landed(); });
}

void wallet_state::hear(const tick& t) {
  std::erase_if(open, [&](auto& m) {
    return m.second.landed() && !m.second.pushing && m.second.message.landed_at <= t.finalized;
  });
  funds_rest = false;
  fund_next();
  for (auto& [of, s] : senders) {
    s.settle_paused = false;
    if (!s.timed_out.empty())
      go_on(of);
  }
  for (auto& [id, m] : open)
    if (!m.pushing && is_due(m, t))
      search(id, m);
}

/// One that has landed is looked for now and then: at once when the chain tells of a reorganisation. Of those from
/// before a start it is not known which are final until the chain says so.
bool wallet_state::is_due(pending& m, const tick& t) {
  if (m.landed())
    return t.finalized != no_epoch && m.unheard++ % ticks_to_push_again == 0;
  return !m.settled || ++m.unheard % ticks_to_push_again == 0;
}

void wallet_state::look_for_landed() {
  for (auto& [id, m] : open)
    if (m.landed() && !m.pushing)
      search(id, m);
}

/// Whether a message that had landed lost its nonce again. Who would take that now would take its place for ever.
bool wallet_state::taken_back(const address& of, std::uint64_t next_nonce) {
  bool any = std::any_of(open.begin(), open.end(), [&](auto& m) {
    return m.second.landed() && m.second.message.from == of && m.second.message.nonce >= next_nonce;
  });
  if (any)
    look_for_landed();
  return any;
}

void wallet_state::search(const std::string& id, const pending& m) {
  bool final = m.used_at != no_epoch && d.clock->finalized() > m.used_at;
  self->request(chain, chain_time, chain::search_message{m.message.cid})
      .then(
          [this, id, final](const std::optional<message_receipt>& receipt) {
            receipt ? found(id, *receipt) : missed(id, fail(errc::none), final);
          },
          [this, id, final](const caf::error& e) {
            if (auto why = from_caf(e); fate_in(why) != message_fate::unheard)
              missed(id, why, final);
          });
}

/// One that failed may succeed after a reorganisation, and the other way round.
void wallet_state::found(const std::string& id, const message_receipt& receipt) {
  auto at = open.find(id);
  if (at == open.end())
    return;
  bool good = receipt.exit_code == 0;
  if (!good && d.clock->finalized() < receipt.height) {
    if (at->second.landed())
      land_again(id, [] {});
    return;
  }
  auto build = [id, receipt](const records::reader& newest) { return mark_landed(newest, id, receipt); };
  d.commits.commit(self, build, [this, id, good, height = receipt.height](const status&) {
    good ? landed(id, height) : closed(id);
  });
}

/// The address goes on, and the message is watched until it is final.
void wallet_state::landed(const std::string& id, epoch height) {
  auto at = open.find(id);
  if (at == open.end())
    return;
  auto& m = at->second;
  m = {.message = std::move(m.message), .pushing = m.pushing, .unheard = m.unheard};
  m.message.state = message_state::landed;
  m.message.landed_at = height;
  unblock(m.message.from);
  fund_next();
}

/// The pool may have forgotten it, or never had it; the chain knows the same bytes again.
void wallet_state::missed(const std::string& id, const error& why, bool final) {
  auto at = open.find(id);
  if (at == open.end() || at->second.pushing)
    return;
  auto& m = at->second;
  if (fate_in(why) == message_fate::replaced)
    m.landed() ? land_again(id, [] {}) : nonce_used(id, why, final);
  else if (m.message.state == message_state::intended || m.used_at != no_epoch || m.landed()
           || ++m.unheard % ticks_to_push_again == 0)
    push(id, final, [](const status&) {});
}

/// `final`: it was searched in vain when the use of its nonce was final.
void wallet_state::push(const std::string& id, bool final, push_done done) {
  auto& m = open.at(id);
  m.pushing = true;
  self->request(chain, chain_time, chain::push_message{m.message.signed_message})
      .then(
          [this, id, done](const cid&) {
            crash_point("message.pushed");
            pushed(id, done);
          },
          [this, id, final, done](const caf::error& e) { not_pushed(id, from_caf(e), final, done); });
}

/// It is in the pool, whether or not that can be written down.
void wallet_state::pushed(const std::string& id, const push_done& done) {
  if (auto at = open.find(id); at != open.end() && at->second.landed())
    return land_again(id, [this, id, done] { pushed(id, done); });
  auto build = [id](const records::reader& newest) { return mark_sent(newest, id); };
  d.commits.commit(self, build, [this, id, done](const status& s) {
    if (auto at = open.find(id); at != open.end()) {
      auto& m = at->second;
      m = {.message = std::move(m.message),
           .unheard = m.unheard,
           .confirmations = m.confirmations,
           .at_max_fee = m.at_max_fee};
      m.message.cid = signed_cid_of(m.message);
      if (s && !m.landed())
        m.message.state = message_state::sent;
    }
    replace_if_stuck(id);
    done({});
  });
}

/// What a node may have is pushed again until the chain says what became of it.
void wallet_state::not_pushed(const std::string& id, const error& why, bool final, const push_done& done) {
  auto fate = fate_in(why);
  auto at = open.find(id);
  if (at == open.end() || fate == message_fate::pooled)
    return pushed(id, done);
  auto& m = at->second;
  if (m.landed() && fate != message_fate::unheard && fate != message_fate::used)
    return land_again(id, [this, id, why, final, done] { not_pushed(id, why, final, done); });
  spdlog::warn("message {} could not be pushed: {}", m.message.cid.text(), to_string(why));
  if (!m.known && fate != message_fate::unheard)
    return look_for_traces(id, why, done);
  m.known = m.known || why.code != errc::unreachable;
  m.pushing = false;
  if (fate == message_fate::used && !m.landed()) // a chain node that lags or forgets does not find what is there
    nonce_used(id, why, final);
  done({});
}

/// A reorganisation took it back.
void wallet_state::land_again(const std::string& id, std::function<void()> then) {
  open.at(id).message.state = message_state::intended;
  auto build = [id](const records::reader& newest) { return mark_taken_back(newest, id); };
  d.commits.commit(self, build, [then](const status&) { then(); });
}

/// A message that nobody had before is over when it is refused, unless the node keeps it all the same: it takes one in
/// before it tells others, which may fail.
void wallet_state::look_for_traces(const std::string& id, const error& why, const push_done& done) {
  auto over = [this, id, why, done] {
    auto words = is_overtaken(fate_in(why)) ? "Another message from the same address used its nonce first: "
                                            : "The chain node rejected the message: ";
    lost(id, words + why.message, [why, done] { done(why); });
  };
  auto kept = [this, id, done] {
    if (auto at = open.find(id); at != open.end()) { // an earlier search may have found it
      at->second.known = true;
      at->second.pushing = false;
    }
    done({});
  };
  if (is_overtaken(fate_in(why)))
    return over();
  auto& m = open.at(id).message;
  self->request(chain, chain_time, chain::get_nonce{m.from})
      .then([over, kept, nonce = m.nonce](std::uint64_t next) { next == nonce ? over() : kept(); },
            [kept](const caf::error&) { kept(); });
}

/// Mostly by itself: it was executed a moment ago, and is found soon. A chain node that looks back a short way only
/// never finds it when it landed while this node was down; it stays `sent` then, and the address goes on.
void wallet_state::nonce_used(const std::string& id, const error& why, bool final) {
  auto& m = open.at(id);
  if (m.used_at == no_epoch) {
    m.used_at = d.clock->now();
  } else if (final && fate_in(why) == message_fate::replaced) {
    lost(id, "Another message used its nonce: " + why.message, [] {});
  } else if (final && !std::exchange(m.settled, true)) {
    unblock(m.message.from);
  }
}

void wallet_state::lost(const std::string& id, const std::string& words, std::function<void()> then) {
  auto build = [id, words](const records::reader& newest) { return mark_lost(newest, id, words); };
  d.commits.commit(self, build, [this, id, then](const status&) {
    closed(id);
    then();
  });
}

void wallet_state::closed(const std::string& id) {
  auto at = open.find(id);
  if (at == open.end())
    return;
  auto m = std::move(at->second.message);
  open.erase(at);
  unblock(m.from);
  if (m.purpose == first_funds) {
    look_at_funds(id);
    funds_rest = awaiting.contains(m.to); // it failed
  }
  fund_next();
}

void wallet_state::unblock(const address& of) {
  senders[of].waits = false;
  go_on(of);
}

} // namespace weir
