#include "actors/recovery/rebuild/rebuild.hpp"

#include "actors/model/deals/unrecorded_deals.hpp"
#include "actors/recovery/rebuild/history_choice.hpp"
#include "actors/recovery/rebuild/node_choice.hpp"
#include "actors/recovery/rebuild/part_replay.hpp"
#include "actors/recovery/rebuild/part_selection.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "messages/types/times.hpp"
#include "storage/ethereum/account.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/records/engine/usage_recount.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// The node looks for deals that were published this long before the recovery, or later.
constexpr epoch_delta max_explorer_lag = 240;

std::string part_time_text(const catalog_part& part) {
  return time_text(std::int64_t{part.time.value / 1000});
}

class node_rebuilder {
public:
  node_rebuilder(const sources& from, const rebuild_options& options, std::filesystem::path folder, seed_keys keys)
      : from_{from}, options_{options}, folder_{std::move(folder)}, search_{from}, pieces_{from, std::move(keys)},
        history_{options} {}

  result<rebuilt_node> run(const filecoin::key_line& line, const eth_address& warm_payer) {
    if (from_.has_chain)
      from_.progress("Listing the warm copies");
    WEIR_CHECK(search_.add_warm_payer(warm_payer));
    for (const auto& url : options_.provider_urls)
      WEIR_CHECK(search_.add_provider_url(url));
    node_choice node{search_, from_.head, options_.node_tag};
    WEIR_CHECK(node.apply_wanted());
    if (from_.has_chain)
      WEIR_CHECK(find_first_deals(line, warm_payer));
    // The catalog names further addresses, deals and keys, and those can lead to a newer part.
    for (bool again = true; again;) {
      WEIR_CHECK(pieces_.probe(search_));
      const auto replayed = replay_newest();
      if (!replayed && !lost_a_part())
        return replayed.error();
      WEIR_TRY(again, replayed ? follow_records() : result<bool>{true});
      if (!again) {
        WEIR_TRY(again, history_.confirm());
      }
      if (!again) {
        WEIR_TRY(again, review_catalog(node));
      }
    }
    WEIR_CHECK(check_findings(warm_payer));
    node.warn(found_);
    WEIR_CHECK(warn_of_gaps());
    from_.progress(from_.has_chain ? "Adopting the deals" : "Adopting the pieces");
    batch_writer writer{*store_, from_.time};
    const step_context c{from_,      search_,          pieces_, writer, found_, options_.renew_unknown,
                         node.tag(), history_.chosen()};
    WEIR_CHECK(adopt_name_lists(c, plan_.pieces));
    WEIR_CHECK(adopt_datasets(c, folder_));
    WEIR_CHECK(adopt_pieces(c));
    WEIR_CHECK(place_duplicates(c));
    WEIR_CHECK(reverse_uncounted_deletions(c));
    WEIR_CHECK(settle_stretches(c));
    WEIR_CHECK(settle_contents(c));
    WEIR_CHECK(settle_vaults(c, options_.is_quick));
    WEIR_CHECK(settle_deals(c));
    WEIR_CHECK(settle_indexes(c));
    WEIR_CHECK(check_files(c, folder_));
    WEIR_TRY(const auto keys, restore_wallets(c, line));
    WEIR_CHECK(assess_urgency(c, warm_payer));
    WEIR_CHECK(settle_runs(c));
    WEIR_CHECK(start_generation(c, history_.is_overridden()));
    warn_of_unreadable_pieces();
    warn_of_refusals();
    WEIR_TRY(found_.of_operator, credentials::list_operator_credentials(*store_->snapshot(), from_.time));
    if (from_.has_chain)
      WEIR_CHECK(read_events_after(*store_, std::max(epoch{0}, from_.head - max_explorer_lag)));
    store_.reset();
    WEIR_CHECK(records::mark_usage_stale(folder_ / "records")); // rows came in any order
    found_.fetched_bytes = pieces_.providers().fetched_bytes();
    return rebuilt_node{std::move(found_), keys};
  }

private:
  /// Fails with the reason if the words' account of Warm Storage is on chain. Call it when nothing was found.
  status check_no_warm_account(const eth_address& payer) const {
    const auto id = from_.lookup_id(payer.to_filecoin());
    if (!id)
      return id.error().code == errc::not_found ? status{} : status{id.error()};
    const auto known = "The words are right: their account " + ethereum::address_text(payer) + " exists on the chain '"
                       + from_.network;
    if (!search_.has_warm_storage())
      return fail(errc::not_found, known
                                       + "'. But this endpoint cannot list warm copies, and no live deal was found. "
                                         "Pass a --chain that serves eth_call.");
    return fail(errc::not_found,
                known
                    + "'. But the addresses of these seed words have no live deal and no warm copy. Providers delete "
                      "warm data once its rent has ended, or has been unpaid for 30 days. To restore only the funds, "
                      "start a node and run `weir wallet restore`. If an imported address paid for market deals, name "
                      "one of them with --deal.");
  }

  status find_first_deals(const filecoin::key_line& line, const eth_address& warm_payer) {
    from_.progress("Looking up the addresses of the seed");
    WEIR_CHECK(search_.add_seed(line));
    if (options_.first_deal != deal_id{}) {
      WEIR_CHECK(search_.add_deal(options_.first_deal));
      const auto named = search_.deals().find(options_.first_deal);
      if (named == search_.deals().end() || !is_live(named->second, from_))
        return fail(errc::not_found, "The chain has no live deal with this id. Check --deal and --chain.",
                    std::to_string(options_.first_deal.value));
      WEIR_TRY(const auto client, from_.account_key(named->second.client));
      WEIR_CHECK(search_.add_client(client));
    }
    if (search_.clients().empty() && search_.warm_sets().empty() && from_.vaults.empty()) {
      WEIR_CHECK(check_no_warm_account(warm_payer));
      return fail(errc::not_found, "No address of these seed words exists on the chain '" + from_.network
                                       + "'. Check the words and --chain. If an imported address paid for the deals, "
                                         "name one of them with --deal.");
    }
    from_.progress("Listing the deals");
    return search_.list_new_clients();
  }

  /// A part that could not be read has left the list, so another round can do without it.
  bool lost_a_part() { return history_.usable_parts(pieces_).size() < parts_.size(); }

  status replay_newest() {
    WEIR_CHECK(history_.update(pieces_));
    parts_ = history_.usable_parts(pieces_);
    replay_plan plan;
    found_.newest = {};
    if (const auto& newest = history_.chosen().start) {
      const auto start = *newest;
      WEIR_TRY(const auto header, pieces_.read_header(pieces_.carrier(start.piece)));
      found_.network = header.network;
      found_.is_read_only = !from_.has_chain && !header.network.empty();
      for (const auto& earlier : header.earlier)
        for (const auto id : earlier.deals)
          WEIR_CHECK(search_.add_deal(id));
      WEIR_CHECK(pieces_.probe(search_));
      parts_ = history_.usable_parts(pieces_);
      plan = plan_replay(parts_, start, header.earlier);
      found_.newest = start.part;
    }
    const bool is_applied = store_ && plan.pieces == plan_.pieces;
    plan_ = std::move(plan);
    if (!is_applied) {
      store_.reset();
      WEIR_TRY(store_, replay_parts(from_, pieces_, plan_.pieces, folder_));
    }
    return {};
  }

  /// Returns whether the records have led to new deals, keys or name lists.
  result<bool> follow_records() {
    const auto state = store_->snapshot();
    const auto known_deals = search_.deals().size();
    WEIR_CHECK(search_.add_recorded(*state));
    WEIR_TRY(auto keys, with_retired_keys(*state, pieces_.current_keys()));
    const bool has_new_keys = pieces_.set_keys(std::move(keys));
    if (has_new_keys || search_.deals().size() > known_deals)
      return true;
    std::vector<remote_piece*> unknown;
    for (auto& [id, p] : pieces_.all()) {
      WEIR_TRY(const auto known, state->find<piece>(id));
      if (!known && !p.list)
        unknown.push_back(&p);
    }
    pieces_.probe_lists(unknown);
    return std::ranges::any_of(unknown, [](const remote_piece* p) { return p->list.has_value(); });
  }

  /// Checks what the replayed records rest on. Returns whether the parts have to be chosen again.
  result<bool> review_catalog(node_choice& node) {
    const auto state = store_->snapshot();
    WEIR_TRY(const bool has_wrong_root, pieces_.verify_warm_roots(*state));
    if (has_wrong_root) {
      store_.reset(); // the same pieces may have other parts now
      return true;
    }
    WEIR_TRY(const bool is_other, node.is_other_catalog(*state));
    if (!is_other)
      return node.apply_catalog(*state, found_.newest.exists());
    history_.exclude_chosen();
    return true;
  }

  /// Empty if the registry or an option has the URL of each holder.
  std::string unlisted_providers_text() const {
    std::set<std::string> names;
    for (const auto& each : search_.warm_sets())
      if (each.provider.url.empty() && !each.pieces.empty())
        names.insert(" " + ethereum::address_text(each.set.provider_account) + " (" + each.provider.name + ")");
    std::string text;
    for (const auto& name : names)
      text += name;
    return text.empty() ? text
                        : " The registry has no URL of these providers:" + text
                              + ". If you know one, pass it with --provider-url.";
  }

  status check_findings(const eth_address& warm_payer) {
    const auto& all = pieces_.all();
    if (all.empty() && !from_.vaults.empty() && !found_.newest.exists())
      return fail(errc::not_found, "The vault has neither a piece nor a readable catalog.");
    if (all.empty() && from_.vaults.empty()) {
      WEIR_CHECK(check_no_warm_account(warm_payer));
      return fail(errc::not_found, "The addresses of these seed words have no live deal on the chain '" + from_.network
                                       + "'. To restore only their funds, start a node and run `weir wallet restore`.");
    }
    if (found_.newest.exists())
      return {};
    // Going on would start a catalog without names, so a part that may only be out of reach stops the recovery.
    const auto is_hidden = [](const auto& entry) {
      const auto& p = entry.second;
      return p.kind == piece_kind::unreadable || (p.kind == piece_kind::encrypted && !p.problem.empty());
    };
    if (const auto hidden = std::ranges::find_if(all, is_hidden); hidden != all.end() && !options_.accept_no_catalog)
      return fail(errc::unreachable, "No catalog was found, and piece " + hidden->first.text()
                                         + " may have it but cannot be read. " + hidden->second.problem
                                         + unlisted_providers_text() + " Try again later, or pass --without-catalog.");
    if (!from_.list_deals)
      return fail(errc::not_found, "The piece of this deal has no catalog that opens with these words. Check the "
                                   "words, name another deal, or add --explorer.");
    found_.warn("no-catalog", "No catalog was found, so files have the names that they had when they were packed. The "
                              "contents of pieces without a name list are named by their CIDs.");
    return {};
  }

  status warn_of_gaps() {
    found_.parts = plan_.pieces.size();
    for (const auto& missing : plan_.missing) {
      found_.missing_parts.push_back(missing.piece);
      if (!is_piece_cid_v1(missing.piece)) // `settle_vaults` names the file
        continue;
      found_.warn("missing-part",
                  "The part of the catalog in piece " + missing.piece.text() + " cannot be read. It has "
                      + (missing.part.is_base() || missing.part.segment > 0 ? "the records" : "the changes") + " up to "
                      + part_time_text(missing.part)
                      + ": names from that time can be missing, and what was removed can be back.");
    }
    if (!found_.newest.is_complete())
      found_.warn("incomplete-catalog", "Only the first pieces of the catalog were found, so records of any age can be "
                                        "missing. If deals are not active yet, repeat the recovery later.");
    WEIR_CHECK(history_.describe(*store_->snapshot(), found_));
    if (!search_.has_warm_storage())
      found_.warn("missing-warm-copies",
                  "The seed's Ethereum account is in use, but the chain node does not serve the Ethereum API, so no "
                  "warm copies were looked for. If the node had any, repeat the recovery through a gateway.");
    if (const auto text = unlisted_providers_text(); !text.empty())
      found_.warn("unlisted-providers", "Some copies could not be asked for." + text);
    if (search_.is_market_unlisted())
      found_.warn("missing-deals", "The chain node does not list the market's deals, so only warm copies and the deals "
                                   "that the catalog names were found. If the node made market deals, repeat the "
                                   "recovery with --explorer.");
    if (!from_.list_deals)
      found_.warn("single-deal", "The recovery started from one deal, so newer parts of the catalog may exist. Deals "
                                 "that the catalog does not name were not found, and would be bought again. If you "
                                 "can, repeat it with --explorer or with a chain node that lists the market's deals.");
    for (const auto& [id, key] : search_.clients()) {
      WEIR_TRY(const auto unexplained, search_.unexplained_funds(id));
      if (!unexplained.zero())
        found_.warn("missing-deals", "The market has locked " + unexplained.fil() + " of " + filecoin::to_text(key)
                                         + " for deals that were not found. The list of deals is incomplete, or the "
                                           "old node still runs. Repeat the recovery before you resume payments.");
    }
    return {};
  }

  void warn_of_unreadable_pieces() {
    const auto count = std::ranges::count_if(found_.unknown, [](const auto& p) { return !p.problem.empty(); });
    if (count > 0)
      found_.warn("unreadable-pieces",
                  "Pieces that the catalog does not know could not be read: " + std::to_string(count)
                      + ". They can hold a newer catalog, and contents that are listed as lost. If their deals are "
                        "not active yet or their providers are down, repeat the recovery later.");
  }

  void warn_of_refusals() {
    for (const auto& vault : from_.vaults) {
      const std::lock_guard lock{vault.refused->mutex};
      if (vault.refused->pieces.empty())
        continue;
      found_.has_refusals = true;
      found_.warn("refused-read", "Pieces that the vault " + vault.place
                                      + " did not return: " + std::to_string(vault.refused->pieces.size()) + ". "
                                      + vault.refused->first_reason
                                      + " Repeat the recovery when it does, before you start the node.");
    }
  }

  const sources& from_;
  const rebuild_options& options_;
  std::filesystem::path folder_;
  deal_search search_;
  remote_pieces pieces_;
  history_choice history_;
  std::vector<found_part> parts_;
  replay_plan plan_;
  std::unique_ptr<records::record_store> store_;
  report found_;
};

/// Whether a piece that was listed could not be read, or one that the catalog names was not listed.
bool may_have_met_a_change(const result<rebuilt_node>& outcome) {
  if (!outcome)
    return outcome.error().code == errc::unreachable || outcome.error().code == errc::not_found;
  const auto& found = outcome->found;
  return found.has_read_failures || !found.missing_parts.empty()
         || std::ranges::any_of(found.unknown, [](const auto& p) { return !p.problem.empty(); });
}

} // namespace

result<rebuilt_node> rebuild(const std::string& words, const sources& from, const rebuild_options& options,
                             const std::filesystem::path& folder) {
  WEIR_TRY(const auto line, filecoin::key_line::of(words));
  WEIR_TRY(const auto payer_key, ethereum::account_key(words));
  const auto payer = ethereum::address_of(payer_key);
  std::set<std::pair<std::uint64_t, std::uint64_t>> listed; // the sets and ids of the last listing
  auto watched = from;
  for (std::size_t i = 0; i < watched.vaults.size(); ++i) {
    from.progress("Reading the vault " + watched.vaults[i].place);
    WEIR_TRY(const auto keys, keys_from_words(words));
    WEIR_CHECK(list_vault(watched.vaults[i], i, keys, options.at));
  }
  drop_older_copies(watched.vaults, from.progress);
  if (!watched.vaults.empty())
    watched.providers = link_with_vaults(from.providers, watched.vaults);
  watched.list_warm_sets = [&](const eth_address& of) {
    auto sets = from.list_warm_sets(of);
    listed.clear();
    for (const auto& each : sets.value_or({}))
      for (const auto& stored : each.pieces)
        listed.emplace(each.set.id, stored.id);
    return sets;
  };
  constexpr int max_attempts = 4;
  for (int attempt = 1;; ++attempt) {
    WEIR_TRY(auto keys, keys_from_words(words));
    auto outcome = node_rebuilder{watched, options, folder, std::move(keys)}.run(line, payer);
    const auto used = std::exchange(listed, {});
    if (attempt == max_attempts || used.empty() || !may_have_met_a_change(outcome) || !watched.list_warm_sets(payer)
        || listed == used)
      return outcome;
    from.progress("The warm copies have changed meanwhile, so the recovery starts again");
  }
}

} // namespace weir::recovery
