#include "storage/records/engine/readers.hpp"

#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/before_images.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/groups/count_rows.hpp"

namespace weir::records {

namespace {

std::string base_of(char kind, table_id table) {
  return {kind, static_cast<char>(table)};
}

/// The record that the cursor stands on; errors name it.
result<layout::record_view> record_at(const cursor& at, table_id table) {
  auto value = layout::unseal(at.full_key(), at.sealed());
  auto record = value ? layout::decode_record(*value) : std::nullopt;
  if (!record)
    return layout::damaged(describe(table, at.key()));
  return *record;
}

/// Of a record that is found where a state is looked for: written later, it was not there yet (a record that begins has
/// no entry in the history).
bool was_there(revision written, revision state) {
  return written <= state;
}

status ended(const cursor& at, table_id table, const std::string& last) {
  if (at.status().ok())
    return {};
  return from_leveldb(at.status(), "after " + describe(table, last));
}

/// Steps through the history of a table, and tells for each record what it
/// was at a revision if it has changed since.
class past_cursor {
public:
  past_cursor(const std::shared_ptr<engine>& source, const leveldb::ReadOptions& how, table_id table,
              const scan_range& range, revision at, history_gaps& gaps)
      : table_{table}, when_{at}, prefix_{range.prefix} {
    const auto base = base_of(layout::history, table), start = escaped(std::max(range.after, range.prefix));
    if (gaps.excludes(base + start, base + escaped(range.prefix)))
      return;
    raw_.emplace(source, how, base, scan_range{{}, start});
    const std::string end_of_table{base[0], static_cast<char>(base[1] + 1)};
    if (raw_->status().ok())
      gaps.add(base + start, raw_->valid() ? std::string{raw_->full_key()} : end_of_table);
  }

  /// Moves on to the next record that changed after the revision.
  status next() {
    if (!raw_)
      return {};
    for (; raw_->valid(); raw_->next()) {
      auto place = layout::parse_history(raw_->key());
      if (!place)
        return layout::damaged("history of " + describe(table_, raw_->key()));
      if (!place->key.starts_with(prefix_))
        break; // keys are in order and began at the prefix
      if (place->rev <= when_ || (key_ && place->key == *key_))
        continue;
      key_ = std::move(place->key);
      return read();
    }
    key_.reset();
    return ended(*raw_, table_, {});
  }

  /// Nothing at the end.
  const std::optional<std::string>& key() const { return key_; }
  const std::optional<raw_record>& before() const { return before_.record; }

private:
  /// Where to start: everything that is not before `text` sorts behind it.
  static std::string escaped(const std::string& text) {
    std::string out;
    for (char c : text)
      out.append(c == '\0' ? std::string{"\0\xff", 2} : std::string{c});
    return out;
  }

  status read() {
    auto value = layout::unseal(raw_->full_key(), raw_->sealed());
    auto image = value ? layout::decode_before(*value) : std::nullopt;
    if (!image)
      return layout::damaged("history of " + describe(table_, *key_));
    before_ = *std::move(image);
    return {};
  }

  table_id table_;
  revision when_;
  std::string prefix_;
  std::optional<cursor> raw_; ///< none if the range is known to have no history
  std::optional<std::string> key_;
  layout::before_image before_;
};

} // namespace

revision newest_reader::at() const {
  if (pin_.pending() != nullptr)
    return pin_.pending()->upto();
  std::call_once(asked_, [this] {
    auto head = pin_.source()->number("head", pin_.at());
    head_ = head ? revision{*head} : at_; // too early: whoever goes on from there hears some things twice
  });
  return head_;
}

status past_reader::reachable() const {
  WEIR_TRY(auto head, pin_.source()->number("head", pin_.at()));
  WEIR_TRY(auto oldest, pin_.source()->number("oldest", pin_.at()));
  if (at_.value > head)
    return fail(errc::invalid_argument, "The revision does not exist yet.", std::to_string(at_.value),
                std::to_string(head));
  if (at_.value + 1 < oldest)
    return fail(errc::compacted, "The state at this revision was compacted and is no longer available.",
                std::to_string(at_.value), std::to_string(oldest));
  return {};
}

result<std::optional<raw_record>> newest_reader::find_raw(table_id table, std::string_view key) const {
  return find_at(layout::record_key(table, key));
}

result<std::optional<raw_record>> newest_reader::find_at(std::string_view place) const {
  WEIR_TRY(auto row, find_row(place));
  return row ? std::optional{std::move(row->record)} : std::nullopt;
}

result<std::optional<resolved_row>> newest_reader::find_row(std::string_view place) const {
  const auto* known = pin_.pending() != nullptr ? pin_.pending()->find(place) : nullptr;
  if (known == nullptr)
    return find_applied_row(place);
  const auto& now = known->second;
  return now.at ? std::optional{resolved_row{{std::string{now.value}, *now.at}, now.slot}} : std::nullopt;
}

result<std::optional<raw_record>> newest_reader::find_applied(std::string_view place) const {
  WEIR_TRY(auto row, find_applied_row(place));
  return row ? std::optional{std::move(row->record)} : std::nullopt;
}

result<std::optional<resolved_row>> newest_reader::find_applied_row(std::string_view place) const {
  auto where = [&] { return describe(layout::table_of_record(place), layout::key_of_record(place)); };
  auto& source = *pin_.source();
  if (layout::key_of_record(place).empty() || !source.keys.may_have(place)) // the table's marker is no record
    return std::optional<resolved_row>{};
  if (auto recent = source.recent.find(place, at_))
    return recent->record ? std::optional{resolved_row{*std::move(recent->record), recent->value_slot}} : std::nullopt;
  WEIR_TRY(auto data, source.get(place, pin_.at(), where));
  const auto table = layout::table_of_record(place);
  const bool is_cached = !is_index(table) && table != table_id::ffs_logs; // see group_changes::remember
  if (!data) {
    if (is_cached)
      source.recent.put_read(place, nullptr, 0, at_);
    source.keys.missed(place, source.db());
    return std::optional<resolved_row>{};
  }
  auto record = layout::decode_record(*data);
  if (!record)
    return layout::damaged(where());
  WEIR_TRY(auto row, resolve_row(source, pin_.at(), table, layout::key_of_record(place), *record));
  if (is_cached)
    source.recent.put_read(place, &row.record, row.slot, at_);
  return std::optional{std::move(row)};
}

result<bool> newest_reader::visit_row(table_id table, std::string_view key, const layout::record_view& row,
                                      revision until, const raw_visitor& visit) const {
  const auto reference = value_reference::in(table, row);
  if (!was_there(reference ? reference->rev : row.rev, until))
    return true;
  if (!reference)
    return visit(key, row.value, row.rev);
  WEIR_TRY(const auto resolved, resolve_row(*pin_.source(), pin_.at(), table, key, row));
  return visit(key, resolved.record.value, resolved.record.rev);
}

status newest_reader::scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const {
  const auto scan_applied = [&](const raw_visitor& next) -> status {
    cursor at{pin_.source(), checked(pin_.at()), base_of(layout::record, table), range};
    for (; at.valid(); at.next()) {
      WEIR_TRY(const auto record, record_at(at, table));
      WEIR_TRY(const bool more, visit_row(table, at.key(), record, revision{UINT64_MAX}, next));
      if (!more)
        return {};
    }
    return ended(at, table, {});
  };
  return pin_.source()->note_read(
      pin_.pending() != nullptr ? pin_.pending()->scan_over(scan_applied, table, range, visit) : scan_applied(visit));
}

result<std::optional<raw_record>> past_reader::find_raw(table_id table, std::string_view key) const {
  if (table == table_id::usage && key == count_rows::progress::key) { // the counts have no history
    WEIR_TRY(const auto head, pin_.source()->number("head", pin_.at()));
    if (head != at_.value)
      return std::optional<raw_record>{};
  }
  const auto place = layout::record_key(table, key);
  // A watcher often asks what the transaction that it has just received has replaced.
  if (const revision next{at_.value + 1}; pin_.source()->recent.last_write(place) == next)
    if (auto before = read_before_image(*pin_.source(), table, key, next, pin_.at()); before && *before)
      return before;
  // Most records have not changed since, and a lookup costs less than a search of the history.
  auto newest = find_applied(place);
  if (newest && *newest && was_there((*newest)->rev, at_))
    return newest;
  if (newest && *newest && (*newest)->rev.value == at_.value + 1) // the state before its last write
    return read_before_image(*pin_.source(), table, key, (*newest)->rev, pin_.at());
  auto prefix = layout::history_prefix(table, key);
  std::string after;
  detail::put_big_endian(after, at_.value);
  cursor later{pin_.source(), checked(pin_.at()), prefix, {{}, after}};
  if (!later.valid()) {
    WEIR_CHECK(ended(later, table, std::string{key}));
    if (!newest)
      return newest;
    return std::optional<raw_record>{};
  }
  auto value = layout::unseal(later.full_key(), later.sealed());
  auto image = value ? layout::decode_before(*value) : std::nullopt;
  if (!image)
    return layout::damaged("history of " + describe(table, key));
  if (!image->record)
    return std::optional<raw_record>{};
  WEIR_TRY(auto row, resolve_row(*pin_.source(), pin_.at(), table, key, {image->record->value, image->record->rev}));
  return was_there(row.record.rev, at_) ? std::optional{std::move(row.record)} : std::nullopt;
}

// Two ordered walks at once: the newest records, and those that changed since.
// A record that changed counts as it was before the first change.
status past_reader::scan_raw(table_id table, const scan_range& range, const raw_visitor& visit) const {
  cursor now{pin_.source(), checked(pin_.at()), base_of(layout::record, table), range};
  past_cursor changed{pin_.source(), checked(pin_.at()), table, range, at_, gaps_};
  WEIR_CHECK(changed.next());
  while (now.valid() || changed.key()) {
    WEIR_CHECK(ended(now, table, {})); // or the changed records would be listed without those between them
    bool same = now.valid() && changed.key() && now.key() == *changed.key();
    bool take_changed = changed.key() && (!now.valid() || *changed.key() <= now.key());
    if (take_changed) {
      auto& before = changed.before();
      if (before && *changed.key() > range.after) {
        WEIR_TRY(const bool more, visit_row(table, *changed.key(), {before->value, before->rev}, at_, visit));
        if (!more)
          return {};
      }
      if (same)
        now.next();
      WEIR_CHECK(changed.next());
      continue;
    }
    WEIR_TRY(auto record, record_at(now, table));
    WEIR_TRY(const bool more, visit_row(table, now.key(), record, at_, visit));
    if (!more)
      return {};
    now.next();
  }
  return ended(now, table, {});
}

} // namespace weir::records
