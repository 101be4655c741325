// Evidence of how a content is stored: an explanation for people and inclusion proofs for programs.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/pieces/piece_privacy.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/model/verdict/explain.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/local_store/evictor.hpp"
#include "messages/types/times.hpp"
#include "node/operations/contents/proof.hpp"
#include "node/operations/contents/views.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/summary/transfers_view.hpp"

#include <algorithm>

namespace weir::api::evidence_ops {

struct explain_request : content_request {
  std::optional<revision> at;
  void describe(schema::builder& f) {
    content_request::describe(f);
    describe_revision(f, at);
  }
};

struct next_step {
  std::string what, when;
  epoch at = no_epoch;
  void describe(schema::builder& f) {
    f("what", what);
    f("when", when, "The latest time, in RFC 3339; empty when it is not known.");
    f("atEpoch", at);
  }
};

struct explanation_view : explanation {
  std::optional<next_step> step;
  std::vector<rejection> rejections;
  std::vector<deal_brief> deals;
  std::optional<transfers_view> transfers;
  void describe(schema::builder& f) {
    f.named("Explanation");
    f("id", content.id);
    f("state", content.state);
    f("safe", safe, "Every copy is active, final and sound.");
    schema::describe_verdict(f, verdict, dates);
    f("sentences", sentences);
    f("next", step);
    f("rejections", rejections, "Why providers were not selected.");
    f("deals", deals);
    f("waitReason", wait_reason, "Why the content waits for more data before it is packed; empty if it does not.");
    f("transfers", transfers, "What the node has left to send to providers. Only for the operator.");
    f.rpc_only_from_here();
    f("nextText", next);
    f("nextAt", next_at);
  }
};

/// Whether providers accepted a deal over an hour ago and no provider has downloaded any piece since.
bool downloads_missing(const explanation& e, epoch now, unix_ms last_download) {
  auto waiting = [&](const deal& d) {
    return (d.state == deal_state::proposed || d.state == deal_state::failed)
           && now - d.created_at >= 3600 / epoch_seconds && d.created.value > last_download.value + token_uses::once_in;
  };
  return std::ranges::any_of(e.pieces, [&](const auto& p) { return std::ranges::any_of(p.deals, waiting); });
}

result<explanation_view> explain_content(const context& c, const explain_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  WEIR_TRY(const auto found, find_content(c.who, *r, q.id));
  const auto now = c.current_epoch();
  WEIR_TRY(auto explained, explain(*r, found.id, now, c.node->options.role != node_role::api || c.node->cluster,
                                   evidence_for(c, q.at)));
  explanation_view view{std::move(explained)};
  if (!c.node->has_network())
    view.sentences.emplace_back("This node has no network, so it makes no deals. Start it with --devnet or --chain.");
  WEIR_TRY(const bool has_others, datasets::has_other_servers(c.node->cluster.get(), *r));
  if (!view.safe && downloads_missing(view, now, c.node->uses->last(token_uses::of_deals)))
    view.sentences.push_back(
        "Providers accepted the deals, but none has downloaded the data. Check that they can reach "
        + (has_others ? "the --public-url of each core member. `weir rep status` names one that fails."
                      : c.node->options.public_url + ", or set `weir node --public-url`."));
  view.transfers = q.at ? std::nullopt : read_transfers(c);
  if (!view.safe && view.transfers && view.transfers->bytes_left != 0)
    view.sentences.push_back("For all its data, the node has " + view.transfers->text + ".");
  if (!view.next.empty() && c.on_http_thread())
    view.step = {view.next, epoch_time_text(view.next_at, c.node->figures().genesis_time), view.next_at};
  for (const auto& p : view.pieces)
    view.rejections.insert(view.rejections.end(), p.rejections.begin(), p.rejections.end());
  WEIR_TRY(view.deals, deal_lookup{*r}.of_content(found.id));
  return view;
}

/// Each proof is complete, so that `weir piece verify` needs nothing else.
struct part_proof : proof_view {
  content_id content;
  std::string name;
  weir::cid cid;
  std::uint32_t part = 0, parts = 0;
  void describe(schema::builder& f) {
    f.named("Proof");
    f("content", content);
    f("name", name);
    f("cid", cid);
    f("part", part);
    f("parts", parts);
    proof_view::describe(f);
  }
};

struct content_proofs {
  content_id content;
  std::vector<part_proof> proofs;
  void describe(schema::builder& f) {
    f("content", content);
    f("proofs", proofs);
  }
};

/// The pieces whose files other members of the cluster have, and this one lacks.
result<std::vector<cid>> pieces_on_other_members(const context& c, const std::vector<placement>& places) {
  std::vector<cid> pieces;
  if (const auto shelf = c.node->actors.shelf.lock(); shelf && c.node->cluster)
    for (const auto& place : places) {
      WEIR_TRY(const auto holders, holders_of(*c.node->cluster, *c.newest(), cluster::piece_object(place.piece)));
      if (!holders.empty() && !shelf->has_file(place.piece))
        pieces.push_back(place.piece);
    }
  return pieces;
}

task<content_proofs> prove_on_leader(const context& c, content_request q) {
  const auto request = schema::boxed::make(std::move(q));
  WEIR_AWAIT(const auto response, run_on_leader(*find_operation(core_operations(), "contents.prove"), c, request));
  co_return *response.get<content_proofs>();
}

/// A proof needs the piece files. A member without them leaves it to the leader, which copies those that it lacks.
task<content_proofs> prove(const context& c, const content_request& q) {
  WEIR_CO_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  WEIR_CO_TRY(const auto known, places_of(*c.newest(), found.id));
  const auto places = known.readable();
  WEIR_CO_TRY(const auto absent, pieces_on_other_members(c, places));
  if (c.node->cluster && !c.node->cluster->leading && (!absent.empty() || !c.node->actors.piece_prover)) {
    WEIR_AWAIT(auto forwarded, prove_on_leader(c, q));
    co_return forwarded;
  }
  for (const auto& id : absent) {
    cluster::fetch_replica request;
    request.object.root = id;
    WEIR_AWAIT_CHECK(c.ask(slow_ask_time, c.node->cluster->replication->pieces, request));
  }
  WEIR_AWAIT_RESULT(auto outcome, c.ask(slow_ask_time, c.node->actors.piece_prover, prove_content{found.id}));
  for (const auto& id : absent) // the evictor deletes the extra copy
    c.node->actors.directory->notify(local_store::release_request{id});
  WEIR_CO_TRY(const auto proved, std::move(outcome));
  if (proved->parts.size() != places.size())
    co_return fail(errc::conflict, "The content was repacked during the request. Try again.", found.id.value);
  content_proofs all{found.id};
  for (std::size_t i = 0; i < places.size(); ++i) {
    auto proof = proved->parts[i];
    if (!c.who.admin)
      WEIR_CO_CHECK(hide_other_owners(*c.newest(), c.who.owner, proof));
    all.proofs.push_back({view_of(proof), found.id, found.name, found.cid, places[i].part, places[i].parts});
  }
  co_return all;
}

operations table() {
  return {
      define<explain_content>("contents.explain", "GET /contents/{id}/explain", allow::reader,
                              "Explain the state of a content and what happens next."),
      define<prove>("contents.prove", "GET /contents/{id}/proof", allow::reader,
                    "Get the proofs that a content is included in its pieces."),
  };
}

} // namespace weir::api::evidence_ops
