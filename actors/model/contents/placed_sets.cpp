#include "actors/model/contents/placed_sets.hpp"

#include "storage/records/group_tables.hpp"

namespace weir {

result<bool> each_placed_set(const records::reader& state, const cid& piece_id, const placed_set_visitor& visit) {
  bool goes_on = true;
  WEIR_CHECK(records::each_set_of_piece(state, piece_id, [&](const content_set& set) -> result<bool> {
    if (!set.is_group())
      return false;
    WEIR_TRY(goes_on, visit(set, 0));
    return goes_on;
  }));
  return goes_on ? each_loose_content(state, piece_id, {}, visit) : result<bool>{false};
}

result<bool> each_loose_content(const records::reader& state, const cid& piece_id, const content_id& after,
                                const placed_set_visitor& visit) {
  using index = records::piece_contents;
  auto last = after;
  const auto visit_row = [&](std::string_view key) -> result<bool> {
    const auto parts = records::decode_key<index::key_type>(key);
    if (!parts)
      return fail(errc::corrupt, "An index contains an invalid key.", records::describe(index::id, key));
    if (std::get<1>(*parts) == last)
      return true;
    last = std::get<1>(*parts);
    WEIR_TRY(auto found, state.find<content>(last));
    if (!found || !found->value.group.value.empty())
      return true;
    return visit(records::loose_set(*std::move(found)), std::get<2>(*parts));
  };
  result<bool> outcome = true;
  const auto from = after.value.empty() ? std::string{} : records::encode_prefix(piece_id, after);
  WEIR_CHECK(state.scan_raw(index::id, {records::encode_prefix(piece_id), from},
                            [&](std::string_view key, std::string_view, revision) {
                              outcome = visit_row(key);
                              return outcome && *outcome;
                            }));
  return outcome;
}

status each_waiting_set(const records::reader& state, const std::function<status(const content_set&)>& visit) {
  std::vector<bucket_id> buckets{bucket_id{}};
  WEIR_CHECK(state.each<bucket>([&](const records::stored<bucket>& b) {
    if (b.value.state != bucket_state::complete)
      buckets.push_back(b.value.id);
  }));
  const auto visit_all = [&visit](const content_set& set) -> result<bool> {
    WEIR_CHECK(visit(set));
    return true;
  };
  for (const auto& id : buckets)
    WEIR_CHECK(records::each_set_of_bucket(state, id, visit_all));
  return {};
}

result<std::optional<std::set<cid>>> pieces_of_subject(const records::reader& state, const std::string& subject) {
  std::optional pieces{std::set<cid>{}};
  if (const auto id = records::group_of_key(subject); !id.value.empty()) {
    WEIR_TRY(const auto group, state.find<records::content_group>(id));
    if (!group)
      pieces.reset();
    else if (!group->value.piece.empty())
      pieces->insert(group->value.piece);
    return pieces;
  }
  WEIR_CHECK(state.each<placement>([&](const records::stored<placement>& at) { pieces->insert(at.value.piece); },
                                   {records::encode_prefix(content_id{subject}), {}}));
  return pieces;
}

} // namespace weir
