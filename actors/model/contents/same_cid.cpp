#include "actors/model/contents/same_cid.hpp"

namespace weir {

status each_with_cid(const records::reader& state, const cid& root,
                     const std::function<result<bool>(const records::stored<content>&)>& visit) {
  using index = records::cid_contents;
  const auto visit_key = [&](std::string_view key) -> result<bool> {
    const auto parts = records::decode_key<index::key_type>(key);
    if (!parts)
      return fail(errc::corrupt, "An index contains an invalid key.", records::describe(index::id, key));
    WEIR_TRY(const auto found, state.find<content>(std::get<1>(*parts)));
    return found ? visit(*found) : result<bool>{true};
  };
  result<bool> goes_on = true;
  WEIR_CHECK(state.scan_raw(index::id, {records::encode_prefix(root), {}},
                            [&](std::string_view key, std::string_view, revision) {
                              goes_on = visit_key(key);
                              return goes_on && *goes_on;
                            }));
  return goes_on ? status{} : goes_on.error();
}

} // namespace weir
