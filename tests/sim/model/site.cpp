#include "tests/sim/model/site.hpp"

namespace weir::sim {

void trouble_history::begin_block() {
  note_fault();
  if (open_blocks_++ == 0)
    blocks_.emplace_back(now(), never);
}

void trouble_history::end_block() {
  note_fault();
  if (--open_blocks_ == 0)
    blocks_.back().second = now();
}

duration trouble_history::unblocked_time(duration since) const {
  since = std::max(since, duration{0});
  auto time = now() - since;
  for (const auto& [from, to] : blocks_)
    time -= std::max(duration{0}, std::min(to, now()) - std::max(from, since));
  return time;
}

site::site(const plan& chosen, const std::filesystem::path& folder, std::uint64_t seed, dice file_choices)
    : setup{chosen}, folder{folder}, network{folder / "devnet", seed}, node{folder / "home"}, source{folder / "files",
                                                                                                     file_choices} {}

void site::note_partial_runs() {
  for (const auto& run : node.get("collections/" + backup_name + "/runs?limit=20")["items"].items)
    if (run["state"].text == "partial" && run["reachedEnd"].boolean())
      partial_runs.try_emplace(run["number"].i64().value(), source.files(), run["failed"].u64().value());
}

std::filesystem::path site::download(const std::string& name, const std::string& owner) {
  const auto target = folder / "download";
  std::filesystem::remove_all(target);
  command_line words{"get", name, "-o", target};
  if (owner != operator_name)
    words.append_range(command_line{"--owner", owner});
  return node.run(words).status == 0 ? target : std::filesystem::path{};
}

} // namespace weir::sim
