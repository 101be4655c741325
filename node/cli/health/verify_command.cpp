// verify: compares a local folder or an S3 prefix with what is stored.
#include "adapters/json/build.hpp"
#include "node/cli/collections/named_tree.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/datasets/dataset_tree.hpp"
#include "node/cli/health/backup_excludes.hpp"
#include "node/cli/health/s3_source.hpp"
#include "node/cli/store/add_tree.hpp"
#include "node/cli/store/downloads/node_trees.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/cli/support/named_commands.hpp"
#include "node/cli/support/path_filter.hpp"
#include "node/cli/support/shared.hpp"
#include "node/cli/tree_walk.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/support/data_folder_guard.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace weir::cli {

namespace verify_command {

constexpr std::size_t parallel_comparisons = 8, ids_per_request = 100;

struct difference {
  std::string path;
  std::string kind; ///< not-stored, only-stored, differs, unsafe, unreadable, unnamed or no-words
  std::string detail{};
  std::string excluded_by{}; ///< the path at or above it that the backup leaves out
};

/// Keeps the list of the local files in memory, and streams that of the stored ones.
class folder_comparison {
public:
  /// `verdict` applies to the entries that have none of their own.
  folder_comparison(context& c, stored_tree& tree, std::string verdict, const ignore_rules& excluded,
                    backup_excludes& left_out)
      : c_{c}, tree_{tree}, reader_{tree}, verdict_{std::move(verdict)}, excluded_{excluded}, left_out_{left_out},
        accepts_left_out_{c.given().has("accept-excluded")}, bar_{c.err(), error_is_terminal() && !c.json()} {}

  status run(const std::string& local) {
    WEIR_TRY(auto top, tree_.top(c_.node()));
    WEIR_CHECK(list_local(local));
    if ((top.type == entry_type::folder) != is_local_folder_)
      return fail(errc::invalid_path, "Only one of the two is a folder. Name two folders, or two files.", local);
    crew workers{c_.node(), parallel_comparisons};
    const auto visit = [&](const tree_entry& entry) -> result<bool> {
      const bool is_folder = entry.type == entry_type::folder;
      if (excluded_.excludes_path(entry.path, is_folder)
          || (accepts_left_out_ && !left_out_.excluded_top(entry.path, is_folder).empty()))
        return false;
      match(entry, workers);
      const std::lock_guard lock{mutex_};
      return fatal_ ? result<bool>{true} : fatal_.error();
    };
    if (is_local_folder_)
      WEIR_CHECK(tree_.walk(c_.node(), visit));
    else
      match(top, workers);
    workers.finish();
    for (const auto& [path, file] : local_)
      add({path + (file.type == found_file::kind::empty_folder ? "/" : ""), "not-stored"});
    bar_.finish();
    for (auto& found : differences_) {
      // A local path that cannot be read is named in full.
      const auto path = found.kind == "unreadable" && found.path.starts_with(local + "/")
                            ? found.path.substr(local.size() + 1)
                            : found.path;
      if (found.kind != "unsafe")
        found.excluded_by = left_out_.excluded_top(path, found.kind == "unreadable");
    }
    std::ranges::stable_sort(differences_, {}, &difference::path);
    return fatal_;
  }

  /// Has the node check every piece of the compared files with its providers. Data stays safe by its verdict on a node
  /// that lacks its seed, and until the next retrieval check when the providers have lost it.
  status probe_providers(const resolved_name& name) {
    if (!differences_.empty())
      return {};
    WEIR_TRY(const auto paths, paths_by_content(name));
    WEIR_TRY(const auto checks, plan_checks(paths));
    crew workers{c_.node(), parallel_comparisons};
    for (const auto& entry : checks)
      workers.add([this, &check = entry.second](client& node) { run_check(node, check); });
    workers.finish();
    for (const auto& [path, found] : failed_checks_)
      differences_.push_back(found);
    good_ = failed_paths_.contains("") ? 0 : good_ - std::min<std::uint64_t>(good_, failed_paths_.size());
    return fatal_;
  }

  /// No file is safe while the only key to its copies is on the node.
  void check_words(const json::value& names) {
    if (!names["lacksWords"].boolean())
      return;
    good_ = 0;
    differences_.push_back({"", "no-words", fill("{detail} {fix}", names)});
  }

  /// Has the node read its catalog back, and asks whether the seed words would recover the names.
  status check_names(const resolved_name& name) {
    if (!differences_.empty() || !name.answer["summary"].has("names"))
      return {};
    if (!needs_vault_)
      WEIR_CHECK(c_.node().send("POST", "/catalog/check"));
    WEIR_TRY(const auto now, resolve_name(c_, c_.argument(0), {.quiet = true, .names = true}));
    const auto& names = now.answer["summary"]["names"];
    // Data without deals was not compared, unless it has arrived since.
    const bool has_new_data = names["waiting"].u64() > name.answer["summary"]["names"]["waiting"].u64();
    if (names["missing"].u64().value_or(0) == 0 && !has_new_data) {
      if (!names["fix"].text.empty())
        c_.note(fill("{detail} {fix}", names));
      return {};
    }
    differences_.push_back({"", "unnamed", fill("{detail} {fix}", names)});
    for (const auto& path : names["examples"].items)
      c_.note((needs_vault_ ? "The vaults lack the name " : "The providers lack the name ") + printable(path.text));
    return {};
  }

  const std::vector<difference>& differences() const { return differences_; }
  std::uint64_t good_files() const { return good_; }

private:
  /// The paths that each content holds. The empty path stands for all.
  using content_paths = std::map<std::string, std::vector<std::string>>;

  struct piece_check {
    std::string content, piece;
    std::vector<std::string> paths{};
  };

  result<content_paths> paths_of_dataset(const resolved_name& name) const {
    content_paths paths;
    const query request{{"path", stored_path_of(name)}, {"verdicts", "1"}};
    WEIR_TRY(const auto top, c_.node().get(name.route() + "/entry" + query_text(request)));
    const auto take = [&, prefix = top["path"].text.size()](const json::value& entry) {
      const auto& full = entry["path"].text;
      const auto path = datasets::unescape_name(full.substr(std::min(full.size(), prefix == 0 ? 0 : prefix + 1)));
      for (const auto& id : entry["contents"].items)
        if (compared_.contains(path))
          paths[id.text].push_back(path);
      return true;
    };
    take(top);
    if (is_local_folder_)
      WEIR_CHECK(c_.node().each(name.route() + "/files", {request[0], request[1], {"recursive", "1"}}, take));
    return paths;
  }

  result<content_paths> paths_by_content(const resolved_name& name) const {
    content_paths paths;
    if (name.kind == "dataset" && has_path_verdicts_)
      return paths_of_dataset(name);
    for (const auto& id : name.answer["summary"]["parts"].items)
      paths[id.text] = {""};
    const auto take = [&](const json::value& entry) {
      const auto& full = entry["path"].text;
      const auto path = full.substr(std::min(full.size(), name.path.empty() ? 0 : name.path.size() + 1));
      const auto inside = compared_.lower_bound(path + "/"); // an entry can link a whole folder
      if (path.empty() || compared_.contains(path) || (inside != compared_.end() && inside->starts_with(path + "/")))
        paths[entry["content"].text].push_back(path);
    };
    if (name.kind == "collection")
      WEIR_CHECK(each_collection_entry(c_, name, true, take));
    return paths;
  }

  /// Contents that have the same deals and need as many copies share a check.
  result<std::map<std::string, piece_check>> plan_checks(const content_paths& paths) const {
    std::map<std::string, piece_check> checks;
    std::size_t listed = 0;
    const auto take = [&](const json::value& content) {
      ++listed;
      const auto held = paths.find(content["id"].text);
      if (needs_vault_ && held != paths.end())
        for (const auto& piece : content["pieces"].items) {
          auto& check = checks.try_emplace(piece.text, piece_check{held->first, piece.text}).first->second;
          check.paths.insert(check.paths.end(), held->second.begin(), held->second.end());
        }
      std::set<std::string> pieces;
      for (const auto& deal : content["deals"].items) {
        if (needs_vault_ || held == paths.end() || deal["state"].text != "active"
            || !pieces.insert(deal["piece"].text).second)
          continue;
        const auto key = deal["uuid"].text + " " + content["copies"].string();
        auto& check = checks.try_emplace(key, piece_check{held->first, deal["piece"].text}).first->second;
        check.paths.insert(check.paths.end(), held->second.begin(), held->second.end());
      }
      return true;
    };
    for (auto next = paths.begin(); next != paths.end();) {
      query batch;
      for (; next != paths.end() && batch.size() < ids_per_request; ++next)
        batch.emplace_back("id", next->first);
      WEIR_CHECK(c_.node().each("/contents", batch, take));
    }
    if (listed < paths.size())
      return fail(errc::changed, "Some of the data was removed during the comparison. Verify it again.");
    return checks;
  }

  void run_check(client& node, const piece_check& check) {
    const auto outcome = node.send("POST", "/contents/" + coded(check.content) + "/pieces/" + check.piece + "/check");
    const std::lock_guard lock{mutex_};
    if (!outcome) {
      fatal_ = outcome.error();
      return;
    }
    const auto& found = *outcome;
    if (found["readable"].boolean() && found["verdict"].text == "safe")
      return;
    failed_paths_.insert(check.paths.begin(), check.paths.end());
    const auto& path = *std::ranges::min_element(check.paths); // one file stands for its piece
    if (!found["readable"].boolean())
      failed_checks_[path] = {path, "unreadable", "Piece " + check.piece + ": " + found["detail"].text};
    else
      failed_checks_.try_emplace(path, difference{path, "unsafe", fill("{verdict}: {problem.message}", found)});
  }

  status list_local(const std::string& top) {
    std::uint64_t total = 0, skipped = 0;
    const auto take = [&](const found_file& file) {
      if (file.path.empty() && file.type != found_file::kind::empty_folder)
        is_local_folder_ = false;
      if (!file.path.empty() || !is_local_folder_)
        local_.emplace(file.path, file);
      total += file.size;
      return status{};
    };
    const auto skip = [&](const std::string& path, bool is_folder) {
      const bool is_excluded = excluded_.excludes(path, is_folder);
      skipped += is_excluded ? 1 : 0;
      return is_excluded || (left_out_.visit(path, is_folder) && accepts_left_out_);
    };
    const auto flaw = [this](const error& e) { add({e.value, "unreadable", e.message}); };
    const auto note = [this](unstored_folder why, const std::string& path) {
      c_.note(unstored_folder_note(why, printable(path)));
    };
    is_s3_ = datasets::is_remote_source(top);
    WEIR_CHECK(is_s3_ ? walk_s3_source(c_.node(), top, take, flaw, skip)
                      : walk_tree(top, take, flaw, skip, note, true));
    if (skipped > 0)
      c_.note("Excluded " + counted(skipped, "local path") + ", which may not be stored.");
    bar_.start("verifying", total);
    return {};
  }

  void match(const tree_entry& entry, crew& workers) {
    if (!entry.problem)
      return add({entry.path, "unreadable", entry.problem.error().message});
    const auto found = local_.find(entry.path);
    if (found == local_.end()) {
      if (entry.type != entry_type::folder && !c_.given().has("one-way"))
        add({entry.path, "only-stored"});
      return;
    }
    const auto file = local_.extract(found).mapped();
    const auto type = file.type == found_file::kind::link   ? entry_type::link
                      : file.type == found_file::kind::file ? entry_type::file
                                                            : entry_type::folder;
    if (type != entry.type)
      add({entry.path, "differs", "Only one of the two is a file, a folder or a symbolic link."});
    else if (type != entry_type::folder)
      workers.add([this, entry, file](client& node) { compare(node, entry, file); });
  }

  result<bool> is_equal(client& node, const tree_entry& entry, const found_file& file) {
    if (is_s3_)
      return is_same_object(node, reader_, entry, file, !c_.given().has("from"));
    if (entry.type == entry_type::file)
      return reader_.is_same_file(node, entry, file.disk_path, !c_.given().has("from"));
    WEIR_TRY(const auto target, reader_.link_target(node, entry));
    return target == file.target;
  }

  void compare(client& node, const tree_entry& entry, const found_file& file) {
    const auto equal = is_equal(node, entry, file);
    const auto reachable = equal ? status{} : tree_.check_reachable(node);
    const auto& verdict = entry.verdict.empty() ? verdict_ : entry.verdict;
    if (!equal)
      add({entry.path, "unreadable", equal.error().message});
    else if (!*equal)
      add({entry.path, "differs"});
    else if (verdict != "safe")
      add({entry.path, "unsafe", verdict});
    const std::lock_guard lock{mutex_};
    good_ += equal && *equal && verdict == "safe" ? 1 : 0;
    compared_.insert(entry.path);
    has_path_verdicts_ = has_path_verdicts_ || !entry.verdict.empty();
    bar_.update(done_ += file.size);
    if (fatal_)
      fatal_ = reachable;
  }

  void add(difference found) {
    const std::lock_guard lock{mutex_};
    differences_.push_back(std::move(found));
  }

  context& c_;
  stored_tree& tree_;
  entry_reader reader_;
  std::string verdict_;
  const ignore_rules& excluded_;
  backup_excludes& left_out_;
  const bool accepts_left_out_;
  const bool needs_vault_ = has_only_vaults(c_.node());
  std::map<std::string, found_file> local_; ///< those that no stored entry has matched yet
  bool is_local_folder_ = true, is_s3_ = false;

  std::mutex mutex_; ///< of the members below
  progress bar_;
  std::vector<difference> differences_;
  std::set<std::string> compared_;                  ///< the paths of the compared files
  std::map<std::string, difference> failed_checks_; ///< by path
  std::set<std::string> failed_paths_;              ///< all that those checks concern
  std::uint64_t good_ = 0, done_ = 0;
  bool has_path_verdicts_ = false;
  status fatal_;
};

/// One line for each path that the backup leaves out, however many files it has.
void report_excluded(context& c, const std::map<std::string, std::uint64_t>& differing,
                     const backup_excludes& left_out) {
  if (c.given().has("accept-excluded"))
    for (const auto& path : left_out.visited())
      c.print(json::object({{"path", datasets::escape_name(path)}, {"difference", "excluded"}, {"detail", ""}}),
              "excluded     " + path);
  if (!c.json())
    for (const auto& [path, count] : differing)
      c.line("excluded     " + path + "  (" + counted(count, "path") + ")");
}

int report(context& c, const folder_comparison& compared, const backup_excludes& left_out) {
  std::map<std::string, std::uint64_t> counts, excluded;
  for (const auto& found : compared.differences()) {
    auto object = json::object(
        {{"path", datasets::escape_name(found.path)}, {"difference", found.kind}, {"detail", found.detail}});
    ++counts[found.excluded_by.empty() ? found.kind : "excluded"];
    if (!found.excluded_by.empty()) {
      ++excluded[found.excluded_by];
      object.members.emplace_back("excludedBy", json::scalar(datasets::escape_name(found.excluded_by)));
      if (!c.json())
        continue;
    }
    auto label = found.kind;
    label.resize(std::string_view{"only-stored  "}.size(), ' ');
    c.print(object, label + (found.path.empty() ? c.argument(1) : found.path)
                        + (found.detail.empty() ? "" : "  (" + found.detail + ")"));
  }
  report_excluded(c, excluded, left_out);
  auto text = counts.contains("no-words") ? "Keep the source: the seed words were never shown"
                                          : counted(compared.good_files(), "file")
                                                + (counts.contains("unnamed") ? " equal" : " equal and safe");
  for (const auto& [kind, count] : counts)
    if (kind != "no-words")
      text += kind == "unnamed" ? "; names not recoverable yet" : "; " + std::to_string(count) + " " + kind;
  c.print(json::object({{"verified", counts.empty()},
                        {"files", compared.good_files()},
                        {"differences", compared.differences().size()}}),
          text);
  if (!excluded.empty())
    c.note("The backup leaves the excluded paths out. If you do not need them, pass --accept-excluded.");
  if (counts.contains("unsafe"))
    c.note("Keep the source until the data is safe. `weir explain` shows what it is waiting for.");
  if (counts.empty() && c.node().get("/node").value_or({})["network"].text.starts_with("weir-devnet"))
    c.note("warning: the network is a simulation, and its copies are no backup. Keep the source.");
  return counts.empty() ? 0 : 1;
}

result<std::unique_ptr<stored_tree>> open_tree(context& c, const resolved_name& name) {
  if (name.kind != "dataset")
    return open_named_tree(c, name);
  return open_dataset_tree(
      {open_node_files(c.node(), name.route(), {}, c.given().get("from"), true), name.name, stored_path_of(name)});
}

result<int> run(context& c) {
  WEIR_TRY(const auto excluded, exclude_rules(c, c.argument(1)));
  WEIR_TRY(auto name, resolve_name(c, c.argument(0), {.summary = true, .parts = true, .names = true}));
  if (const auto& safest = name.answer["summary"]["example"].text; name.kind == "content") {
    name.id = safest; // the verdict and the bytes must be those of the same content
    name.is_by_id = true;
  }
  WEIR_TRY(const auto tree, open_tree(c, name));
  backup_excludes left_out{c, name, c.argument(1)};
  folder_comparison compared{c, *tree, name.answer["summary"]["verdict"].text, excluded, left_out};
  WEIR_CHECK(compared.run(c.argument(1)));
  if (compared.good_files() == 0 && compared.differences().empty())
    return fail(errc::precondition, "The folder has no file to compare. Check that its disk is mounted.",
                c.argument(1));
  compared.check_words(name.answer["summary"]["names"]);
  if (c.given().get("from") != "provider")
    WEIR_CHECK(compared.probe_providers(name));
  WEIR_CHECK(compared.check_names(name));
  return report(c, compared, left_out);
}

} // namespace verify_command

std::vector<command> verify_commands() {
  return {{"verify NAME[@TIME][/PATH] DIR",
           "Compare a local folder or file, or s3://BUCKET/PREFIX at the node's [dataset_s3], with what is stored, and "
           "list the differences. The exit status is 0 only "
           "if every file is equal and safe, and the seed words were shown and would recover its name. Modes and "
           "times are not compared.",
           "photos ~/Pictures",
           verify_command::run,
           {{"from", "SOURCE", "read every stored byte from this source, even if the CIDs are equal", false,
             from_option.choices},
            {"one-way", "", "allow stored files that the folder does not have"},
            {"accept-excluded", "",
             "list the paths that the backup leaves out, and neither compare them nor fail for them"},
            exclude_option,
            ignore_file_option}}};
}

} // namespace weir::cli
