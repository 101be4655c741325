// Why is a content not yet safe, what happens next and when.
#include "actors/content/explain.hpp"
#include "node/api/endpoints.hpp"
#include "node/api/join.hpp"
#include "node/operations/core/token_uses.hpp"
#include "node/cli/times.hpp"
#include "node/json/record.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// Providers took a deal, and since then nobody came for any piece. They are given an hour for that.
bool nobody_fetches(const explanation& e, epoch now, unix_ms last_fetch) {
  constexpr epoch_delta patience = 3600 / epoch_seconds;
  auto waits = [&](const deal& d) {
    bool taken = d.state == deal_state::proposed || d.state == deal_state::failed;
    return taken && now - d.created_at >= patience && d.created.value > last_fetch.value + token_uses::once_in;
  };
  return std::ranges::any_of(e.pieces, [&](const auto& p) { return std::ranges::any_of(p.deals, waits); });
}

void write_next(json::writer& w, const explanation& e, const node_figures& f) {
  w.key("next");
  if (e.next.empty()) {
    w.null();
    return;
  }
  w.begin_object().member("what", e.next).member("when", cli::epoch_time_text(e.next_at, f.genesis_time));
  w.member("atEpoch", e.next_at.value).end_object();
}

result<std::string> explain_text(const call& c) {
  WEIR_TRY(auto r, c.view());
  WEIR_TRY(auto found, find_content(c, *r));
  auto f = c.node->figures();
  WEIR_TRY(auto e, explain(*r, found.id, f.now, c.node->options.role != node_role::api));
  json::writer w;
  w.begin_object().member("id", found.id.value).member("state", to_string(found.state)).member("safe", e.safe);
  w.key("sentences").begin_array();
  for (const auto& s : e.sentences)
    w.value(s);
  if (f.chain_problem.code == errc::no_network)
    w.value("This node has neither a devnet nor a chain, so it makes no deals; start it with --devnet or --chain.");
  const auto& url = c.node->options.public_url;
  if (!e.safe && nobody_fetches(e, f.now, c.node->uses->last(token_uses::of_deals)))
    w.value("Providers accepted it, and none has fetched it since: can they reach " + url
            + "? `weir node --public-url` names where they can.");
  w.end_array();
  write_next(w, e, f);
  w.key("rejections").begin_array();
  for (const auto& p : e.pieces)
    for (const auto& x : p.rejections)
      json::write(w, x);
  w.end_array();
  WEIR_CHECK(joiner{*r}.write_deals_of(w, found.id));
  w.end_object();
  return w.take();
}

void show_explanation(call c) {
  auto text = explain_text(c);
  if (good(c, text))
    c.json(200, *std::move(text));
}

} // namespace

endpoints explain_endpoints() {
  return {
      {"GET", "/contents/{id}/explain", access::user, "In sentences: how it stands, what is next and when.", "at", "",
       200,
       "{id:text state:text safe:bool sentences:[text] next:{what:text when:text atEpoch:int}? rejections:[Rejection] "
       "deals:[DealBrief]}",
       show_explanation},
  };
}

} // namespace weir::api
