#include "node/operations/resolve/name_lookup.hpp"

#include "actors/collections/version_reads.hpp"
#include "actors/datasets/dataset_requests.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/recovery/browse/vault_reader.hpp"
#include "actors/recovery/runs/whole_runs.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "node/operations/contents/content_paths.hpp"
#include "node/operations/resolve/candidate_search.hpp"
#include "node/operations/resolve/name_syntax.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace weir::api {

namespace {

constexpr std::size_t max_shown_candidates = 12, uuid_length = 36;

/// One way to split the text.
struct name_reading {
  std::string name, path;
  std::optional<std::string> time{};
};

std::string noun_of(const name_candidate& candidate) {
  return candidate.kind == "dataset" ? "data set" : candidate.kind == "ffs" ? "FFS CID" : candidate.kind;
}

/// Lists the newest candidates first.
std::string candidates_text(name_candidates all) {
  std::ranges::stable_sort(all, std::ranges::greater{}, [](const name_candidate& each) { return each.created.value; });
  std::string text;
  for (std::size_t i = 0; i < std::min(all.size(), max_shown_candidates); ++i)
    text.append(i == 0 ? "" : ", ")
        .append(all[i].id)
        .append(" (")
        .append(noun_of(all[i]))
        .append(", ")
        .append(time_text(all[i].created.value / 1000))
        .append(")");
  return text + (all.size() > max_shown_candidates ? ", and older ones." : ".");
}

class name_chooser {
public:
  name_chooser(const context& c, const records::reader& state, const resolve_name_request& q)
      : c_{c}, state_{state}, q_{q}, parts_{split_name(q.name)}, owner_{q.owner.value.empty() ? c.who.owner : q.owner} {
  }

  result<resolved_name> run() const {
    const candidate_search own{c_, state_, owner_, false};
    if (!parts_.is_collection) {
      if (const auto root = cid::parse(parts_.head))
        return of_cid(own, *root);
      if (cid::parse(parts_.dated_name))
        return fail(errc::invalid_argument, "A CID never changes, so it takes no @TIME.", q_.name);
    }
    WEIR_TRY(const auto all, readings());
    for (const auto& reading : all)
      if (reading.name.size() == uuid_length) {
        WEIR_TRY(auto found, own.by_id(reading.name));
        if (keep_allowed(found))
          return choose(std::move(found), reading);
      }
    WEIR_TRY(auto found, search(own));
    if (!found && c_.who.admin && !q_.own && q_.owner.value.empty()) {
      WEIR_TRY(found, search({c_, state_, owner_, true}));
    }
    if (!found)
      return unknown();
    return *std::move(found);
  }

private:
  result<bool> reaches(const collection& target) const {
    return candidate_search{c_, state_, owner_, false}.reaches(target);
  }

  result<std::vector<name_reading>> readings() const {
    std::vector<name_reading> all{{parts_.head, parts_.path}};
    if (!parts_.dated_name.empty())
      all.push_back({parts_.dated_name, parts_.path, parts_.time});
    WEIR_CHECK(add_longer_names(all));
    if (parts_.whole != parts_.head)
      all.insert(q_.whole_name && !parts_.is_collection ? all.begin() : all.end(), name_reading{parts_.whole, {}});
    if (parts_.is_collection) // a name may itself begin with s3://
      all.insert(all.begin(), name_reading{q_.name, {}});
    std::erase_if(all, [](const name_reading& reading) { return reading.name.empty(); });
    return all;
  }

  /// A collection with a slash in its name is what `weir sync` writes to, so it comes before any shorter name.
  status add_longer_names(std::vector<name_reading>& all) const {
    const auto& text = parts_.whole;
    const auto add_if_collection = [&](name_reading reading) -> status {
      WEIR_TRY(const auto named, collections::find_by_name(state_, owner_, reading.name));
      WEIR_TRY(const bool is_reached, named ? reaches(*named) : result<bool>{false});
      if (is_reached)
        all.insert(all.begin(), std::move(reading));
      return {};
    };
    for (auto end = parts_.head.size(); end < std::min(text.size(), collections::max_name);) {
      const auto start = end + 1;
      end = std::min(text.find('/', start), text.size());
      const auto last = split_name("_" + text.substr(start)); // the mark keeps it from being read as a prefix
      if (!last.dated_name.empty())
        WEIR_CHECK(add_if_collection({text.substr(0, start) + last.dated_name.substr(1), last.path, last.time}));
      WEIR_CHECK(add_if_collection({text.substr(0, end), last.path}));
    }
    return {};
  }

  /// Removes what s3:// cannot name. Returns whether a candidate is left.
  bool keep_allowed(name_candidates& found) const {
    std::erase_if(found, [&](const name_candidate& each) {
      return parts_.is_collection && each.kind != "collection" && each.name != q_.name;
    });
    return !found.empty();
  }

  /// Whether the collection has, or keeps a version of, a file or a folder at PATH. A data set's paths are not known.
  result<bool> has_path(const name_candidate& group) const {
    if (parts_.path.empty() || group.kind != "collection")
      return parts_.path.empty();
    const collection_id id{group.id};
    WEIR_TRY(const auto file, collections::find_version(state_, id, parts_.path, {}));
    WEIR_TRY(const auto below, collections::path_cursor(state_, id, parts_.path + '/').next({}));
    return file || !below.empty();
  }

  /// The content of a file in a collection is named after its path, which the user did not choose as a name. Removes
  /// such contents from `found` if they would hide a data set, a collection or a path in one. Returns the collection
  /// and the data set that a name with a slash may still hide.
  result<name_candidates> drop_hiding_files(const candidate_search& among, const std::string& name,
                                            name_candidates& found) const {
    if (found.empty() || found.front().kind != "content")
      return name_candidates{};
    const bool has_slash = name.find('/') != std::string::npos;
    WEIR_TRY(auto groups, has_slash ? among.by_name(parts_.head) : found);
    std::erase_if(groups, [](const name_candidate& each) { return each.kind == "content" || each.kind == "pin"; });
    WEIR_TRY(const bool hides, has_slash && !groups.empty() ? has_path(groups.front()) : !groups.empty());
    if (hides && q_.prefer != "content") {
      for (auto& each : std::exchange(found, {})) {
        WEIR_TRY(const bool stays, each.kind == "content" ? is_standalone(state_, content_id{each.id}) : true);
        if (stays)
          found.push_back(std::move(each));
      }
    }
    return has_slash ? groups : name_candidates{};
  }

  result<std::optional<resolved_name>> search(const candidate_search& among) const {
    WEIR_TRY(const auto all, readings());
    for (const auto& reading : all) {
      WEIR_TRY(auto found, among.by_name(reading.name));
      WEIR_TRY(const auto hidden, drop_hiding_files(among, reading.name, found));
      if (keep_allowed(found)) {
        WEIR_TRY(auto chosen, choose(std::move(found), reading));
        chosen.others.insert(chosen.others.end(), hidden.begin(), hidden.end());
        return std::optional{std::move(chosen)};
      }
    }
    WEIR_TRY(auto found, among.by_prefix(parts_.head));
    if (!keep_allowed(found))
      return std::optional<resolved_name>{};
    if (q_.exact)
      return fail(errc::invalid_argument,
                  "This command removes data, so it accepts no prefix. Give the complete id: " + candidates_text(found),
                  parts_.head);
    WEIR_TRY(auto chosen, single(found, {parts_.head, parts_.path}, false));
    return std::optional{std::move(chosen)};
  }

  result<resolved_name> of_cid(const candidate_search& own, const cid& root) const {
    if (q_.prefer == "dataset")
      if (const auto set = datasets::visible_dataset(c_.who, state_, parts_.head)) {
        resolved_name found{candidate_of(*set), parts_.path};
        found.id = parts_.head;
        return found;
      }
    WEIR_TRY(const auto found, own.by_cid(root));
    auto chosen = merged(found, parts_.path);
    chosen.id = parts_.head;
    return chosen;
  }

  /// `found` is in the order of precedence.
  result<resolved_name> choose(name_candidates found, const name_reading& reading) const {
    if (is_whole_run_time(reading.time.value_or("")) || is_previous_run_time(reading.time.value_or("")))
      return choose_run(std::move(found), reading);
    std::optional<unix_ms> time;
    if (reading.time) {
      const auto now = c_.node->world.wall(); // the clock that dates the versions
      WEIR_TRY(time, parse_name_time(*reading.time, now, q_.utc_offset));
      const auto all = found;
      std::erase_if(found, [&](const name_candidate& each) { return *time < each.created; });
      if (found.empty())
        return fail(errc::not_found, "Nothing had this name at that time. It is newer: " + candidates_text(all),
                    parts_.head);
    }
    const bool is_preferred = std::ranges::count(found, q_.prefer, &name_candidate::kind) > 0;
    const auto kind = is_preferred ? q_.prefer : found.front().kind;
    name_candidates chosen, others;
    for (const auto& each : found)
      (each.kind == kind ? chosen : others).push_back(each);
    if (!is_preferred && kind == "collection" && !others.empty())
      return ambiguous("object", found, reading.name, false);
    if (time)
      chosen = {*std::ranges::max_element(chosen, {}, [](const name_candidate& each) { return each.created.value; })};
    WEIR_TRY(auto resolved, single(chosen, reading, true, others));
    others.resize(std::min(others.size(), max_shown_candidates));
    resolved.others = std::move(others);
    if (kind != "collection" || !is_latest_time(reading.time.value_or(""))) // that is its present state
      resolved.time = time;
    resolved.selector = day_of_name_time(reading.time.value_or(""));
    if (time && kind == "dataset")
      WEIR_CHECK(select_index(resolved));
    if (kind == "collection" && !resolved.time) {
      WEIR_TRY(resolved.warning, recovery::mixed_files_warning(state_, collection_id{resolved.id}));
    }
    return resolved;
  }

  result<resolved_name> choose_run(name_candidates found, const name_reading& reading) const {
    const std::string selector = is_whole_run_time(reading.time.value_or("")) ? "whole" : "previous";
    std::erase_if(found, [](const name_candidate& each) { return each.kind != "collection"; });
    if (found.empty())
      return fail(errc::invalid_argument, "Only a collection has runs. Leave out @" + selector + ".", q_.name);
    if (found.size() > 1)
      return ambiguous("collection", found, reading.name, false);
    auto resolved = merged(found, reading.path);
    resolved.selector = selector;
    return selector == "whole" ? choose_whole_run(std::move(resolved), reading)
                               : choose_previous_run(std::move(resolved), reading);
  }

  /// The newest run that has reached its end, among those before the latest. That one may be running or have failed.
  result<resolved_name> choose_previous_run(resolved_name resolved, const name_reading& reading) const {
    WEIR_TRY(auto runs, collections::runs_of(state_, collection_id{resolved.id}));
    std::erase_if(runs, [&](const sync_run& run) { return !collections::writes_to(run, resolved.path); });
    const auto run =
        std::ranges::find_if(runs.begin() + (runs.empty() ? 0 : 1), runs.end(), collections::has_reached_end);
    if (run == runs.end())
      return fail(errc::not_found,
                  "No run before the latest has reached its end. `weir snapshots " + reading.name + "` lists the runs.",
                  q_.name);
    resolved.time = run->ended;
    resolved.run = run->number;
    WEIR_TRY(const auto policy, collections::policy_of(state_, run->collection));
    if (policy.versioning != versioning_state::on)
      resolved.warning =
          "The collection does not keep versions, so files that were changed or deleted since are missing.";
    else if (!recovery::may_be_whole(*run))
      resolved.warning = "Some files of this run are no longer kept.";
    return resolved;
  }

  result<resolved_name> choose_whole_run(resolved_name resolved, const name_reading& reading) const {
    const collection_id id{resolved.id};
    WEIR_TRY(const auto whole, c_.node->vault ? c_.node->vault->find_whole_run(id, resolved.path)
                                              : recovery::find_whole_run(state_, id, resolved.path));
    if (!whole.run)
      return fail(errc::not_found,
                  "No run of this collection is whole. `weir get " + reading.name
                      + " -o DIR` downloads the files that survive, which may be of different runs.",
                  q_.name);
    resolved.time = whole.run->ended;
    resolved.run = whole.run->number;
    if (!whole.is_present)
      resolved.warning = "The collection has later changes than this run. `weir diff " + reading.name + "@whole "
                         + reading.name + "` lists them.";
    return resolved;
  }

  /// Several candidates of one kind count as one if they have the same CID.
  result<resolved_name> single(const name_candidates& found, const name_reading& reading, bool by_name,
                               name_candidates others = {}) const {
    const auto differs = [&](const name_candidate& each) { return each.cid != found.front().cid; };
    if (found.size() == 1 || (!q_.exact && std::ranges::none_of(found, differs)))
      return merged(found, reading.path);
    others.insert(others.end(), found.begin(), found.end());
    return ambiguous(noun_of(found.front()), others, reading.name, by_name);
  }

  static resolved_name merged(const name_candidates& found, const std::string& path) {
    resolved_name resolved{found.front(), path};
    if (found.size() > 1)
      resolved.id = resolved.cid.text();
    for (const auto& each : found)
      if (each.kind == "content")
        resolved.contents.push_back(content_id{each.id});
    return resolved;
  }

  /// Names the last index that the data set had at the time.
  status select_index(resolved_name& set) const {
    WEIR_TRY(auto indexes, datasets::indexes_of(state_, set.id));
    std::erase_if(indexes, [&](const content& index) { return *set.time < index.created; });
    if (indexes.empty())
      return fail(errc::not_found, "The preparation of the data set had not completed at that time.", parts_.head);
    if (indexes.back().cid != set.cid) {
      set.cid = indexes.back().cid;
      set.id = set.cid.text();
    }
    return {};
  }

  static error ambiguous(const std::string& noun, const name_candidates& found, const std::string& name, bool by_date) {
    return fail(errc::invalid_argument,
                "More than one " + noun + " matches. Give " + (by_date ? "NAME@TIME or " : "")
                    + "the complete id: " + candidates_text(found),
                name);
  }

  /// The other owners who have a collection of this name that the caller reaches.
  result<std::set<std::string>> other_collection_owners() const {
    std::set<std::string> owners;
    WEIR_TRY(const auto all, readings());
    const auto add = [&](const stored<collection_name>& row) {
      if (row.value.owner != owner_ && std::ranges::count(all, row.value.name, &name_reading::name) > 0)
        owners.insert(row.value.owner.value);
      return owners.size() < max_shown_candidates;
    };
    if (c_.who.admin) {
      WEIR_CHECK(state_.each<collection_name>(add));
      return owners;
    }
    WEIR_TRY(const auto grants, credentials::grants_to(state_, c_.who.owner));
    for (const auto& grant : grants) {
      WEIR_TRY(const auto granted, state_.find<collection>(grant.collection));
      if (granted)
        add({{granted->value.owner, granted->value.name, {}, grant.collection}, {}});
    }
    return owners;
  }

  error unknown() const {
    WEIR_TRY(const auto owners, other_collection_owners());
    if (!owners.empty())
      return fail(errc::not_found,
                  "A collection of this name belongs to " + join_with(owners, ", and another to ") + ". Pass `--owner "
                      + *owners.begin() + "` to select it.",
                  q_.name);
    if (!c_.who.sees(owner_))
      return fail(errc::not_found,
                  "Only the operator can reach the data of another owner, except for a collection that was granted to "
                  "you. Leave out --owner.",
                  q_.name);
    if (parts_.is_collection)
      return fail(errc::not_found, "No collection has this name or id. See `weir collection ls`.", q_.name);
    const bool like_cid = parts_.head.starts_with("baf") || parts_.head.starts_with("Qm");
    return fail(like_cid ? errc::invalid_cid : errc::not_found,
                "No content has this name, id or prefix, and no collection or data set has this name. See `weir ls`, "
                "`weir collection ls` and `weir prep ls`.",
                q_.name);
  }

  const context& c_;
  const records::reader& state_;
  const resolve_name_request& q_;
  name_parts parts_;
  owner_id owner_;
};

} // namespace

result<resolved_name> look_up_name(const context& c, const records::reader& state, const resolve_name_request& q) {
  return name_chooser{c, state, q}.run();
}

} // namespace weir::api
