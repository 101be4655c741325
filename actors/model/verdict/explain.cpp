#include "actors/model/verdict/explain.hpp"

#include "actors/model/buckets/warm_wait.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/unpacked_contents.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/deals/replication_round.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/piece_needs.hpp"
#include "actors/model/pieces/plain_copies.hpp"
#include "actors/model/pieces/wanted_part.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "messages/types/ffs.hpp"
#include "messages/types/units.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

std::string count_of(std::uint64_t n, std::string_view thing) {
  return std::to_string(n) + " " + std::string{thing} + (n == 1 ? "" : "s");
}

/// Whether every required copy is active. The content can still be at risk.
bool has_all_copies(const content& c) {
  return c.state == content_state::active && c.copies != 0;
}

/// None is not told.
std::string some(std::uint64_t n, std::string_view how) {
  return n == 0 ? std::string{} : ", " + std::to_string(n) + " " + std::string{how};
}

std::string wait_text(epoch at, epoch now) {
  if (at == no_epoch || now == no_epoch)
    return {};
  if (at <= now)
    return "now";
  auto minutes = (at - now) * epoch_seconds / 60;
  if (minutes < 120)
    return "in about " + count_of(static_cast<std::uint64_t>(std::max<epoch_delta>(minutes, 1)), "minute");
  if (minutes < 3 * 24 * 60)
    return "in about " + count_of(static_cast<std::uint64_t>(minutes / 60), "hour");
  return "in about " + count_of(static_cast<std::uint64_t>(minutes / 60 / 24), "day");
}

status explain_bucket(const records::reader& state, explanation& e, epoch now) {
  WEIR_TRY(auto found, state.find<bucket>(e.content.bucket));
  if (!found)
    return {};
  auto& b = found->value;
  auto name = b.global() ? std::string{"the global bucket"} : "the bucket '" + b.name + "'";
  if (b.problem.any())
    e.sentences.push_back("Packing is blocked: " + b.problem.message);
  if (b.ready != bucket_ready::open) {
    e.sentences.push_back("The content's bucket is closed (" + std::string{to_string(b.ready)} + ").");
    e.next = "The bucket is being packed into pieces.";
    return {};
  }
  e.sentences.push_back("The content is waiting in " + name + ", which holds " + size_text(b.size)
                        + " (threshold: " + size_text(b.threshold) + ") in " + count_of(b.count, "content") + ".");
  e.next = "The bucket is packed when it reaches its size or count limit or is closed manually, or else by its age or "
           "schedule "
           + wait_text(b.due_at, now) + ".";
  e.next_at = b.due_at;
  WEIR_TRY(const auto wait, warm_wait_for(state, nullptr, b.size));
  WEIR_TRY(const bool is_free, needs_vault(state));
  if (!is_free && e.content.providers.is_warm() && b.every == 0 && wait > warm::bucket_delay) {
    e.wait_reason = "The fee for storing " + size_text(b.size)
                    + " exceeds a year of its rent, so it waits for more data. It is packed " + wait_text(b.due_at, now)
                    + ", or at once by `weir bucket flush`.";
    e.sentences.push_back(e.wait_reason);
  }
  return {};
}

/// In no bucket, for one of three reasons.
void explain_stored(explanation& e) {
  auto& why = e.content.problem;
  if (e.content.use == content_use::stage) {
    e.sentences.push_back("The content is staged for its FFS instance and is not put in a bucket.");
    e.next = "The content is stored when the instance pushes a config for its CID: `weir ffs push CID`.";
  } else if (has_holes(e.content)) {
    e.sentences.push_back("Some blocks of the content are missing or damaged on this node, so it is not in a bucket.");
    e.next = "Weir retries once a day. Add the content again if you still have it.";
  } else {
    e.sentences.push_back("The content is stored on this node and is not in a bucket yet.");
    e.next =
        why.any() ? "The content will be put in a bucket again within a day." : "The content will be put in a bucket.";
  }
}

std::string warm_copy_sentence(const deal& d) {
  if (d.state < deal_state::published)
    return d.state == deal_state::intended ? "is being uploaded" : "was uploaded and is being added on chain";
  if (d.state != deal_state::active)
    return d.state == deal_state::published ? "is on chain and is waiting for chain finality"
                                            : "is on chain and is waiting for its first proof";
  return "is active and was last proven at epoch " + std::to_string(d.warm.proven_at.value);
}

std::string deal_sentence(const deal& d, epoch now) {
  if (d.is_warm() && is_good(d.state))
    return warm_copy_sentence(d);
  switch (d.state) {
  case deal_state::intended:
    return "is being proposed";
  case deal_state::proposed:
    return "was accepted and must be published on chain by its start " + wait_text(d.start, now);
  case deal_state::published:
    return "is on chain and must be sealed by its start " + wait_text(d.start, now);
  case deal_state::activated:
    return "is active and is waiting for chain finality";
  case deal_state::active:
    return "is active until epoch " + std::to_string(d.end.value);
  default:
    return "ended (" + std::string{to_string(d.state)} + "): " + d.problem.message;
  }
}

/// Neither here, nor with a provider who took it as far as the chain.
bool has_no_copy(const content& c, const piece& p, const deal_tally& t) {
  return c.state != content_state::removed && !c.local && !p.local && t.published + t.written_off_deals == 0;
}

/// Only whoever added it may still have it.
void explain_loss(explanation& e, const piece& p) {
  e.sentences.push_back("No copy of piece " + p.cid.text()
                        + " is left: it is not on this node, and no provider has a deal for it.");
  e.next = "Weir cannot recover the content. Add it again from its source.";
}

/// What is wrong with the copy that this deal stands for; empty if nothing is known.
std::string defect_sentence(const deal& d) {
  auto name = "Provider " + filecoin::to_text(d.provider);
  if (d.fate_unknown && is_good(d.state))
    return "It is not known whether " + filecoin::to_text(d.provider) + " published deal " + d.uuid.value
           + ". The deal is not replaced until that is resolved.";
  if (d.state != deal_state::active)
    return is_good(d.state) && d.is_warm() ? d.alert.message : std::string{};
  if (d.alert.any())
    return d.alert.message;
  if (d.warm.unpaid)
    return "The rent at " + filecoin::to_text(d.provider) + " is not paid. `weir warm` shows what to send, and where.";
  if (d.is_warm() && d.faulty_since != no_epoch)
    return name + " has missed its proofs since epoch " + std::to_string(d.faulty_since.value) + ".";
  if (d.faulty_since != no_epoch)
    return name + " has had a faulty sector since epoch " + std::to_string(d.faulty_since.value) + ".";
  return d.check_problem.any() ? name + " failed its last retrieval check: " + d.check_problem.message : std::string{};
}

void explain_checks(explanation& e, const piece_explanation& p) {
  for (const auto& d : p.deals)
    if (d.content == (e.content.terms.own ? e.content.id : content_id{}))
      if (auto sentence = defect_sentence(d); !sentence.empty())
        e.sentences.push_back(std::move(sentence));
}

/// `kept`: by the deals of an old piece, too.
void explain_deals(explanation& e, piece_explanation& p, bool kept, epoch now) {
  auto t = tally(p.deals);
  auto copies = e.content.copies;
  auto active =
      copies == 0 ? count_of(t.active, "deal") : std::to_string(t.active) + " of " + count_of(copies, "required deal");
  e.sentences.push_back("Piece " + p.piece.cid.text() + ": " + active + " active"
                        + some(t.activated - t.active, "waiting for finality")
                        + some(t.published - t.activated, "on chain") + some(t.proposed - t.published, "accepted")
                        + some(t.good - t.proposed, "being proposed") + ".");
  explain_checks(e, p);
  if (!kept && has_no_copy(e.content, p.piece, t))
    return explain_loss(e, p.piece);
  if (p.piece.problem.any() && p.piece.problem.message != e.content.problem.message)
    e.sentences.push_back(p.piece.problem.message);
  auto missing = copies > t.good ? copies - t.good : 0;
  if (p.piece.problem.code == errc::corrupt)
    e.next = "The piece is damaged and cannot be sent to providers. Add the content again from its source.";
  else if (missing > 0 && p.piece.providers.is_warm() && p.piece.problem.code == errc::insufficient_funds)
    e.next = "The copies are made once the account has more USDFC. `weir warm` shows what to send, and where.";
  else if (missing > 0 && p.piece.problem.code == errc::insufficient_funds)
    e.next = "Send the missing FIL to the wallet. The deals are made when the funds arrive.";
  else if (missing > 0 && p.piece.problem.code == errc::needs_approval)
    e.next = "The deals are made once the operator has run `weir piece approve " + p.piece.cid.text() + "`.";
  else if (missing > 0 && p.piece.problem.code == errc::over_budget)
    e.next = "The deals are made when the budget has room again, or after `--budget` or `weir warm budget` raises it.";
  else if (missing > 0)
    e.next = count_of(missing, "more provider") + " must be found. "
             + (e.content.terms.own && !e.content.terms.round.starts_with(datasets::replication_round)
                    ? "The instance's next job for this CID will retry."
                    : "Weir retries when a provider or the chain changes.");
  for (auto& d : p.deals)
    if (is_good(d.state) && d.state != deal_state::active && (e.next_at == no_epoch || d.start < e.next_at)) {
      e.next_at = d.is_warm() ? e.next_at : d.start;
      if (missing == 0)
        e.next = "The next deal " + deal_sentence(d, now) + ".";
    }
}

/// Providers are chosen for a piece, or, where its owner has terms of its own, for the content.
result<std::vector<rejection>> rejections_of(const records::reader& state, const content_id& of, const cid& id) {
  WEIR_TRY(auto chosen, state.find<selection>(id));
  if (chosen)
    return std::move(chosen->value.rejections);
  WEIR_TRY(auto own, state.find<content_selection>(of));
  std::vector<rejection> last;
  if (own)
    for (auto& s : own->value.made)
      if (s.piece == id)
        last = std::move(s.rejections);
  return last;
}

result<piece_explanation> look_at_piece(const records::reader& state, const content_id& of, const cid& id) {
  piece_explanation p;
  WEIR_TRY(auto found, state.get<piece>(id));
  p.piece = std::move(found.value);
  WEIR_TRY(auto keys, state.keys<records::piece_deals>(id));
  for (auto& key : keys) {
    WEIR_TRY(auto d, state.get<deal>(std::get<1>(key)));
    p.deals.push_back(std::move(d.value));
  }
  std::stable_sort(p.deals.begin(), p.deals.end(),
                   [](const deal& a, const deal& b) { return is_good(a.state) > is_good(b.state); });
  WEIR_TRY(p.rejections, rejections_of(state, of, id));
  WEIR_TRY(auto own, state.find<content_selection>(of));
  if (own && own->value.problem.code == errc::over_budget && !p.piece.problem.any())
    p.piece.problem = own->value.problem;
  return p;
}

/// What lies in several pieces cannot leave one of them.
status explain_dead_bytes(const records::reader& state, explanation& e, const piece& p) {
  WEIR_TRY(auto wanted, wanted_part_of(state, p.cid));
  if (is_little(wanted, p))
    e.sentences.push_back(
        "Only a small part of piece " + p.cid.text()
        + " is still needed, but the whole piece is renewed because the content spans several pieces.");
  return {};
}

/// It left its piece, whose deals keep it until it has new ones.
status explain_old_place(const records::reader& state, explanation& e, const placement& old, epoch now) {
  WEIR_TRY(auto p, look_at_piece(state, e.content.id, old.piece));
  WEIR_TRY(const auto vacated, find_vacated(state, old.piece));
  auto why = vacated ? "most of piece " + old.piece.text() + " is no longer needed"
                     : "it requires more copies than the other contents of piece " + old.piece.text();
  if (!is_same_kind(e.content, p.piece))
    why = "piece " + old.piece.text() + " is not encrypted";
  e.sentences.push_back("The content is being repacked, because " + why + "; "
                        + count_of(tally(p.deals).active, "active deal")
                        + " of that piece will keep it until its new deals are as safe and as recoverable.");
  const bool packed = !e.pieces.empty();
  e.pieces.push_back(std::move(p));
  if (packed && !has_all_copies(e.content))
    return {};
  e.next = packed ? "Deals will be made for the content's new piece." : "The content will be put in a bucket.";
  return packed ? status{} : explain_bucket(state, e, now);
}

/// Takes the place of `explain_deals` without a network.
status explain_vault_copies(const records::reader& state, explanation& e, const cid& piece_id) {
  WEIR_TRY(const auto copies, copies_of_piece(state, piece_id));
  for (const auto& copy : copies) {
    const auto graded = grade(copy);
    e.sentences.push_back("The " + vaults::source_name(copy.provider) + " has piece " + piece_id.text()
                          + (graded.has(doubt::written_off)      ? ", but its file is damaged."
                             : graded.stage < copy_stage::active ? ", but its catalog does not name it yet."
                             : graded.has(doubt::away)           ? ", and is not attached."
                                                                 : "."));
  }
  if (copies.empty())
    e.sentences.push_back("No vault has piece " + piece_id.text() + ".");
  e.next = "The node keeps each vault up to date while it is attached, and checks it. `weir vault ls` shows them.";
  return {};
}

status explain_pieces(const records::reader& state, explanation& e, const content_places& places, epoch now) {
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  for (auto& at : places.parts) {
    WEIR_TRY(auto p, look_at_piece(state, e.content.id, at.piece));
    if (is_in_vaults)
      WEIR_CHECK(explain_vault_copies(state, e, at.piece));
    else
      explain_deals(e, p, has_old_place(places, at), now);
    if (at.parts > 1 && !(p.piece.encrypted && p.piece.providers.is_warm())) // those are repacked
      WEIR_CHECK(explain_dead_bytes(state, e, p.piece));
    e.pieces.push_back(std::move(p));
  }
  return {};
}

/// Its deals are its own: so is what holds them up.
status explain_own_terms(const records::reader& state, explanation& e) {
  WEIR_TRY(auto last, state.find<content_selection>(e.content.id));
  if (last && last->value.problem.any() && last->value.round == e.content.terms.round && !has_all_copies(e.content))
    e.sentences.push_back(last->value.problem.message);
  return {};
}

/// Whether deals of an FFS instance get successors is for the config of its CID to say.
status explain_config(const records::reader& state, explanation& e) {
  bool over = e.content.copies == 0; // of a shared piece, too: nobody renews deals for it
  if (!over && (!e.content.terms.own || (!has_all_copies(e.content) && e.content.state != content_state::degraded)))
    return {};
  WEIR_TRY(auto entry, state.find<ffs::cid_entry>({ffs::instance_of(e.content.owner), e.content.cid}));
  if (!entry || entry->value.cold.content != e.content.id)
    return {};
  auto& wanted = entry->value.config;
  epoch last = no_epoch;
  for (auto& p : e.pieces)
    for (auto& d : p.deals)
      if (d.content == (e.content.terms.own ? e.content.id : content_id{}) && d.state == deal_state::active)
        last = std::max(last, d.end);
  auto ends = " ends at epoch " + std::to_string(last.value) + ".";
  if (!wanted.cold.enabled)
    e.next =
        "Cold storage is disabled for this CID: " + (last == no_epoch ? "no deals are made." : "the last deal" + ends);
  else if (last != no_epoch && last != open_end && !wanted.cold.renew && !wanted.repairable)
    e.next =
        "The deals are not renewed: the last one" + ends + " Push a config with repairable=true to keep it for longer.";
  return {};
}

status explain_plain_copies(const records::reader& state, explanation& e) {
  if (!needs_encryption(e.content))
    return {};
  WEIR_TRY(const auto plain, plain_copies_of(state, e.content));
  if (plain.deals != 0)
    e.sentences.push_back("The content is encrypted, but providers also hold the same data unencrypted, at least until "
                          "epoch "
                          + std::to_string(plain.until.value) + ".");
  return {};
}

/// When fewer copies than promised would be left if no deal were renewed.
epoch kept_until(const explanation& e) {
  epoch first = no_epoch;
  for (auto& p : e.pieces) {
    std::vector<epoch> ends;
    for (auto& d : p.deals)
      if (d.state == deal_state::active && d.content == (e.content.terms.own ? e.content.id : content_id{}))
        ends.push_back(d.end);
    if (ends.size() < e.content.copies)
      return no_epoch;
    std::sort(ends.begin(), ends.end(), std::greater<>{});
    auto end = ends[e.content.copies - 1];
    first = first == no_epoch ? end : std::min(first, end);
  }
  return first;
}

void explain_failing_copies(explanation& e) {
  const auto fails = [](const deal& d) { return is_good(d.state) && d.check_problem.any(); };
  const auto has_failure = [&](const piece_explanation& p) { return std::ranges::any_of(p.deals, fails); };
  const auto has_no_source = [&](const piece_explanation& p) {
    return !p.piece.local && has_failure(p)
           && std::ranges::all_of(p.deals, [&](const deal& d) { return !is_good(d.state) || fails(d); });
  };
  if (std::ranges::none_of(e.pieces, has_failure))
    return;
  if (!e.content.local && std::ranges::any_of(e.pieces, has_no_source))
    e.sentences.insert(e.sentences.begin(), "No provider returned the data at its last check, and it is offloaded.");
  e.next = "The copies that fail are checked again. One that keeps failing is replaced if another can be read.";
  e.next_at = no_epoch;
}

} // namespace

result<explanation> explain(const records::reader& state, const content_id& id, epoch now, bool core,
                            const chain_evidence& chain) {
  explanation e;
  WEIR_TRY(auto found, state.get<content>(id));
  e.content = std::move(found.value);
  WEIR_TRY(const auto assessed, assess(state, e.content, chain));
  e.dates = assessed.dates;
  e.verdict = assessed.verdict;
  e.safe = e.verdict == data_verdict::safe;
  if (e.content.problem.any())
    e.sentences.push_back(e.content.problem.message);
  if (e.content.copies == 0)
    e.sentences.push_back("No copies of the content are required any longer.");
  if (e.content.terms.own)
    WEIR_CHECK(explain_own_terms(state, e));
  if (e.content.state == content_state::stored) {
    explain_stored(e);
  } else if (has_holes(e.content)) {
    e.next = "The content cannot be packed, because blocks are missing or damaged. Add it again if you still have it.";
  } else if (e.content.state == content_state::in_bucket) {
    WEIR_CHECK(explain_bucket(state, e, now));
  } else if (e.content.state == content_state::removed) {
    e.sentences.push_back("The content was removed by its owner.");
  }
  WEIR_TRY(auto places, places_of(state, id));
  WEIR_CHECK(explain_pieces(state, e, places, now));
  if (e.content.state == content_state::removed || e.content.state == content_state::failed) {
    e.next = e.content.state == content_state::removed     ? ""
             : repair::has_failed_without_bytes(e.content) ? "Weir no longer has all of the content. Add it again."
                                                           : "Weir keeps trying to make deals for the content.";
    e.next_at = no_epoch;
  }
  WEIR_TRY(const bool is_in_vaults, needs_vault(state));
  if (has_all_copies(e.content) && e.verdict != data_verdict::lost && !is_in_vaults) {
    e.sentences.insert(e.sentences.begin(),
                       !e.safe && e.content.at_risk
                           ? "All required copies are active and final, but not all are independent and retrievable."
                           : "All required copies are active and final.");
    e.next = "The deals are monitored, and renewed before they expire.";
    e.next_at = kept_until(e);
    if (e.next_at == open_end) {
      e.next = "The proofs are monitored. The copies stay as long as their rent is paid.";
      e.next_at = no_epoch;
    }
    explain_failing_copies(e);
  }
  if (places.old && e.content.state <= content_state::degraded)
    WEIR_CHECK(explain_old_place(state, e, *places.old, now));
  if (e.pieces.empty() && e.content.state == content_state::degraded) {
    e.sentences.push_back("All providers have lost the content. The local copy is intact and will be repacked.");
    e.next = "The content will be put in a bucket.";
    WEIR_CHECK(explain_bucket(state, e, now));
  }
  if (assessed.problem.any() && e.verdict != data_verdict::lost
      && std::ranges::find(e.sentences, assessed.problem.message) == e.sentences.end())
    e.sentences.push_back(assessed.problem.message);
  WEIR_CHECK(explain_config(state, e));
  WEIR_CHECK(explain_plain_copies(state, e));
  if (!core && !e.next.empty() && e.content.state != content_state::failed) {
    e.next =
        "Nothing happens while this node's role is api. Start it with --role both to pack contents and make deals.";
    e.next_at = no_epoch;
  }
  return e;
}

} // namespace weir
