#include "actors/store/content/stretches.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/stretch_id.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/store/content/changes.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>
#include <map>

namespace weir::stretches {

namespace {

constexpr std::string_view kept_prefix = "Kept: ", plain_prefix = "Stretch of ", last_prefix = "Last stretch (",
                           after_root = ") of ";

bool skip_prefix(std::string_view& text, std::string_view prefix) {
  const bool has_prefix = text.starts_with(prefix);
  text.remove_prefix(has_prefix ? prefix.size() : 0);
  return has_prefix;
}

std::optional<stretch_name> parse_stretch_name(std::string_view text) {
  const bool is_kept = skip_prefix(text, kept_prefix);
  if (skip_prefix(text, plain_prefix))
    return stretch_name{std::string{text}, {}, is_kept};
  const auto end = skip_prefix(text, last_prefix) ? text.find(after_root) : std::string_view::npos;
  if (end == std::string_view::npos)
    return std::nullopt;
  const auto root = cid::parse(text.substr(0, end));
  if (!root)
    return std::nullopt;
  return stretch_name{std::string{text.substr(end + after_root.size())}, *root, is_kept};
}

} // namespace

std::string stretch_name::text() const {
  std::string all{is_kept ? kept_prefix : ""};
  if (root.empty())
    return all.append(plain_prefix).append(file);
  return all.append(last_prefix).append(root.text()).append(after_root).append(file);
}

content_id make_id(const std::string& uuid) {
  return content_id{std::string{id_prefix} + uuid.substr(std::min(uuid.size(), id_prefix.size()))};
}

std::string file_label(const std::string& collection_name, const std::string& path) {
  auto label = collection_name + "/" + path;
  std::ranges::replace_if(
      label, [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  return label;
}

bool belongs_to(const queue::queue_job& job, const stretch& s) {
  return job.settings.kind == "folder" && job.owner == s.record.owner
         && s.name.file.starts_with(file_label(job.settings.target, {}));
}

bool is_continued_by(const queue::queue_job& job, const stretch& s) {
  return job.running && belongs_to(job, s);
}

result<std::vector<stretch>> list(const records::reader& state) {
  std::vector<stretch> named, found;
  const auto add = [&named](stored<content> row) {
    if (auto name = parse_stretch_name(row.value.name); name && row.value.state != content_state::removed)
      named.push_back({std::move(row.value), *std::move(name)});
  };
  WEIR_CHECK(state.each<content>(add, {std::string{id_prefix}, {}}));
  for (auto& each : named) {
    WEIR_TRY(const bool is_linked, collections::is_in_collection(state, each.record.id));
    if (!is_linked)
      found.push_back(std::move(each));
  }
  return found;
}

result<transaction_builder> remove_all(const records::reader& state, std::span<const content_id> ids,
                                       const clock_reading& when) {
  WEIR_TRY(const auto all, list(state));
  records::transaction_batch batch{state};
  for (const auto& each : all)
    if (content removed; std::ranges::find(ids, each.record.id) != ids.end())
      WEIR_CHECK(batch.add(weir::remove(batch, {each.record.owner, each.record.id}, when.now, when, removed)));
  return std::move(batch).take();
}

result<transaction_builder> remove_unsent(const records::reader& state,
                                          const std::function<bool(const stretch&)>& is_selected,
                                          const clock_reading& when) {
  const auto is_accepted = [](const deal& d) { return grade(d).stage >= copy_stage::proposed; };
  WEIR_TRY(const auto all, list(state));
  std::vector<content_id> unsent;
  for (const auto& each : all) {
    if (each.name.is_kept || !is_selected(each))
      continue;
    WEIR_TRY(const auto places, places_of(state, each.record.id));
    bool is_sent = places.old.has_value();
    for (const auto& at : places.parts) {
      WEIR_TRY(const auto deals, copies_of_piece(state, at.piece));
      is_sent = is_sent || std::ranges::any_of(deals, is_accepted);
    }
    if (!is_sent)
      unsent.push_back(each.record.id);
  }
  return remove_all(state, unsent, when);
}

result<transaction_builder> remove_expired(const records::reader& state, const clock_reading& when) {
  constexpr std::size_t max_removed = 1024;
  WEIR_TRY(const auto all, list(state));
  if (all.empty() || when.now == no_epoch || is_node_paused(state))
    return transaction_builder{};
  WEIR_TRY(const auto jobs, queue::list_jobs(state, std::nullopt));
  std::map<std::pair<owner_id, std::string>, epoch> newest;
  for (const auto& each : all) {
    auto& at = newest.try_emplace({each.record.owner, each.name.file}, each.record.created_at).first->second;
    at = std::max(at, each.record.created_at);
  }
  std::vector<content_id> expired;
  for (const auto& each : all) {
    const bool is_idle = when.now - newest.at({each.record.owner, each.name.file}) > max_idle_time;
    const auto continues = [&each](const queue::queue_job& job) { return is_continued_by(job, each); };
    if (is_idle && !each.name.is_kept && expired.size() < max_removed && std::ranges::none_of(jobs, continues))
      expired.push_back(each.record.id);
  }
  return remove_all(state, expired, when);
}

} // namespace weir::stretches
