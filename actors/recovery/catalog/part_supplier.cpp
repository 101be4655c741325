#include "actors/recovery/catalog/part_supplier.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/model/catalog/part_chain.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/recovery/catalog/catalog_marker.hpp"
#include "actors/recovery/catalog/part_rows.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "messages/support/log.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/sync_run_table.hpp"
#include "storage/support/file.hpp"

#include <mutex>
#include <set>
#include <unordered_set>

#include <fcntl.h>

namespace weir::recovery {

namespace {

using optional_part = std::optional<supplied_part>;

/// In a smaller piece, the records of each segment's own deals would use up much of the next segment.
constexpr std::uint64_t min_segment_room = 16 << 10;
constexpr std::size_t max_base_segments = 1000;
/// Warm storage charges for each byte, and a replaced base stays for as long as the data beside it. So a base travels
/// with warm data only if it has at most this size, or this fraction of the data's.
constexpr std::uint64_t small_base_size = 64 << 10, warm_data_per_base_byte = 16;

/// What the contents of a planned piece mean for the catalog.
struct carrier_facts {
  bool is_marker = true;
  bool has_own_providers = false; ///< a tenant pays for it, or its owner has chosen who stores it
  bool wants_base = false, is_warm = false;
  std::uint64_t data_size = 0; ///< complete only for a warm piece
  std::uint32_t copies = 0;
  std::set<cid> replaced; ///< pieces that are retired when this one is recorded
};

result<carrier_facts> examine_carrier(const records::reader& state, const catalog_carrier& carrier) {
  carrier_facts facts;
  facts.is_marker = carrier.placements.count != 0;
  std::unordered_set<std::string> alike; // members of the groups that were examined
  for (std::size_t i = 0; i < carrier.placements.count; ++i) {
    const auto at = carrier.placements.at(i);
    if (alike.erase(at.content.value) != 0)
      continue;
    WEIR_TRY(const auto c, state.find<content>(at.content));
    facts.is_marker = facts.is_marker && c && c->value.owner == catalog_owner;
    if (!c)
      continue;
    facts.has_own_providers = facts.has_own_providers || c->value.terms.own || !c->value.providers.only.empty();
    facts.wants_base = facts.is_marker && c->value.bucket_name == base_marker_bucket;
    facts.is_warm = c->value.providers.is_warm();
    facts.data_size += c->value.dag_size / std::max(at.parts, 1U);
    facts.copies = std::max(facts.copies, c->value.copies);
    WEIR_TRY(const auto earlier, state.find<placement>({at.content, 0}));
    if (earlier)
      facts.replaced.insert(earlier->value.piece);
    if (facts.is_warm || c->value.group.value.empty())
      continue;
    WEIR_TRY(auto members, records::ids_in_group(state, c->value.group));
    for (auto& id : members)
      alike.insert(std::move(id.value));
  }
  return facts;
}

/// Warm storage charges for bytes and not for padding, so the end of a run may enlarge its piece instead of needing
/// another. Up to this size a part needs no reservation on the disk.
result<std::uint64_t> room_in_warm_piece(const records::reader& state, const catalog_carrier& carrier,
                                         const part_chain& chain) {
  constexpr std::uint64_t max_enlargement = 256 << 10;
  const auto carried = chain.empty() ? revision{} : chain.back().part.through;
  bool has_new_run = false;
  WEIR_CHECK(state.each<sync_run>([&](const records::stored<sync_run>& run) {
    has_new_run = run.rev > carried && run.value.outcome.reached_end;
    return !has_new_run;
  }));
  return std::max(carrier.free_room, has_new_run ? std::min(carrier.max_room, max_enlargement) : 0);
}

/// A warm piece stays rented for as long as its part is needed. So while the newest part is not with providers yet, a
/// backlog of buckets leaves the next one to its last pieces.
result<bool> can_leave_to_later_piece(const records::reader& state, const part_chain& chain) {
  constexpr unsigned last_buckets = 2;
  if (chain.empty() || chain.back().kept_until != no_epoch)
    return false;
  unsigned waiting = 0;
  WEIR_CHECK(state.each<bucket>([&waiting](const records::stored<bucket>& row) {
    const auto& b = row.value;
    waiting += b.state == bucket_state::init && b.ready == bucket_ready::size && !b.problem.any() ? 1 : 0;
    return waiting <= last_buckets;
  }));
  return waiting > last_buckets;
}

bool has_outgrown_base(const part_chain& chain) {
  std::uint64_t base = 0, increments = 0;
  for (const auto& p : chain)
    (p.is_of_base() ? base : increments) += p.part.size;
  return increments > base;
}

/// A file without a name, which holds only ciphertext.
class part_file {
public:
  static result<std::shared_ptr<part_file>> create(const std::filesystem::path& folder) {
    auto file = std::make_shared<part_file>();
    file->path_ = folder / ("catalog-" + make_uuid() + ".tmp");
    WEIR_TRY(file->descriptor_, open_descriptor(file->path_, O_RDWR | O_CREAT | O_EXCL, 0600));
    WEIR_CHECK(remove_file(file->path_));
    return file;
  }

  std::uint64_t size() const { return size_; }

  status append(bytes_view data) {
    return write_all_at(descriptor_.get(), data, std::exchange(size_, size_ + data.size()), path_);
  }

  status produce(const byte_sink& out) const {
    bytes slice(std::min<std::uint64_t>(size_, 1 << 20));
    for (std::uint64_t offset = 0; offset < size_;) {
      WEIR_TRY(const auto got, read_at(descriptor_.get(), slice, offset, path_));
      if (got == 0)
        return fail(errc::io, "The temporary file of the catalog ends too early.", path_.string());
      WEIR_CHECK(out(bytes_view{slice}.first(got)));
      offset += got;
    }
    return {};
  }

private:
  std::filesystem::path path_;
  file_descriptor descriptor_;
  std::uint64_t size_ = 0;
};

/// The largest room that was too small for the next base, and for the next increment. Without it, every piece of a
/// large upload would fill its free room with a part and then discard that. Thread-safe.
class outgrown_rooms {
public:
  bool is_too_small(const catalog_part& part, std::uint64_t room) {
    const std::lock_guard lock{mutex_};
    const auto& known = part.is_base() ? base_ : increment_;
    return known.after == part.after && room <= known.room;
  }

  /// The room is 0 for a part that has fitted.
  void record(const catalog_part& part, std::uint64_t room) {
    const std::lock_guard lock{mutex_};
    (part.is_base() ? base_ : increment_) = {part.after, room};
  }

private:
  struct failure {
    revision after;
    std::uint64_t room = 0;
  };
  std::mutex mutex_;
  failure base_, increment_;
};

/// Writes a base or an increment of one state for one piece.
struct part_draft {
  const records::record_store& store;
  outgrown_rooms& outgrown;
  row_source source;
  const age::identity& key;
  part_header header;             ///< that of a base
  const catalog_carrier& carrier; ///< a header has its placements only while it is encoded
  std::uint64_t room = 0, base_room = 0;
  bool is_marker = false;
  bool may_split = false; ///< a base may go on in further pieces

  result<part_writer> begin(part_header chosen, const byte_sink& sink) const {
    chosen.placements.reserve(carrier.placements.count);
    for (std::size_t i = 0; i < carrier.placements.count; ++i)
      chosen.placements.push_back(carrier.placements.at(i));
    return part_writer::create(chosen, key, sink);
  }

  /// Nothing if it does not fit.
  result<optional_part> write(const part_header& chosen, std::uint64_t limit,
                              const std::function<status(part_writer&)>& add_rows) const {
    if (!is_marker && outgrown.is_too_small(chosen.part, limit))
      return optional_part{};
    WEIR_TRY(const auto file, part_file::create(source.data));
    bool is_full = false;
    const auto sink = [&](bytes_view data) -> status {
      is_full = file->size() + data.size() > limit;
      WEIR_CHECK(is_full ? status{fail(errc::too_large)} : carrier.admit(data.size()));
      return file->append(data);
    };
    const auto written = [&]() -> status {
      WEIR_TRY(auto writer, begin(chosen, sink));
      WEIR_CHECK(writer.omit_indexes());
      WEIR_CHECK(add_rows(writer));
      return writer.finish();
    }();
    outgrown.record(chosen.part, is_full ? limit : 0);
    if (is_full)
      return optional_part{};
    if (!written)
      return written.error();
    supplied_part made{chosen.part, {file->size(), [file](const byte_sink& out) { return file->produce(out); }}};
    made.part.size = file->size();
    return optional_part{std::move(made)};
  }

  /// Writes the changed rows up to the position `after`, and then the rows after it that fit.
  result<optional_part> segment(part_header chosen, const std::string& after) const {
    // The header comes first and names the last row, so a segment that is not the last is written twice. This leaves
    // room for that row's key.
    constexpr std::uint64_t key_room = 5 << 10;
    std::string stopped_at;
    const auto add_rows = [&](part_writer& out) -> status {
      const auto limit = may_split && chosen.part.is_complete() ? std::optional{base_room - key_room} : std::nullopt;
      if (!after.empty())
        WEIR_CHECK(write_changed_rows(source, store, chosen.part.after, after, out));
      WEIR_TRY(stopped_at, write_base_rows(source, {after, chosen.part.last_row}, out, limit));
      return {};
    };
    if (auto whole = write(chosen, base_room, add_rows); !whole || stopped_at.empty())
      return whole;
    chosen.part.last_row = stopped_at;
    return write(chosen, base_room, add_rows);
  }

  result<optional_part> base() const { return segment(header, {}); }

  /// An increment, or the next segment if the chain is an unfinished base. Also nothing if the journal cannot list the
  /// changes.
  result<optional_part> increment(const part_chain& chain) const {
    const auto& last = chain.back().part;
    auto next = header;
    next.part.after = last.through;
    next.earlier.assign(chain.begin(), chain.end());
    next.part.segment = last.is_complete() ? 0 : last.segment + 1;
    const auto add_rows = [&](part_writer& out) { return write_changed_rows(source, store, last.through, {}, out); };
    auto part = last.is_complete() ? write(next, room, add_rows) : segment(next, last.last_row);
    if (!part && is_journal_gap(part.error()))
      return optional_part{};
    return part;
  }

  result<optional_part> after(const part_chain& chain) const {
    const auto increments = std::ranges::count_if(chain, [](const known_part& p) { return !p.is_of_base(); });
    if (chain.empty() || static_cast<std::size_t>(increments) + 1 >= max_chain_parts)
      return base();
    if (!chain.back().part.is_complete() && chain.size() >= max_base_segments)
      return optional_part{};
    const bool prefers_base = has_outgrown_base(chain);
    auto first = prefers_base ? base() : increment(chain);
    if (!first || *first)
      return first;
    return prefers_base ? increment(chain) : base();
  }
};

class part_supplier final : public catalog_supplier {
public:
  part_supplier(const std::shared_ptr<records::record_store>& store, archive_context archive,
                std::filesystem::path data, std::shared_ptr<const std::atomic<bool>> stopping,
                std::function<journal_moment()> clock)
      : store_{store}, archive_{std::move(archive)}, data_{std::move(data)}, stopping_{std::move(stopping)},
        clock_{std::move(clock)} {}

  result<optional_part> part_for(catalog_carrier carrier) override {
    const auto store = store_.lock();
    if (!store)
      return fail(errc::shutting_down, "The node is stopping.");
    WEIR_TRY(const bool is_restored, has_restored_mark(*store));
    auto state = store->snapshot();
    if (const auto head = store->head(); head < state->at()) { // the journal does not list that commit yet
      WEIR_TRY(state, store->view_at(head));
    }
    WEIR_TRY(const auto settings, effective_archive_settings(*state, &archive_));
    if (!settings.catalog || is_restored)
      return optional_part{};
    WEIR_TRY(const auto facts, examine_carrier(*state, carrier));
    if (facts.has_own_providers && !facts.is_marker)
      return optional_part{};
    auto part = write_part(*store, *state, carrier, facts);
    if (part || facts.is_marker || part.error().code == errc::cancelled)
      return part;
    spdlog::warn("catalog: a piece of bucket {} gets no part: {}", carrier.bucket.value, to_string(part.error()));
    return optional_part{};
  }

private:
  result<optional_part> write_part(records::record_store& store, const records::reader& state, catalog_carrier& carrier,
                                   const carrier_facts& facts) {
    WEIR_TRY(auto survey, survey_catalog(state, archive_));
    if (!survey.state || (!facts.is_marker && facts.copies < std::max(survey.data_copies, 1U)))
      return optional_part{};
    if (!facts.is_marker)
      survey.data_copies = std::min(facts.copies, default_copies);
    std::erase_if(survey.parts, [&](const known_part& p) { return facts.replaced.contains(p.piece); });
    WEIR_TRY(const auto keys, current_keys(archive_));
    if (keys.seed != survey.seed)
      return fail(errc::changed, "The seed was replaced while the catalog was being written.");

    part_header header{{survey.state->value.generation, survey.state->value.lineage, {}, state.at()},
                       network_name(),
                       {},
                       carrier.bucket,
                       {},
                       survey.state->value.forks};
    WEIR_TRY(header.part.time, time_of_revision(store, state.at()));
    auto now = clock_();
    now.head = state.at();
    WEIR_TRY(header.part.changed, newest_user_change(store, survey, now, *stopping_));

    auto room = facts.is_marker ? carrier.max_room : carrier.free_room;
    if (facts.is_warm && !facts.is_marker) {
      const auto current = current_chain(survey);
      WEIR_TRY(const bool can_wait, can_leave_to_later_piece(state, current));
      if (can_wait)
        return optional_part{};
      WEIR_TRY(room, room_in_warm_piece(state, carrier, current));
    }
    const row_source source{state, data_, *stopping_};
    part_draft draft{store, outgrown_, source, keys.catalog, std::move(header), carrier, room, room, facts.is_marker};
    draft.may_split = facts.is_marker && room >= min_segment_room;
    if (facts.is_warm && !facts.is_marker)
      draft.base_room = std::min(room, std::max(small_base_size, facts.data_size / warm_data_per_base_byte));
    auto chain = draft.may_split ? unfinished_base(survey) : part_chain{};
    if (chain.empty() && !facts.wants_base)
      chain = current_chain(survey);
    auto part = draft.after(chain);
    if (part && !*part && facts.is_marker)
      return fail(errc::too_large,
                  "The catalog does not fit into the largest piece. Raise --max-piece, or allow providers that take "
                  "larger pieces.",
                  {}, std::to_string(room));
    return part;
  }

  /// The first line of the data folder's file `network`.
  std::string network_name() const {
    const auto text = read_small_file(data_ / "network", 512).value_or({});
    return text.substr(0, text.find('\n'));
  }

  std::weak_ptr<records::record_store> store_; ///< the tree's handles outlive the store
  archive_context archive_;
  std::filesystem::path data_;
  std::shared_ptr<const std::atomic<bool>> stopping_;
  std::function<journal_moment()> clock_;
  outgrown_rooms outgrown_;
};

} // namespace

std::shared_ptr<catalog_supplier> make_part_supplier(const std::shared_ptr<records::record_store>& store,
                                                     const archive_context& archive, std::filesystem::path data,
                                                     std::shared_ptr<const std::atomic<bool>> stopping,
                                                     std::function<journal_moment()> clock) {
  return std::make_shared<part_supplier>(store, archive, std::move(data), std::move(stopping), std::move(clock));
}

} // namespace weir::recovery
