#include "actors/model/cluster/abilities.hpp"

#include "actors/model/cluster/context.hpp"
#include "storage/records/reader.hpp"

namespace weir::cluster {

namespace {

constexpr std::size_t short_id_size = 8;

} // namespace

std::string member_abilities::text() const {
  auto words = std::string{has_chain ? "chain" : "-chain"} + (can_write ? ",disk" : ",-disk");
  if (!reads_contracts)
    words += ",-contracts";
  for (const auto& [key, is_readable] : sources)
    words.append(is_readable ? "," : ",-").append(key);
  return words;
}

member_abilities member_abilities::parse(std::string_view text) {
  member_abilities found;
  while (!text.empty()) {
    auto word = text.substr(0, text.find(','));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    const bool has = !word.starts_with('-');
    word.remove_prefix(has ? 0 : 1);
    if (word == "chain")
      found.has_chain = has;
    else if (word == "disk")
      found.can_write = has;
    else if (word == "contracts")
      found.reads_contracts = has;
    else if (word.size() == short_id_size && found.sources.size() < max_reported_sources)
      found.sources.emplace(word, has);
  }
  return found;
}

std::string short_dataset_id(const std::string& dataset_id) {
  return dataset_id.substr(dataset_id.size() - std::min(dataset_id.size(), short_id_size));
}

std::optional<member_abilities> abilities_of(const cluster_context& cluster, const member_id& id) {
  const auto reports = cluster.abilities.load();
  return reports && reports->contains(id) ? std::optional{reports->at(id)} : std::nullopt;
}

source_access source_access_of(const cluster_context& cluster, const member_id& id, const std::string& dataset_id) {
  const auto reports = cluster.abilities.load();
  if (!reports || !reports->contains(id))
    return source_access::unknown;
  const auto& sources = reports->at(id).sources;
  const auto found = sources.find(short_dataset_id(dataset_id));
  if (found == sources.end())
    return source_access::unknown;
  return found->second ? source_access::readable : source_access::missing;
}

result<std::vector<member>> members_with_source(const cluster_context& cluster, const records::reader& state,
                                                const std::string& dataset_id) {
  const auto reports = cluster.abilities.load();
  std::vector<member> readers, unchecked;
  WEIR_TRY(const auto members, state.list<member>());
  for (const auto& stored : members) {
    const auto& m = stored.value;
    if (!m.core || (m.id != cluster.self && !(reports && reports->contains(m.id))))
      continue;
    if (const auto access = source_access_of(cluster, m.id, dataset_id); access != source_access::missing)
      (access == source_access::readable ? readers : unchecked).push_back(m);
  }
  return readers.empty() ? unchecked : readers;
}

} // namespace weir::cluster
