#include "node/operations/core/known_cid.hpp"

#include "actors/ffs/jobs/jobs.hpp"
#include "actors/model/ffs/disowned.hpp"
#include "storage/hash/cid_names.hpp"

#include <set>

namespace weir::ffs {

result<cid> known_as(const records::reader& r, const instance_id& of, const cid& id) {
  auto names = names_of(id);
  if (names.size() == 1)
    return id;
  for (const auto& name : names) {
    WEIR_TRY(auto e, r.find<cid_entry>({of, name}));
    if (e && !is_disowned(e->value))
      return name;
  }
  for (const auto& name : names) {
    WEIR_TRY(auto contents, contents_of(r, of, name));
    if (!contents.empty())
      return name;
  }
  return id;
}

std::vector<cid> by_all_names(const std::vector<cid>& ids) {
  std::set<cid> all;
  for (const auto& id : ids)
    for (auto& name : names_of(id))
      all.insert(std::move(name));
  return {all.begin(), all.end()};
}

} // namespace weir::ffs
