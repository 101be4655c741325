#include "actors/model/datasets/piece_urls.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/credentials/tokens.hpp"
#include "actors/model/replicas/transfer_claims.hpp"

#include <algorithm>

namespace weir::datasets {

result<std::vector<cluster::member>> members_with_own_url(const records::reader& state) {
  WEIR_TRY(const auto members, state.list<cluster::member>());
  const auto url_of = [](const stored<cluster::member>& m) { return cluster::value_of(m.value.urls, public_url_name); };
  std::vector<cluster::member> found;
  for (const auto& m : members)
    if (const auto url = url_of(m); m.value.core && !url.empty() && std::ranges::count(members, url, url_of) == 1)
      found.push_back(m.value);
  return found;
}

result<bool> has_other_servers(const cluster::cluster_context* cluster, const records::reader& state) {
  if (cluster == nullptr)
    return false;
  WEIR_TRY(const auto members, members_with_own_url(state));
  return std::ranges::any_of(members, [cluster](const cluster::member& m) { return m.id != cluster->self; });
}

result<std::optional<cluster::member>> server_of(const records::reader& state, const deal& d) {
  if (replication_of(d.round).empty())
    return std::optional<cluster::member>{};
  WEIR_TRY(const auto claim, state.find<cluster::transfer_claim>(d.uuid));
  if (!claim || claim->value.members.empty())
    return std::optional<cluster::member>{};
  WEIR_TRY(const auto members, members_with_own_url(state));
  const auto found = std::ranges::find(members, claim->value.members.front(), &cluster::member::id);
  return found == members.end() ? std::nullopt : std::optional{*found};
}

result<std::string> piece_base_url(const records::reader& state, const deal& d) {
  WEIR_TRY(const auto server, server_of(state, d));
  if (server)
    return server->piece_url;
  WEIR_TRY(const auto r, state.find<replication>(replication_of(d.round)));
  return r ? r->value.own_url : std::string{};
}

result<std::uint64_t> external_size(const records::reader& state, const replication& r, const deal& d) {
  WEIR_TRY(const auto places, places_of(state, d.content));
  const auto at = std::ranges::find(places.parts, d.piece, &placement::piece);
  if (at == places.parts.end())
    return fail(errc::not_found, "The CAR is no longer in this piece.", d.piece.text());
  WEIR_TRY(const auto p, state.get<piece>(d.piece));
  return r.dataset.empty() ? at->length : download_size(as_exported(*at, p.value).length, d.padded_size);
}

std::string listener_tag(const cluster::cluster_context* cluster) {
  static const auto process_id = make_uuid();
  return token_hash(cluster != nullptr ? cluster->self : process_id);
}

result<bool> is_own_listener_tag(const cluster::cluster_context* cluster, const records::reader& state,
                                 const std::string& tag) {
  if (cluster == nullptr)
    return tag == listener_tag(nullptr);
  WEIR_TRY(const auto members, state.list<cluster::member>());
  return std::ranges::any_of(
      members, [&tag](const stored<cluster::member>& m) { return m.value.core && token_hash(m.value.id) == tag; });
}

} // namespace weir::datasets
