#pragma once
// The requests that read or change one content.
#include "actors/model/verdict/copy_description.hpp"
#include "node/operations/contents/content_list.hpp"
#include "node/operations/contents/content_paths.hpp"

namespace weir::api::content_ops {

struct content_with_placements : content_with_deals {
  std::vector<placement> placements;
  std::vector<old_version_path> old_versions{};
  std::vector<copy_description> vault_copies{};
  void describe(schema::builder& f) {
    content_with_deals::describe(f);
    f.named("ContentWithPlacements");
    f("placements", placements);
    f("oldVersions", old_versions, "The old versions in collections that have it.");
    f("vaultCopies", vault_copies, "The vaults' files of its pieces. Only the operator sees them.");
  }
};

struct get_request : content_request {
  using response = content_with_placements;
  std::optional<revision> at;
  void describe(schema::builder& f) {
    content_request::describe(f);
    describe_revision(f, at);
  }
};

struct offload_request : content_request {
  using response = assessed_content;
  bool force = false;
  void describe(schema::builder& f) {
    content_request::describe(f);
    f("force", force, "Skip the retrieval check.");
  }
};

struct remove_request : content_request {
  using response = assessed_content;
};

struct restore_request : content_request {
  using response = assessed_content;
};

struct reclaimed_space {
  std::vector<content> contents;
  std::uint64_t bytes = 0, candidates = 0;
  std::optional<weir::problem> problem;
  void describe(schema::builder& f) {
    f("contents", contents, "The contents that were offloaded, as they were before.");
    f("bytes", bytes, "The size of their DAGs.");
    f("candidates", candidates, "The number of contents that could be offloaded, up to 10,000.");
    f("problem", problem, "Why it stopped early.");
  }
};

struct reclaim_request {
  using response = reclaimed_space;
  std::uint64_t bytes = 0;
  std::vector<owner_id> owners;
  bool dry_run = false;
  void describe(schema::builder& f) {
    f("bytes", bytes, "Stop when this much is offloaded.").in(schema::unit::bytes).required();
    f("owners", owners, "Only contents of these owners.").at_most(max_filter_values);
    f("dryRun", dry_run, "Only report what would be offloaded.");
  }
};

} // namespace weir::api::content_ops
