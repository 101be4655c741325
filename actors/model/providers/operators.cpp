#include "actors/model/providers/operators.hpp"

#include "messages/types/text.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

/// The host of a multiaddress in canonical form; empty when it has none.
std::string canonical_host(const std::string& text) {
  auto parsed = filecoin::multiaddr::parse(text);
  if (!parsed || parsed->parts().empty() || text.starts_with("/p2p"))
    return {};
  const auto& parts = parsed->parts();
  auto host = ascii_lower(parts[0].value);
  if (host.ends_with('.'))
    host.pop_back();
  if (host == "localhost" || host == "::1" || host == "::" || host == "0.0.0.0")
    host = "127.0.0.1";
  bool loopback = host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos;
  return loopback && parts.size() > 1 ? host + ":" + parts[1].value : host;
}

/// Owner and worker share a prefix, because one provider's owner can be another's worker.
std::vector<std::string> identifying_marks(const provider& p) {
  std::vector<std::string> marks;
  if (!p.peer_id.empty())
    marks.push_back("peer " + p.peer_id);
  for (const auto* key : {&p.owner, &p.worker})
    if (!key->empty())
      marks.push_back("key " + filecoin::to_text(*key));
  for (const auto& text : p.multiaddrs)
    if (auto host = canonical_host(text); !host.empty())
      marks.push_back("host " + host);
  return marks;
}

} // namespace

operator_groups::operator_groups(std::span<const provider> providers) {
  std::map<std::string, address> first_with;
  for (const auto& p : providers)
    for (auto& mark : identifying_marks(p))
      merge(first_with.try_emplace(std::move(mark), p.id).first->second, p.id);
}

address operator_groups::of(const address& provider) const {
  const auto* root = &provider;
  for (auto up = parent_.find(*root); up != parent_.end(); up = parent_.find(*root))
    root = &up->second;
  return *root;
}

void operator_groups::merge(const address& a, const address& b) {
  auto left = of(a), right = of(b);
  if (left != right)
    parent_[std::max(left, right)] = std::min(left, right);
}

result<operator_groups> operators_of(const records::reader& state, std::span<const deal> deals) {
  std::set<address> seen;
  std::vector<provider> providers;
  for (const auto& d : deals) {
    if (!is_good(d.state) || !seen.insert(d.provider).second)
      continue;
    WEIR_TRY(auto found, state.find<provider>(d.provider));
    if (found)
      providers.push_back(std::move(found->value));
  }
  return operator_groups{providers};
}

} // namespace weir
