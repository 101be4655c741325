#include "actors/model/ipfs/public_roots.hpp"

#include "storage/hash/cid_names.hpp"
#include "storage/records/groups/usage.hpp"

namespace weir {

owner_id user_of(const public_root& root) {
  const auto account = records::account_of_pin(root.owner);
  return account.value.empty() ? root.owner : account;
}

result<bool> is_in_force(const records::reader& state, const public_root& root) {
  if (root.content.value.empty())
    return true;
  WEIR_TRY(const auto found, state.find<content>(root.content));
  return found && found->value.state != content_state::removed;
}

result<std::vector<stored<public_root>>> find_public_roots(const records::reader& state, const cid& root) {
  std::vector<stored<public_root>> all, in_force;
  for (const auto& name : names_of(root))
    WEIR_CHECK(state.each<public_root>([&](stored<public_root> record) { all.push_back(std::move(record)); },
                                       {records::encode_prefix(name), {}}));
  for (auto& record : all) {
    WEIR_TRY(const bool counts, is_in_force(state, record.value));
    if (counts)
      in_force.push_back(std::move(record));
  }
  return in_force;
}

status add_public_root(const records::reader& state, const public_root& root, transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<public_root>({root.cid, root.owner, root.content}));
  if (before && before->value.recursive == root.recursive)
    return {};
  before ? t.update(*before, root) : t.create(root);
  t.say(event_kind::public_added, root.cid.text(), user_of(root), {records::fact("content", root.content)});
  return {};
}

void remove_public_root(const stored<public_root>& root, transaction_builder& t) {
  t.remove(root);
  t.say(event_kind::public_removed, root.value.cid.text(), user_of(root.value),
        {records::fact("content", root.value.content)});
}

} // namespace weir
