#include "node/operations/resolve/name_recovery.hpp"

#include "actors/datasets/dataset_requests.hpp"
#include "actors/model/contents/entry_content.hpp"
#include "actors/model/encryption/seed_words.hpp"
#include "actors/model/verdict/collection_sets.hpp"
#include "node/operations/core/evidence.hpp"
#include "storage/datasets/name_escape.hpp"

namespace weir::api {

void name_recovery::describe(schema::builder& f) {
  f.named("NameRecovery");
  f("recoverable", recoverable, "The seed words would bring all of it back under its present names.");
  f("missing", missing, "The number of names that providers lack. Deletions that they lack count as one.");
  f("waiting", waiting, "The number of further names whose data has no active deals yet.");
  f("examples", examples, "The first 20 of the missing names.");
  f("keptUntil", kept_until, "When the catalog's deals end, if the names rest on it.");
  f("detail", detail);
  f("fix", fix);
  f("lacksWords", lacks_words, "The seed words were never shown, so nothing is recoverable.").omit_empty();
}

result<std::unique_ptr<name_recovery_check>> name_recovery_check::open(const context& c, const records::reader& state,
                                                                       const resolved_name& name) {
  const auto& actors = c.node->actors;
  WEIR_TRY(const auto settings, effective_archive_settings(state, actors.archive.get()));
  WEIR_TRY(const auto seeds,
           settings.encrypt || settings.has_catalog() ? std::set<std::string>{} : seeds_in_use(state));
  WEIR_TRY(auto unshown, find_unshown_words(state, actors.archive.get(), seeds));
  const bool is_demo = c.node->options.is_simulated && !settings.has_catalog() && !unshown.any();
  if (is_demo || name.kind == "pin" || name.kind == "cid")
    return std::unique_ptr<name_recovery_check>{};
  WEIR_TRY(auto review, recovery::review_catalog(*c.node->commits.records, state, *actors.archive, *actors.stopping));
  return std::make_unique<name_recovery_check>(c, state, name, std::move(review), std::move(unshown));
}

name_recovery_check::name_recovery_check(const context& c, const records::reader& state, const resolved_name& name,
                                         recovery::catalog_review review, problem unshown_words)
    : c_{c}, state_{state}, name_{name}, review_{std::move(review)}, unshown_words_{std::move(unshown_words)},
      coverage_{*c.node->commits.records, state, review_, *c.node->actors.stopping}, assess_{state, evidence_for(c)} {}

status name_recovery_check::count(bool is_covered, const content_id& id, const std::string& label) {
  constexpr std::size_t max_examples = 20;
  if (is_covered)
    return {};
  WEIR_TRY(const auto record, content_of_entry(state_, id));
  WEIR_TRY(const bool waits, waits_for_deals(record));
  ++(waits ? found_.waiting : found_.missing);
  if (!waits && !label.empty())
    examples_.insert(label);
  if (examples_.size() > max_examples)
    examples_.erase(std::prev(examples_.end()));
  return {};
}

result<bool> name_recovery_check::waits_for_deals(const content& c) {
  WEIR_TRY(const auto safety, assess_(c));
  return safety.verdict == data_verdict::in_progress || safety.verdict == data_verdict::unprotected;
}

status name_recovery_check::add_set(const records::stored<collection>& parent, const records::content_set& set,
                                    const records::collection_share& share) {
  if (set.is_group()) {
    // A member's placement is no newer than its joining, which wrote the share.
    WEIR_TRY(const bool is_covered, coverage_.covers_group(set.sample.id, std::min(share.rev, parent.rev), share.rev));
    if (is_covered)
      return {};
    WEIR_TRY(const bool waits, waits_for_deals(set.sample));
    WEIR_TRY(const bool may_cover, coverage_.may_cover_piece(set.group_piece));
    if (waits && !may_cover) {
      found_.waiting += share.entries;
      return {};
    }
  }
  return each_entry_in_set(state_, parent.value.id, set, [this](const collection_entry& entry) -> result<bool> {
    WEIR_CHECK(add_entry(entry));
    return true;
  });
}

status name_recovery_check::add_entry(const collection_entry& entry) {
  WEIR_TRY(const bool is_covered, coverage_.covers_entry(entry, name_.time));
  return count(is_covered, entry.content, entry.path);
}

status name_recovery_check::add_content(const content_id& id) {
  WEIR_TRY(const bool is_covered, name_.kind == "content" ? coverage_.covers_content(id) : coverage_.covers_data(id));
  WEIR_TRY(const bool is_found, coverage_.finds_pieces(id));
  finds_all_pieces_ = finds_all_pieces_ && is_found;
  return count(is_covered, id, {});
}

result<bool> name_recovery_check::covers_name() {
  if (name_.kind == "collection")
    return coverage_.covers_folder(collection_id{name_.id}, name_.path);
  if (name_.kind == "ffs")
    return coverage_.covers_record(table_id::ffs_cids,
                                   records::encode_key(std::tuple{ffs::instance_of(name_.owner), name_.cid}));
  if (name_.kind != "dataset")
    return true;
  WEIR_TRY(const auto set, datasets::visible_dataset(c_.who, state_, name_.id));
  return coverage_.covers_record(table_id::datasets, records::encode_key(set.id));
}

/// A recovery takes the newest index, and gives the data set to the operator. An index does not name its history, so
/// beside another one the recovery keeps the scan that the catalog has.
result<bool> name_recovery_check::is_rebuilt_from_index() {
  if (name_.kind != "dataset" || name_.owner != operator_owner || !finds_all_pieces_ || !review_.survey.foreign.empty())
    return false;
  WEIR_TRY(const auto named, datasets::visible_dataset(c_.who, state_, name_.id));
  WEIR_TRY(const auto set, state_.get<dataset>(named.id));
  return named.index_content == set.value.index_content; // the newest safe index is among the contents
}

result<name_recovery> name_recovery_check::finish() {
  if (unshown_words_.any())
    return name_recovery{.missing = std::max<std::uint64_t>(found_.missing, 1),
                         .waiting = found_.waiting,
                         .detail = unshown_words_.message,
                         .fix = show_words_remedy,
                         .lacks_words = true};
  WEIR_TRY(const bool has_name, covers_name());
  WEIR_TRY(const bool has_rules, has_name&& name_.kind == "collection" && found_.missing + found_.waiting == 0
                                     ? coverage_.covers_rules(collection_id{name_.id}, name_.path)
                                     : result<bool>{true});
  const auto* rival = recovery::find_rival(review_.survey, review_.retrievable);
  for (const auto& path : examples_)
    found_.examples.push_back(datasets::escape_name(path));
  const auto files = found_.missing;
  found_.missing += has_name && has_rules ? 0 : 1;
  found_.recoverable = found_.missing == 0 && found_.waiting == 0;
  if (found_.missing == 0) {
    found_.detail = found_.recoverable
                        ? "The names are recoverable from the seed words."
                        : "The newest names (" + std::to_string(found_.waiting)
                              + ") become recoverable from the seed words once their data has its copies.";
    if (found_.recoverable && coverage_.has_used_catalog() && review_.kept_until != no_epoch)
      found_.kept_until = evidence_for(c_).time_of(review_.kept_until);
    return found_;
  }
  WEIR_TRY(const bool is_rebuilt, is_rebuilt_from_index());
  if (is_rebuilt)
    return name_recovery{.recoverable = found_.waiting == 0,
                         .waiting = found_.waiting,
                         .detail = std::string{found_.waiting == 0 ? "The paths" : "The paths of the last safe scan"}
                                   + " are recoverable from the seed words, through the data set's index.",
                         .fix = "To keep its own name and its settings too, run `weir catalog write`."};
  const bool is_in_vaults = review_.settings.needs_vault;
  const std::string holders = is_in_vaults ? "the vaults" : "the providers";
  found_.detail = rival != nullptr || (review_.retrievable.empty() && !is_in_vaults)
                      ? "These names are not recoverable from the seed words yet: "
                      : "The seed words bring back an earlier state. Newer names are not recoverable yet: ";
  if (rival != nullptr)
    found_.detail += "a recovery may take the history of another node.";
  else if (name_.kind != "collection")
    found_.detail += "no readable part of the catalog has this name and its data.";
  else if (files > 0)
    found_.detail += holders + " lack " + std::to_string(files) + " of them.";
  else if (!has_rules)
    found_.detail += holders + " do not know of a changed rule or hold.";
  else
    found_.detail += holders + " do not know of a deletion or a rename.";
  if (is_in_vaults)
    found_.fix = "An attached vault gets them within 15 minutes. `weir vault sync NAME` does so now.";
  else if (!review_.settings.catalog)
    found_.fix = "The catalog is off. The operator must start the node once with --catalog.";
  else if (!c_.who.admin)
    found_.fix = "Ask the operator to run `weir catalog write`.";
  else if (rival != nullptr)
    found_.fix = recovery::foreign_piece_fix;
  else if (review_.waiting_for.any())
    found_.fix = review_.waiting_for.message + " Then run `weir catalog write`.";
  else if (!review_.current.empty() && !review_.is_chain_retrievable())
    found_.fix = "Wait until the newest part of the catalog has passed a retrieval check. If names are still missing "
                 "then, run `weir catalog write`.";
  else
    found_.fix = "The node sends them by itself within `catalog-interval`. `weir catalog write` does so now.";
  return found_;
}

} // namespace weir::api
