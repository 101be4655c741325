// offload and restore.
#include "adapters/json/build.hpp"
#include "messages/types/units.hpp"
#include "node/cli/crew.hpp"
#include "node/cli/store/contents.hpp"
#include "node/cli/support/mistakes.hpp"
#include "node/cli/support/named_commands.hpp"
#include "node/cli/support/resolved_name.hpp"

#include <filesystem>
#include <set>

namespace weir::cli {

namespace local_copy_command {

constexpr std::size_t ids_per_request = 100, parallel_changes = 4;
constexpr std::uint64_t max_shown_errors = 8;

/// The index of a data set stays local, so that listings need no provider.
result<std::set<std::string>> content_ids(context& c, const resolved_name& name, bool offloads) {
  std::set<std::string> ids;
  const auto take = [&ids](const json::value& item) {
    ids.insert(item["content"].text);
    return true;
  };
  WEIR_CHECK(c.node().each(name.route() + "/generations", {}, take));
  WEIR_TRY(const auto set, c.node().get(name.route()));
  ids.insert(offloads ? "" : set["indexContent"].text);
  ids.erase("");
  return ids;
}

/// Offloads or restores the contents of a collection or a data set. An error does not stop the others.
class group_change {
public:
  group_change(context& c, bool offloads) : c_{c}, offloads_{offloads}, dry_run_{c.given().has("dry-run")} {}

  result<int> run(const resolved_name& name) {
    WEIR_CHECK(name.kind == "collection" ? change_together(name) : change_each(name));
    report(name);
    return failed_ == 0 ? 0 : 1;
  }

private:
  status change_together(const resolved_name& name) {
    std::string after;
    std::uint64_t outdated = 0;
    do {
      WEIR_TRY(const auto page,
               c_.node().send("POST", name.route() + (offloads_ ? "/offload" : "/restore"), body_for(name, after)));
      record_page(page);
      outdated += page["outdated"].u64().value_or(0);
      after = page["next"].text;
    } while (!after.empty());
    if (outdated > 0)
      c_.note("warning: the versions of that time are no longer kept for " + counted(outdated, "path")
              + ", so older ones are used.");
    return {};
  }

  std::string body_for(const resolved_name& name, const std::string& after) const {
    auto body = json::object({{"path", name.path}, {"after", after}});
    if (!name.time.empty())
      body.members.emplace_back("asOf", json::scalar(json::parse(name.time).value_or({})));
    if (offloads_) {
      body.members.emplace_back("force", json::scalar(c_.given().has("force")));
      body.members.emplace_back("dryRun", json::scalar(dry_run_));
    }
    return body.dump();
  }

  void record_page(const json::value& page) {
    auto shown = failed_;
    for (const auto& each : page["failures"].items)
      if (++shown <= max_shown_errors)
        c_.fail(fail(errc_from_name(each["problem"]["code"].text), each["problem"]["message"].text, each["name"].text));
    changed_ += page["contents"].u64().value_or(0);
    bytes_ += page["bytes"].u64().value_or(0);
    unchanged_ += page["unchanged"].u64().value_or(0);
    failed_ += page["failed"].u64().value_or(0);
  }

  status change_each(const resolved_name& name) {
    WEIR_TRY(const auto ids, content_ids(c_, name, offloads_));
    crew workers{c_.node(), parallel_changes};
    for (auto next = ids.begin(); next != ids.end();) {
      query batch;
      for (; next != ids.end() && batch.size() < ids_per_request; ++next)
        batch.emplace_back("id", *next);
      WEIR_CHECK(c_.node().each("/contents", batch, [&](const json::value& content) {
        if (content["local"].boolean() == offloads_)
          workers.add([this, content](client& node) { record(content, change(node, content)); });
        else
          ++unchanged_;
        return true;
      }));
    }
    workers.finish();
    return {};
  }

  status change(client& node, const json::value& content) const {
    if (dry_run_ && content["state"].text != "active")
      return fail(errc::precondition, "A content can be offloaded only when all its deals are active.");
    if (!dry_run_)
      WEIR_CHECK(node.send("POST", "/contents/" + coded(content["id"].text) + (offloads_ ? "/offload" : "/restore"),
                           c_.given().has("force") ? R"({"force":true})" : ""));
    return {};
  }

  void record(const json::value& content, const status& outcome) {
    const std::lock_guard lock{mutex_};
    if (outcome) {
      ++changed_;
      bytes_ += content["size"].u64().value_or(0);
    } else if (++failed_ <= max_shown_errors) {
      c_.fail(fail(outcome.error().code, outcome.error().message, content["name"].text));
    }
  }

  void report(const resolved_name& name) const {
    const auto* action = !offloads_ ? "  is retrieving "
                         : dry_run_ ? "  would remove the local copy of "
                                    : "  removed the local copy of ";
    auto text = name.label() + action + counted(changed_, "content") + " (" + size_text(bytes_) + ")";
    if (unchanged_ > 0)
      text += "; " + std::to_string(unchanged_) + (offloads_ ? " already offloaded" : " already stored locally");
    if (failed_ > 0)
      text += "; " + std::to_string(failed_) + " failed";
    c_.print(json::object({{"id", name.id},
                           {"kind", name.kind},
                           {"contents", changed_},
                           {"bytes", bytes_},
                           {"unchanged", unchanged_},
                           {"failed", failed_},
                           {"dryRun", dry_run_}}),
             text);
  }

  context& c_;
  bool offloads_, dry_run_;
  std::uint64_t unchanged_ = 0;
  std::mutex mutex_; ///< of the members below, and of standard error
  std::uint64_t changed_ = 0, bytes_ = 0, failed_ = 0;
};

result<int> change_one(context& c, const std::string& argument, bool offloads) {
  WEIR_TRY(const auto name, resolve_name(c, argument, {.whole_name = true, .own = true, .exact = offloads}));
  if (name.kind == "ffs" || name.kind == "pin")
    return fail(errc::not_found, "This CID is only kept hot or pinned. No content has it, so it has no deals.",
                argument);
  // After an id or a CID, the path is ignored.
  if (!name.path.empty() && name.kind != "collection" && !(name.is_dag() && name.is_by_id))
    return fail(errc::invalid_path, "A content or data set is offloaded and restored as a whole. Leave out the path.",
                argument);
  if (name.kind == "dataset" && !name.time.empty())
    return fail(errc::invalid_argument, "A data set is offloaded and restored as a whole. Leave out the time.",
                argument);
  if (!offloads && !c.json()) {
    const auto out = std::filesystem::path{name.label()}.filename().string();
    c.note("This brings the data back to the node, and writes no file. `weir get " + shell_word(argument) + " -o "
           + shell_word(out) + (c.given().has("owner") ? " --owner " + shell_word(c.given().get("owner")) : "")
           + "` writes it.");
  }
  if (offloads && c.given().has("dry-run") && !c.given().has("force"))
    c.note("A dry run does not check the other copies. The offload does, and is refused unless they are enough.");
  if (!name.is_dag())
    return group_change{c, offloads}.run(name);
  return offloads ? offload_contents(c, name.id) : restore_contents(c, name.id);
}

int change_all(context& c, bool offloads) {
  int worst = 0;
  for (const auto& argument : c.given().arguments) {
    const auto outcome = change_one(c, argument, offloads);
    worst = std::max(worst, outcome ? *outcome : c.fail(outcome.error()));
  }
  return worst;
}

} // namespace local_copy_command

std::vector<command> local_copy_commands() {
  return {
      {"offload NAME[@TIME][/PATH]…",
       "Delete the local copy of data. All its deals must be active and pass a retrieval check.",
       "photos",
       [](context& c) { return local_copy_command::change_all(c, true); },
       {content_owner_option,
        {"force", "", "skip the retrieval check, at the risk of losing the data"},
        dry_run_option}},
      {"restore NAME[@TIME][/PATH]…",
       "Retrieve the node's local copy of data from providers. To write files, use `weir get`.",
       "photos",
       [](context& c) { return local_copy_command::change_all(c, false); },
       {content_owner_option}},
  };
}

} // namespace weir::cli
