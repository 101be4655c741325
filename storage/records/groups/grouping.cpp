// Decides which contents can share a group, and rewrites a transaction so that they do.
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/groups/group_expansion.hpp"
#include "storage/records/groups/group_settlement.hpp"

namespace weir::records {

namespace {

constexpr std::uint32_t old_place_part = UINT32_MAX; ///< `old_part` in actors/model/contents/old_place.hpp

/// The piece of a content's group, which is empty before packing. Nothing if the content must stay loose.
result<std::optional<cid>> piece_for_group(const reader& state, const content& c) {
  if (!has_groupable_fields(c))
    return std::optional<cid>{};
  WEIR_TRY(const auto of_dataset, state.find_raw(table_id::dataset_contents, c.id.value));
  WEIR_TRY(const auto old_place, state.find<placement>({c.id, old_place_part}));
  WEIR_TRY(const auto place, state.find<placement>({c.id, 0}));
  if (of_dataset || old_place || (place ? place->value.parts != 1 : c.state >= content_state::packed))
    return std::optional<cid>{};
  return std::optional{place ? place->value.piece : cid{}};
}

/// Equal for contents that can be in one group. They have passed the same states, perhaps at different times.
std::string partition_key(const content& c, const cid& piece) {
  auto shared = shared_part(c);
  for (auto& reached : shared.life)
    reached = {reached.state, no_epoch, {}};
  return encode(shared).append(as_text(piece.data()));
}

/// 35 bits of the revision, so that ids sort by age, and 32 random bits.
group_id make_group_id(revision at) {
  constexpr std::string_view digits = "0123456789abcdefghijklmnopqrstuv";
  std::string id;
  for (int shift = 30; shift >= 0; shift -= 5)
    id.push_back(digits[(at.value >> shift) % digits.size()]);
  return group_id{id + make_uuid().substr(0, 8)};
}

/// The records of contents that a transaction creates: there are none.
class no_records final : public reader {
public:
  revision at() const override { return {}; }
  result<std::optional<raw_record>> find_raw(table_id, std::string_view) const override {
    return std::optional<raw_record>{};
  }
  status scan_raw(table_id, const scan_range&, const raw_visitor&) const override { return {}; }
};

class content_grouper {
public:
  content_grouper(const reader& state, transaction& t, grouping options)
      : state_{state}, t_{t}, after_{state, t}, options_{options} {}

  result<std::vector<content_set>> run() && {
    WEIR_CHECK(partition_contents());
    for (std::size_t i = 0; i < t_.events.size(); ++i)
      if (is_content_event(t_.events[i].kind))
        events_of_[t_.events[i].subject].push_back(i);
    is_merged_.resize(t_.events.size());
    for (auto& [key, equal] : partitions_)
      WEIR_CHECK(group_partition(key, equal));
    finish();
    return std::move(sets_);
  }

private:
  struct candidate {
    content value;
    mutation* row;
  };
  struct partition {
    cid piece;
    std::vector<candidate> contents;
  };

  status partition_contents() {
    const no_records nothing_stored;
    const pending_contents created{nothing_stored, t_};
    for (auto& m : t_.mutations) {
      if (m.table != table_id::contents || !m.value || !group_of_row(*m.value).empty())
        continue;
      WEIR_TRY(auto c, decode<content>(*m.value));
      WEIR_TRY(auto piece, piece_for_group(m.fresh ? created : after_, c));
      if (!piece) {
        sets_.push_back(loose_set({std::move(c), {}}));
        continue;
      }
      auto& equal = partitions_[partition_key(c, *piece)];
      equal.piece = *std::move(piece);
      equal.contents.push_back({std::move(c), &m});
    }
    return {};
  }

  status group_partition(const std::string& key, partition& equal) {
    std::span<candidate> rest{equal.contents};
    if (options_.join_existing && !equal.piece.empty())
      WEIR_CHECK(fill_existing_groups(key, equal.piece, rest));
    while (!rest.empty() && rest.size() >= options_.min_members)
      WEIR_CHECK(create_group(equal.piece, take_front(rest, max_group_members)));
    for (auto& single : rest)
      sets_.push_back(loose_set({std::move(single.value), {}}));
    return {};
  }

  static std::span<candidate> take_front(std::span<candidate>& rest, std::size_t max) {
    const auto front = rest.first(std::min(rest.size(), max));
    rest = rest.subspan(front.size());
    return front;
  }

  /// A content must not get the changes or events that the transaction has for the present members.
  bool is_affected(const group_id& group) const {
    return after_.written(table_id::content_groups, group.value) != nullptr
           || after_.written(table_id::group_edits, group.value) != nullptr || events_of_.contains(set_key(group));
  }

  status fill_existing_groups(const std::string& key, const cid& piece, std::span<candidate>& rest) {
    return each_set_of_piece(state_, piece, [&](const content_set& set) -> result<bool> {
      if (!set.is_group())
        return false;
      if (set.count >= max_group_members || is_affected(set.group()) || partition_key(set.sample, piece) != key)
        return true;
      require_unchanged(added_, set);
      added_.mutate(table_id::group_edits, set.group().value, std::string{});
      for (const auto& member : take_front(rest, max_group_members - set.count))
        WEIR_CHECK(join(member, set.group(), set.group_life));
      return !rest.empty();
    });
  }

  status create_group(const cid& piece, std::span<const candidate> members) {
    const content_group group{make_group_id(state_.at()), shared_part(members.front().value), piece};
    added_.create(group);
    auto& set = sets_.emplace_back();
    set.sample =
        std::ranges::min_element(members, {}, [](const candidate& c) { return std::string_view{c.row->key}; })->value;
    set.sample.group = group.id;
    set.count = members.size();
    set.group_piece = piece;
    set.group_life = group.shared.life;
    for (const auto& member : members) {
      WEIR_CHECK(join(member, group.id, group.shared.life));
      set.size += member.value.size;
      set.dag_size += member.value.dag_size;
      set.blocks += member.value.blocks;
      set.files += member.value.files;
    }
    merge_events(group.id, members);
    return {};
  }

  /// The index rows of the loose content stay in the transaction. The store derives its own, and readers skip them.
  status join(const candidate& member, const group_id& group, const std::vector<moment>& group_life) {
    const auto& id = member.value.id;
    member.row->value = encode_member_row(member.value, group, group_life);
    added_.mutate(group_members::id, encode_key(std::tie(group, id)), std::string{}, true);
    if (member.row->fresh || after_.written(table_id::placements, encode_key(placement_key{id, 0})) != nullptr)
      return {};
    for (const auto part : {0U, old_place_part}) {
      WEIR_TRY(auto unchanged, precondition_from(state_, table_id::placements, encode_key(placement_key{id, part})));
      t_.preconditions.push_back(std::move(unchanged));
    }
    return {};
  }

  /// Replaces the members' events by events of the group, if expanding those gives each member the same ones.
  void merge_events(const group_id& group, std::span<const candidate> members) {
    const auto& first = events_of_[members.front().value.id.value];
    const auto has_same_events = [&](const candidate& member) {
      return std::ranges::equal(first, events_of_[member.value.id.value], [&](std::size_t a, std::size_t b) {
        return event_for_member(t_.events[a], member.value) == t_.events[b];
      });
    };
    if (!std::ranges::all_of(members, has_same_events))
      return;
    for (const auto i : first)
      t_.events[i] = event_for_group(std::move(t_.events[i]), group);
    for (const auto& member : members.subspan(1))
      for (const auto i : events_of_[member.value.id.value])
        is_merged_[i] = true;
  }

  /// Invalidates `after_` and the candidates.
  void finish() {
    auto events = std::exchange(t_.events, {});
    for (std::size_t i = 0; i < events.size(); ++i)
      if (!is_merged_[i])
        t_.events.push_back(std::move(events[i]));
    auto added = added_.take();
    std::ranges::move(added.preconditions, std::back_inserter(t_.preconditions));
    std::ranges::move(added.mutations, std::back_inserter(t_.mutations));
  }

  const reader& state_;
  transaction& t_;
  const pending_contents after_;
  grouping options_;
  std::map<std::string, partition> partitions_;
  std::unordered_map<std::string, std::vector<std::size_t>> events_of_; ///< positions in `t_`, by subject
  std::vector<bool> is_merged_;                                         ///< for each event of `t_`
  transaction_builder added_;
  std::vector<content_set> sets_;
};

} // namespace

bool has_groupable_fields(const content& c) {
  return c.state != content_state::removed && c.use == content_use::promise && !c.terms.own && !c.unverified
         && ffs::instance_of(c.owner).value.empty() && !c.owner.value.starts_with("weir/");
}

result<std::vector<content_set>> group_contents(const reader& state, transaction_builder& t, grouping options) {
  auto made = t.take();
  WEIR_CHECK(loosen_moved_members(state, made));
  auto sets = content_grouper{state, made, options}.run();
  t = transaction_builder{std::move(made)};
  return sets;
}

} // namespace weir::records
