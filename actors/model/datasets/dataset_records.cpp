#include "actors/model/datasets/dataset_records.hpp"

#include "actors/model/datasets/collected_changes.hpp"
#include "storage/datasets/chunk_size.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>

namespace weir::datasets {

using records::fact;

namespace {

constexpr std::size_t max_dataset_name = 128;

/// A name is the first segment of the paths that `weir retrieve` takes, and must not be taken for an id.
status check_dataset_name(const std::string& name) {
  const auto allowed = [](char c) { return static_cast<std::uint8_t>(c) > 0x1f && c != 0x7f && c != '/'; };
  const bool like_id = name.size() == 36 && name.find_first_not_of("0123456789abcdef-") == std::string::npos;
  if (name.empty() || name.size() > max_dataset_name || !std::ranges::all_of(name, allowed) || like_id
      || name.starts_with('.') || name.starts_with('-'))
    return fail(errc::invalid_argument,
                "`name` must have 1 to 128 bytes, contain no slash or control character, not begin with a dot or a "
                "hyphen, and not be a UUID.",
                name);
  return {};
}

} // namespace

result<stored<dataset>> find_dataset(const records::reader& state, const std::string& id_or_name) {
  auto none = fail(errc::not_found, "There is no such data set.", id_or_name);
  if (id_or_name.empty() || id_or_name.size() > max_dataset_name)
    return none;
  WEIR_TRY(const auto named, state.find<dataset_name>(id_or_name));
  WEIR_TRY(auto found, state.find<dataset>(named ? named->value.dataset : id_or_name));
  if (!found || found->value.state == dataset_state::removed)
    return none;
  return *std::move(found);
}

result<std::vector<stored<generation>>> generations_of(const records::reader& state, const std::string& dataset_id) {
  std::vector<stored<generation>> all;
  WEIR_CHECK(state.each<generation>([&all](stored<generation> g) { all.push_back(std::move(g)); },
                                    {records::encode_prefix(dataset_id), {}}));
  return all;
}

status complete_request(dataset& wanted) {
  WEIR_CHECK(check_dataset_name(wanted.name));
  if (!valid_piece_size(wanted.deal_size) || wanted.deal_size < min_deal_size)
    return fail(errc::invalid_argument,
                "`dealSize` must be a power of two from 64 KiB to 64 GiB, such as 32GiB. 32GB is not one.",
                std::to_string(wanted.deal_size));
  if (wanted.max_size == 0)
    wanted.max_size = std::max(default_max_size(wanted.deal_size), wanted.min_size);
  if (wanted.min_size == 0)
    wanted.min_size = std::min(default_min_size(wanted.deal_size), wanted.max_size);
  if (wanted.min_size > wanted.max_size)
    return fail(errc::invalid_argument, "`minSize` must not exceed `maxSize`.", std::to_string(wanted.min_size),
                std::to_string(wanted.max_size));
  if (wanted.max_size > unpadded_size_of(wanted.deal_size))
    return fail(errc::invalid_argument, "`minSize` and `maxSize` must not exceed 127/128 of `dealSize`.",
                std::to_string(wanted.max_size), std::to_string(unpadded_size_of(wanted.deal_size)));
  if (wanted.min_size < min_deal_size / 2)
    return fail(errc::invalid_argument, "`minSize` and `maxSize` must be at least 32 KiB.",
                std::to_string(wanted.min_size));
  return {};
}

status check_options(const dataset& wanted, const dataset_options& options) {
  if (options.piece_size != 0 && (!valid_piece_size(options.piece_size) || options.piece_size > wanted.deal_size))
    return fail(errc::invalid_argument, "`pieceSize` must be a power of two and must not exceed `dealSize`.",
                std::to_string(options.piece_size), std::to_string(wanted.deal_size));
  return {};
}

result<transaction_builder> create_dataset(const records::reader& state, const dataset& wanted) {
  transaction_builder t;
  WEIR_TRY(const auto named, state.find<dataset_name>(wanted.name));
  if (named && named->value.dataset == wanted.id)
    return t;
  if (named)
    return fail(errc::already_exists, "A data set with this name exists. Choose another name, or rescan that one.",
                wanted.name);
  t.create(wanted).create(dataset_name{wanted.name, wanted.id});
  t.say(event_kind::dataset_created, wanted.id, wanted.owner, {fact("name", wanted.name)});
  return t;
}

void update_dataset(const stored<dataset>& before, const dataset& after, event_kind kind, transaction_builder& t) {
  t.update(before, after);
  records::facts facts{fact("name", after.name), fact("state", to_string(after.state)),
                       fact("generated", after.generated), fact("generations", after.generations)};
  if (kind == event_kind::dataset_failed)
    facts.push_back(fact("message", after.problem.message));
  if (kind == event_kind::dataset_completed)
    facts.insert(facts.end(), {fact("index", after.index), fact("skipped", after.skipped)});
  t.say(kind, after.id, after.owner, std::move(facts));
}

result<transaction_builder> change_state(const records::reader& state, const std::string& id, dataset_state to,
                                         bool skip_unreadable, dataset& after) {
  transaction_builder t;
  WEIR_TRY(const auto before, state.get<dataset>(id));
  after = before.value;
  after.skip_unreadable = after.skip_unreadable || skip_unreadable;
  if (after.state == dataset_state::removed
      || (after.state == to && after.skip_unreadable == before.value.skip_unreadable))
    return t;
  if (after.state == dataset_state::completed && to != dataset_state::removed)
    return fail(errc::precondition, "The preparation is complete. Use `weir prep rescan` to add new files.",
                after.name);
  after.state = to;
  after.problem = {};
  if (to == dataset_state::removed)
    t.erase(dataset_name{after.name, id});
  update_dataset(before, after,
                 to == dataset_state::removed ? event_kind::dataset_removed : event_kind::dataset_changed, t);
  return t;
}

result<transaction_builder> begin_rescan(const records::reader& state, const rescan_request& request, epoch now,
                                         unix_ms time, dataset& after) {
  transaction_builder t;
  WEIR_TRY(const auto before, find_dataset(state, request.id));
  after = before.value;
  if (after.scan >= request.scan)
    return t;
  if (after.state == dataset_state::active)
    return fail(errc::precondition, "The preparation is still running. Wait for it, or pause it first.", after.name);
  WEIR_CHECK(forget_generations(state, after, request.release, now, time, t));
  WEIR_CHECK(state.each<skipped_path>([&t](const stored<skipped_path>& s) { t.erase(s.value); },
                                      {records::encode_prefix(after.id), {}}));
  after.state = dataset_state::active;
  after.problem = {};
  after.scan = request.scan;
  after.scanned = false;
  after.cursor_path.clear();
  after.skipped = 0;
  after.needs_comparison = request.compares;
  after.drops_vanished = request.drops_vanished;
  after.allow_empty = request.allow_empty;
  WEIR_CHECK(begin_wait(state, after, request.max_wait, now, time));
  update_dataset(before, after, event_kind::dataset_changed, t);
  return t;
}

} // namespace weir::datasets
