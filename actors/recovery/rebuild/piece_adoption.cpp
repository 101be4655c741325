// A part cannot name the piece that carries it, nor the pieces that were built after it. For those without a usable
// name list, the records are made here from the chain, from the part's header and from the roots of their CARs.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/recovery/rebuild/piece_listing.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "actors/support/service/access.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// Places the contents of one piece.
class piece_adopter {
public:
  piece_adopter(const step_context& c, remote_piece& remote, piece record)
      : c_{c}, remote_{remote}, record_{std::move(record)}, state_{c.writer.state()} {}

  /// A piece that the catalog knows gets only the placements of a bucket that was not complete yet.
  status adopt(bool is_known) {
    const auto header = remote_.part.exists() ? c_.pieces.read_header(remote_) : fail(errc::not_found);
    if (header && !header->placements.empty()) {
      record_.bucket = header->bucket;
      for (const auto& at : header->placements) {
        WEIR_CHECK(add_named(at, is_known));
        WEIR_CHECK(c_.writer.commit_if_full());
      }
    } else if (!is_known) {
      WEIR_CHECK(add_listed());
    }
    return finish();
  }

  /// For a piece that no content has claimed, as after a missing part. It would be retired, and lose its copies.
  status adopt_unclaimed() {
    WEIR_CHECK(add_listed());
    return finish();
  }

private:
  status finish() {
    if (unknown_.contents > 0) {
      unknown_.piece = record_.cid;
      c_.found.unknown.push_back(unknown_);
    }
    c_.writer.batch().put(record_);
    return c_.writer.commit();
  }

  status add_named(placement at, bool is_known) {
    at.piece = record_.cid;
    WEIR_TRY(const auto found, state_->find<content>(at.content));
    if (found)
      return place_if_needed(found->value, at, false);
    if (!is_known)
      add_unknown(at);
    return {};
  }

  /// A piece that cannot be listed becomes one content, so that its deals can still be kept.
  status add_listed() {
    const auto listed = list_piece(c_.pieces, remote_);
    if (!listed || listed->empty()) {
      unknown_.problem = listed ? "Its CAR has no root." : listed.error().message;
      const bool has_label = record_.root.hash_code() != hash_code::identity && !record_.encrypted;
      const auto length = record_.encrypted ? remote_.directory.data_size : record_.unpadded_size();
      add_unknown({{}, 0, 1, record_.cid, 0, 0, length, has_label ? record_.root : record_.cid});
      return {};
    }
    if (!remote_.problem.empty() && record_.encrypted)
      c_.found.warn("unreadable-part", "Piece " + record_.cid.text() + ": " + remote_.problem);
    record_.segments = listed->back().segment + 1;
    for (const auto& at : *listed) {
      WEIR_CHECK(add_root(at));
      WEIR_CHECK(c_.writer.commit_if_full());
    }
    return {};
  }

  /// Contents that were waiting in a bucket when the catalog was written are recognised by their roots.
  status add_root(placement at) {
    constexpr std::uint64_t min_frame_overhead = 35;
    if (!roots_.insert(at.root).second)
      return {};
    WEIR_TRY(const auto keys, state_->keys<records::cid_contents>(at.root));
    const auto before = placed_.size();
    for (const auto& key : keys) {
      WEIR_TRY(const auto found, state_->get<content>(std::get<1>(key)));
      const auto& known = found.value;
      const bool is_whole = known.dag_size + known.blocks * min_frame_overhead <= at.length;
      const bool is_undecided = known.state == content_state::stored && known.encryption == encryption_choice::inherit;
      const bool is_same_kind = is_undecided || (known.encryption == encryption_choice::on) == record_.encrypted;
      at.content = known.id;
      if (is_whole && is_same_kind && known.use == content_use::promise)
        WEIR_CHECK(place_if_needed(known, at, !record_.encrypted));
    }
    if (placed_.size() == before) // also if its contents were removed: the same bytes may have been added again since
      add_unknown(at);
    return {};
  }

  /// Leaves a content where it is if providers have that piece.
  status place_if_needed(const content& before, const placement& at, bool is_claim) {
    if (before.state == content_state::removed || before.state == content_state::failed)
      return {};
    WEIR_TRY(const auto places, places_of(*state_, before.id));
    const auto previous = std::ranges::find(places.parts, at.part, &placement::part);
    if (!places.parts.empty() && places.parts.front().parts != at.parts)
      return {};
    if (previous != places.parts.end() && c_.is_stored(previous->piece)) {
      // `weir reencrypt` changes the content only after its new piece is written.
      if (!record_.encrypted || before.encryption == encryption_choice::on || at.parts != 1 || places.old)
        return {};
      auto old = *previous;
      old.part = old_part;
      c_.writer.batch().add(old);
    }
    if (is_claim && places.old && c_.is_stored(places.old->piece))
      return {};
    c_.writer.batch().put(at, previous == places.parts.end() ? nullptr : &*previous);
    if (!placed_.insert(before.id).second)
      return {};
    auto after = before;
    if (after.state < content_state::packed)
      reach(after, content_state::packed, record_.created_at, c_.chain.time);
    after.unverified = after.unverified || is_claim;
    after.problem = {};
    after.failing_since = no_epoch;
    if (record_.encrypted)
      after.encryption = encryption_choice::on;
    c_.writer.batch().put(after, &before);
    if (!after.terms.own) {
      record_.copies = std::max(record_.copies, after.copies);
      record_.providers = after.providers;
    }
    return {};
  }

  void add_unknown(const placement& at) {
    if (!unknown_roots_.insert(at.root).second)
      return;
    add_unknown_content(c_, at);
    ++unknown_.contents;
  }

  const step_context& c_;
  remote_piece& remote_;
  piece record_;
  std::shared_ptr<const records::reader> state_;
  std::set<content_id> placed_;
  std::set<cid> roots_, unknown_roots_;
  unknown_piece unknown_;
};

/// Whether the catalog has the piece as removed from all providers, so that its warm copies were made afterwards.
result<bool> was_stored_again(const records::reader& state, const piece& known, const remote_piece& remote) {
  if (known.state != piece_state::retired || known.catalog.exists() || !remote.has_only_warm_copies()
      || remote.is_only_in_vaults())
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, known.cid));
  return std::ranges::none_of(deals, [](const deal& d) { return d.is_warm() && (is_good(d.state) || d.warm.rented); });
}

} // namespace

piece record_of_remote_piece(const step_context& c, const remote_piece& remote) {
  piece p;
  p.cid = remote.id;
  p.padded_size = remote.padded_size;
  p.payload_size = p.unpadded_size();
  p.root = remote.root.empty() ? remote.id : remote.root;
  p.copies = 0;
  p.local = false;
  p.segments = 1;
  p.created_at = remote.deals.empty() ? c.chain.head : std::min(c.chain.head, remote.deals.front().start);
  p.created = c.chain.time;
  if (remote.kind == piece_kind::encrypted)
    set_envelope(p, remote.envelope, remote.seed);
  p.uncompressed_size = remote.frames ? remote.plain_size() : 0;
  p.catalog = remote.part;
  if (!remote.deals.empty() && remote.has_only_warm_copies())
    p.providers.storage = storage_choice::warm;
  return p;
}

void add_unknown_content(const step_context& c, placement at) {
  const auto& remote = c.pieces.all().at(at.piece);
  content made;
  made.id = content_id{make_uuid()};
  made.owner = operator_owner;
  made.cid = at.root;
  made.name = at.root.text();
  made.copies = c.renew_unknown ? static_cast<std::uint32_t>(c.pieces.providers().ranked(remote.deals).size()) : 0;
  if (remote.has_only_warm_copies())
    made.providers.storage = storage_choice::warm;
  made.local = false;
  made.unverified = true;
  made.created_at = c.chain.head;
  made.created = c.chain.time;
  made.encryption = remote.kind == piece_kind::encrypted ? encryption_choice::on : encryption_choice::inherit;
  for (const auto state : {content_state::stored, content_state::packed})
    reach(made, state, c.chain.head, c.chain.time);
  at.content = made.id;
  at.part = 0;
  at.parts = 1;
  c.writer.batch().add(made).add(at);
}

status adopt_pieces(const step_context& c) {
  // Headers come before roots because they name contents. A copy of a piece has later deals than the original.
  std::vector<remote_piece*> order;
  for (auto& [id, remote] : c.pieces.all())
    order.push_back(&remote);
  std::ranges::sort(order, {}, [](const remote_piece* p) {
    return std::tuple{!p->part.exists(), p->deals.front().id, p->deals.front().sector};
  });
  for (auto* remote : order) {
    const auto state = c.writer.state();
    WEIR_TRY(auto known, state->find<piece>(remote->id));
    if (known) {
      WEIR_TRY(const bool is_back, was_stored_again(*state, known->value, *remote));
      if (is_back)
        known.reset();
    }
    if (known) {
      WEIR_TRY(const auto packed, state->find<bucket>(known->value.bucket));
      if (!packed || packed->value.state == bucket_state::complete)
        continue;
    }
    c.chain.progress("Listing piece " + remote->id.text());
    piece_adopter adopter{c, *remote, known ? known->value : record_of_remote_piece(c, *remote)};
    WEIR_CHECK(adopter.adopt(known.has_value()));
  }
  for (auto* remote : order) {
    const auto state = c.writer.state();
    WEIR_TRY(const auto record, state->get<piece>(remote->id));
    WEIR_TRY(const auto placed, state->keys<records::piece_contents>(remote->id));
    if (record.value.state != piece_state::retired && placed.empty())
      WEIR_CHECK(piece_adopter(c, *remote, record.value).adopt_unclaimed());
  }
  return {};
}

} // namespace weir::recovery
