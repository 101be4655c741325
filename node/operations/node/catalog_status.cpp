#include "node/operations/node/catalog_status.hpp"

#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/recovery/catalog/catalog_requests.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"
#include "messages/types/times.hpp"
#include "node/operations/core/evidence.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::api {

namespace {

using recovery::catalog_review;

recovery_check check_catalog(const catalog_review& r, const catalog_view& view) {
  if (const auto& reach = r.survey.in_vaults)
    return reach->time.value == 0
               ? recovery_check{"catalog", "skipped", "No vault has a catalog yet.", {}}
               : recovery_check{
                   "catalog", "ok", "Recoverable from a vault as of " + time_text(reach->time.value / 1000) + ".", {}};
  if (r.settings.is_rent_ended)
    return {"catalog", "skipped", "The rent was ended, so no catalog is kept until the node has data again.", {}};
  if (r.settings.catalog && !r.survey.has_pieces && !r.has_waiting_marker)
    return {"catalog", "skipped", "The catalog goes to providers with the first data.", {}};
  const auto unreadable = std::ranges::find_if(r.current, [](const auto& p) { return p.read_problem.any(); });
  recovery_check check{"catalog", "warning", "No part of the catalog is recoverable from the seed words yet.", {}};
  const auto& as_of = view.recoverable_as_of;
  if (as_of)
    check.detail = "Recoverable as of " + time_text(as_of->value / 1000) + ".";
  if (!r.settings.catalog) {
    check.detail = as_of ? "The catalog is off. " + check.detail
                         : "The catalog is off, so the seed words do not recover names or settings.";
    check.fix = "Start the node once with --catalog.";
  } else if (r.waiting_for.any()) {
    check.fix = r.waiting_for.message;
  } else if (unreadable != r.current.end()) {
    check.detail += " " + recovery::unreadable_part_text(unreadable->piece, unreadable->read_problem);
    check.fix = "If its providers do not return, run `weir catalog write`.";
  } else if (!as_of) {
    check.fix = r.current.empty() && !r.has_waiting_marker
                    ? "The node stores it after the first data has gone to providers, within --catalog-interval. "
                      "`weir catalog write` does so now."
                    : "Wait until a deal of the catalog's piece is active and has passed a retrieval check.";
  } else {
    check.status = "ok";
    if (r.retrievable.empty() || r.retrievable.back().piece != view.pieces.back())
      check.detail += " The recovery has read it, and its copies await a proof or a retrieval check.";
    check.detail +=
        r.is_up_to_date() ? " No name or setting has changed since." : " Later changes are not recoverable yet.";
    if (view.kept_until)
      check.detail += " The names are kept until " + time_text(view.kept_until->value / 1000) + ".";
  }
  return check;
}

recovery_check check_seed_words(const catalog_review& r) {
  if (r.survey.seed.empty() && !r.survey.payer.empty())
    return {"seed-words", "warning", "The node has a wallet, but no seed.",
            "If its records come from a backup, run `weir wallet restore`. Otherwise run `weir wallet new`."};
  if (r.survey.seed.empty())
    return {"seed-words", "warning", "The node has no seed yet.", "Run `weir wallet new`."};
  if (r.settings.shown_seed != r.survey.seed)
    return {"seed-words", "warning", "There is no record that the seed words were ever shown.",
            "Run `weir wallet seed show --yes`, and keep the words away from this machine."};
  return {"seed-words", "ok", "The seed words were shown or entered.", {}};
}

recovery_check check_paying_address(const catalog_review& r) {
  if (r.survey.payer.empty())
    return {"payer", "skipped", "The node has no wallet.", {}};
  const auto name = filecoin::to_text(r.survey.payer);
  if (r.survey.seed.empty())
    return {"payer", "warning", "The node has no seed from which the paying address " + name + " derives.",
            "If you have its seed words, run `weir wallet restore`."};
  if (!r.survey.is_payer_from_seed)
    return {"payer", "warning",
            "The paying address " + name + " does not derive from the seed, so the words do not find its deals.",
            "Create an address with `weir wallet new`, fund it, and select it with `weir wallet default`."};
  return {"payer", "ok", "The paying address " + name + " derives from the seed.", {}};
}

std::optional<recovery_check> check_history(const catalog_review& r, epoch now) {
  if (const auto* rival = recovery::find_rival(r.survey, r.retrievable))
    return recovery_check{"history", "warning",
                          recovery::foreign_piece_text(*rival) + " A recovery may take that history.",
                          recovery::foreign_piece_fix};
  for (const auto& other : r.survey.foreign)
    if (now < other.since + recovery::foreign_warning_time)
      return recovery_check{
          "history", "warning", recovery::foreign_piece_text(other.piece),
          "Make sure that only one node runs. `weir recover --dry-run` shows what the providers have."};
  return std::nullopt;
}

catalog_view view_of_catalog(const catalog_review& r, const chain_evidence& chain) {
  catalog_view view;
  view.enabled = r.settings.catalog;
  const auto recoverable = recovery::recoverable_chain(r.survey);
  if (!recoverable.empty())
    view.recoverable_as_of = recoverable.back().as_of;
  view.up_to_date = r.is_up_to_date();
  view.interval = r.settings.catalog_interval;
  for (const auto& p : recoverable)
    view.pieces.push_back(p.piece);
  if (const auto end = chain.time_of(r.kept_until); end.value != 0)
    view.kept_until = end;
  if (!r.retrievable.empty() && r.retrievable.back().is_current)
    view.through = r.retrievable.back().part.through;
  view.checks = {check_catalog(r, view), check_seed_words(r)};
  if (const auto& reach = r.survey.in_vaults) {
    view.enabled = true;
    view.through = reach->through;
    if (reach->time.value != 0)
      view.recoverable_as_of = reach->time;
    return view;
  }
  view.checks.push_back(check_paying_address(r));
  if (auto history = check_history(r, chain.head))
    view.checks.push_back(*std::move(history));
  return view;
}

} // namespace

void recovery_check::describe(schema::builder& f) {
  f.named("RecoveryCheck");
  f("name", name).one_of("catalog seed-words payer payments history");
  f("status", status).one_of("ok warning skipped");
  f("detail", detail);
  f("fix", fix, "Empty unless the status is `warning`.");
}

void catalog_view::describe(schema::builder& f) {
  f.named("CatalogStatus");
  f("enabled", enabled);
  f("recoverableAsOf", recoverable_as_of,
    "The time of the newest records that retrievable parts hold. Null if there are none. Data without active deals is "
    "not recoverable.");
  f("upToDate", up_to_date, "No content, name, owner, credential or setting has changed since then.");
  f("interval", interval, "Epochs until changes that no piece has carried get their own.");
  f("pieces", pieces, "The pieces that carry those parts, from the base on.");
  f("checks", checks);
  f("keptUntil", kept_until, "When providers would no longer have all of those parts, if the node did nothing more.");
  f("revision", through, "Of those records. 0 if they are not of the present history.");
}

task<catalog_view> read_catalog_status(const context& c, const no_request&) {
  const auto& actors = c.node->actors;
  return c.run_blocking(
      pool_lane::read,
      [store = c.node->commits.records, archive = actors.archive, stopping = actors.stopping,
       chain = evidence_for(c)]() -> result<catalog_view> {
        WEIR_TRY(const auto review, recovery::review_catalog(*store, *archive, *stopping));
        auto view = view_of_catalog(review, chain);
        WEIR_TRY(const auto pause, store->snapshot()->find<cluster::payment_pause>(cluster::payment_pause::key));
        if (pause)
          view.checks.push_back(
              {"payments", "warning",
               review.settings.needs_vault ? "The node is paused, so its vaults are only read."
                                           : "Payments are paused, so nothing is repaired or renewed.",
               is_node_read_only(*store->snapshot()) ? read_only_node
                                                     : "Make sure that the old node is off, and run `weir resume`."});
        return view;
      });
}

operation catalog_status_operation() {
  return define<read_catalog_status>("catalog.status", "GET /catalog", allow::admin,
                                     "Show as of when the seed words would recover the node, and what is in the way.");
}

operation catalog_write_operation() {
  return define<recovery::write_catalog_request>(
      "catalog.write", "POST /catalog/write", allow::admin, "Store the changes that the catalog lacks now.",
      {.description = "Their piece is subject to the budget and to approval. If a recovery would prefer another "
                      "node's history, this one's becomes the newest."});
}

operation catalog_check_operation() {
  return define<recovery::check_catalog_request>(
      "catalog.check", "POST /catalog/check", allow::reader,
      "Read the catalog back from its providers, and look for parts of other nodes.",
      {.description = "The results are recorded, and decide which names count as recoverable. For callers other "
                      "than the operator this happens once an hour in all; otherwise they get the latest results."});
}

} // namespace weir::api
