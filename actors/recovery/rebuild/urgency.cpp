// What the user has to act on after a recovery: copies that end soon, and data that no provider returns.
#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/collections/tables.hpp"
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "messages/types/times.hpp"
#include "messages/types/varint.hpp"
#include "messages/types/warm_errors.hpp"
#include "storage/car/car_header.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/pieces/car_spacer.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

constexpr epoch_delta ending_copies_warning = 30 * epochs_per_day;
/// Keeps the date of a large deposit printable.
constexpr epoch_delta max_funded_epochs = epochs_per_day * 365 * 100;

bool has_active_copy(const remote_piece& p) {
  return std::ranges::any_of(p.deals, [](const chain_deal& d) { return d.sector_start != no_epoch; });
}

/// Reads the length-prefixed section of a CAR at `offset`, and moves that to the next one.
result<bytes> read_car_section(const encrypted::range_reader& read, std::uint64_t& offset, std::uint64_t end) {
  constexpr std::uint64_t max_varint_size = 10, max_section_size = 8 << 20;
  bytes section(std::min(max_varint_size, end - offset));
  WEIR_CHECK(read(offset, section));
  bytes_view rest = section;
  const auto size = take_varint(rest).value_or(0);
  offset += section.size() - rest.size();
  if (size == 0 || size > std::min(max_section_size, end - offset))
    return fail(errc::malformed, "The piece has no CAR at this offset.");
  section.resize(size);
  WEIR_CHECK(read(offset, section));
  offset += size;
  return section;
}

status verify_first_block(const encrypted::range_reader& read, std::uint64_t offset, std::uint64_t end) {
  WEIR_TRY(const auto header, read_car_section(read, offset, end));
  WEIR_CHECK(decode_car_header(header));
  for (bool may_be_spacer = true; offset < end; may_be_spacer = false) {
    WEIR_TRY(const auto frame, read_car_section(read, offset, end));
    bytes_view data = frame;
    WEIR_TRY(const auto id, cid::take(data));
    if (!may_be_spacer || id != car_spacer_cid())
      return verify_block(id, data);
  }
  return {};
}

class urgency_check {
public:
  explicit urgency_check(const step_context& c) : c_{c}, state_{c.writer.state()} {}

  status read_warm_account(const eth_address& payer) {
    if (c_.search.warm_copies().empty())
      return {};
    auto read = c_.chain.get_warm_account(payer);
    if (!read && warm::is_broken_getter(read.error())) {
      c_.found.warn("unknown-warm-funds",
                    "The funds of warm storage cannot be read, so its copies may end at any time. "
                        + read.error().message);
      return {};
    }
    WEIR_TRY(const auto account, std::move(read));
    warm::price_list usual;
    usual.lockup_epochs = warm::epochs_per_month;
    WEIR_TRY(const auto prices, warm::unless_broken(c_.chain.get_warm_prices(), usual));
    const auto funded_until = std::min(account.funded_until, c_.chain.head + max_funded_epochs);
    rent_ends_ = std::max(funded_until + prices.lockup_epochs, c_.chain.head);
    if (funded_until < c_.chain.head + warm::funds_warning)
      c_.found.warn("low-warm-funds", "The rent of the warm copies is funded until " + date_of(funded_until)
                                          + ". After that, providers can end them. Start the node, and run `weir "
                                            "resume`. `weir warm` then shows what to send, and where.");
    // The catalog lacks later deposits. Its dates would raise an alarm and fetch pieces back at the first start.
    const bool has_rent = !account.rent_per_epoch.zero();
    return c_.writer.change_each<warm::account_record>([&](warm::account_record& known) {
      known.top_up_by = has_rent ? funded_until : no_epoch;
      known.kept_until = has_rent ? funded_until + prices.lockup_epochs : no_epoch;
      known.costs.runs_out_at = no_epoch;
      known.problem = {};
      return true;
    });
  }

  status check_piece(const piece& p) {
    WEIR_TRY(const auto sample, first_needed_placement(p));
    if (!sample)
      return {};
    if (!c_.is_stored(p.cid))
      return check_absent_piece(p);
    const auto& remote = c_.pieces.all().at(p.cid);
    if (remote.is_only_in_vaults())
      ++vault_pieces_;
    else if (const auto end = last_copy_end(remote); c_.found.kept_until == no_epoch || end < c_.found.kept_until)
      c_.found.kept_until = end;
    if (has_active_copy(remote))
      samples_.emplace(p.cid, *sample);
    return {};
  }

  status read_samples() {
    std::vector<remote_piece*> sampled;
    sampled.reserve(samples_.size());
    for (const auto& entry : samples_)
      sampled.push_back(&c_.pieces.all().at(entry.first));
    std::mutex mutex;
    return c_.pieces.for_each("Checking piece", sampled, [&](const remote_piece& p) {
      if (!is_readable(p, samples_.at(p.id))) {
        const std::lock_guard lock{mutex};
        unreadable_.insert(p.id);
      }
      return status{};
    });
  }

  status finish() {
    auto& found = c_.found;
    found.unreadable_pieces = unreadable_;
    for (const auto& id : unreadable_)
      WEIR_CHECK(list_unreadable_contents(id));
    if (found.unreadable_count > 0)
      found.warn("unreadable-data", (c_.chain.has_chain ? "Contents with active copies that no provider returns: "
                                                        : "Contents in pieces that cannot be read: ")
                                        + std::to_string(found.unreadable_count)
                                        + ". Keep any other copy that you have of them.");
    if (vault_pieces_ > 0 && c_.chain.has_chain)
      found.warn("only-in-vault", "Pieces that only a vault has: " + std::to_string(vault_pieces_)
                                      + ". Keep it attached. After `weir resume`, the node places them again.");
    if (ended_pieces_ > 0)
      found.warn("ended-copies", "Pieces whose copies have all ended: " + std::to_string(ended_pieces_)
                                     + ". Their contents are listed as lost.");
    if (removed_pieces_ > 0)
      found.warn("removed-copies", "Warm pieces that a node with this seed removed after the catalog was written: "
                                       + std::to_string(removed_pieces_)
                                       + ". Their contents are listed as lost, but were probably deleted or pruned.");
    const auto should_be_readable = [this](const cid& id) {
      return c_.is_stored(id) && has_active_copy(c_.pieces.all().at(id));
    };
    const auto is_vault_damage = [](const warning& w) { return w.code.starts_with("damaged-"); };
    found.has_read_failures = std::ranges::any_of(found.warnings, is_vault_damage) || found.unreadable_count > 0
                              || ended_pieces_ > 0 || std::ranges::any_of(found.missing_parts, should_be_readable);
    if (rent_ends_ == no_epoch && !c_.search.warm_copies().empty())
      found.kept_until = no_epoch;
    if (found.kept_until == no_epoch)
      return {};
    found.kept_until_time = time_of(found.kept_until);
    if (found.kept_until < c_.chain.head + ending_copies_warning)
      found.warn("ending-copies", "The last copy of some data ends at " + date_of(found.kept_until)
                                      + ", and nothing is renewed while payments are paused. Do not wait: start the "
                                        "node, run `weir resume`, and fetch a local copy with `weir restore`.");
    return {};
  }

private:
  unix_ms time_of(epoch at) const { return unix_ms{c_.chain.time.value + (at - c_.chain.head) * epoch_seconds * 1000}; }
  std::string date_of(epoch at) const { return time_text(std::int64_t{time_of(at).value / 1000}); }

  static bool is_user_data(const content& record) {
    return record.state != content_state::removed && record.owner != catalog_owner;
  }

  /// Nothing if the piece has only contents that were removed, have moved on, or are meant to lapse.
  result<std::optional<placement>> first_needed_placement(const piece& p) const {
    WEIR_TRY(const auto keys, state_->keys<records::piece_contents>(p.cid));
    for (const auto& [piece_id, id, part] : keys) {
      WEIR_TRY(const auto record, state_->find<content>(id));
      if (part == old_part || !record || !is_user_data(record->value)
          || (record->value.copies == 0 && !c_.is_stored(p.cid)))
        continue;
      WEIR_TRY(const auto at, state_->get<placement>({id, part}));
      return std::optional{at.value};
    }
    return std::optional<placement>{};
  }

  status check_absent_piece(const piece& p) {
    WEIR_TRY(const auto deals, deals_of_piece(*state_, p.cid));
    const auto has_ended = [](const deal& d) {
      return d.state == deal_state::expired || d.state == deal_state::slashed;
    };
    if (std::ranges::any_of(deals, has_ended))
      ++(was_removed_by_payer(deals) ? removed_pieces_ : ended_pieces_);
    return {};
  }

  /// Whether the last copies have left data sets that still run, which takes the payer's signature.
  bool was_removed_by_payer(const std::vector<deal>& deals) const {
    const auto has_vanished = [](const deal& d) {
      return d.state == deal_state::slashed && d.problem.code == errc::not_found;
    };
    const auto has_running_set = [this](const deal& d) {
      return std::ranges::any_of(c_.search.warm_sets(), [&d](const warm::stored_set& listed) {
        return listed.set.id == d.warm.data_set && listed.set.end == no_epoch;
      });
    };
    const auto may_be_lost = [&](const deal& d) { return !d.is_warm() || (has_vanished(d) && !has_running_set(d)); };
    return std::ranges::any_of(deals, has_vanished) && std::ranges::none_of(deals, may_be_lost);
  }

  /// A deal that is not active yet may never become so, and counts only if there is no other copy.
  epoch last_copy_end(const remote_piece& p) const {
    auto end = c_.chain.head;
    const bool has_active = has_active_copy(p);
    for (const auto& d : p.deals)
      if (d.id != deal_id{} && (d.sector_start != no_epoch || !has_active))
        end = std::max(end, d.end);
    if (const auto copies = c_.search.warm_copies().find(p.id); copies != c_.search.warm_copies().end())
      for (const auto& copy : copies->second)
        end = std::max(end, copy.in->set.end == no_epoch ? rent_ends_ : copy.in->set.end);
    return end;
  }

  /// The search has read and verified both ends of an encrypted piece, but nothing of a plain one.
  bool is_readable(const remote_piece& p, const placement& sample) const {
    if (p.is_damaged)
      return false;
    if (p.kind != piece_kind::plain)
      return p.kind == piece_kind::encrypted && (p.problem.empty() || !p.directory.entries.empty());
    auto& providers = c_.pieces.providers();
    const auto end = sample.length > 0 ? sample.offset + sample.length : p.unpadded_size();
    for (const auto& id : providers.ranked(p.deals)) {
      const auto verified = verify_first_block(providers.reader(id, p.id), sample.offset, end);
      if (verified)
        return true;
      providers.blame(id, verified.error());
    }
    return false;
  }

  /// A content in several unreadable pieces is listed for the first.
  status list_unreadable_contents(const cid& piece_id) {
    const auto is_unreadable = [this](const placement& at) { return unreadable_.contains(at.piece); };
    WEIR_TRY(const auto keys, state_->keys<records::piece_contents>(piece_id));
    for (const auto& [in_piece, id, part] : keys) {
      WEIR_TRY(const auto record, state_->find<content>(id));
      WEIR_TRY(const auto places, places_of(*state_, id));
      const auto first = std::ranges::find_if(places.parts, is_unreadable);
      if (!record || !is_user_data(record->value) || first == places.parts.end() || first->part != part
          || ++c_.found.unreadable_count > report::max_listed_lost)
        continue;
      WEIR_TRY(auto name, name_of(record->value));
      c_.found.unreadable.push_back({id, record->value.owner, std::move(name)});
    }
    return {};
  }

  result<std::string> name_of(const content& record) const {
    WEIR_TRY(const auto entries, collections::entries_of(*state_, record.id));
    if (entries.empty())
      return record.name;
    WEIR_TRY(const auto holder, collections::get_collection(*state_, entries.front().collection));
    return holder.value.name + (entries.front().path.starts_with('/') ? "" : "/") + entries.front().path;
  }

  const step_context& c_;
  std::shared_ptr<const records::reader> state_;
  epoch rent_ends_ = no_epoch;
  std::map<cid, placement> samples_; ///< of the pieces to read
  std::set<cid> unreadable_;
  std::uint64_t ended_pieces_ = 0, removed_pieces_ = 0, vault_pieces_ = 0;
};

} // namespace

status assess_urgency(const step_context& c, const eth_address& warm_payer) {
  WEIR_CHECK(c.writer.commit());
  urgency_check check{c};
  WEIR_CHECK(check.read_warm_account(warm_payer));
  WEIR_CHECK(
      c.writer.for_each<piece>([&check](const records::reader&, const piece& p) { return check.check_piece(p); }));
  WEIR_CHECK(check.read_samples());
  return check.finish();
}

} // namespace weir::recovery
