// What the record store knows about its own faults: refused writes and damaged records.
#include "storage/records/leveldb/other_databases.hpp"
#include "storage/records/store/store_impl.hpp"

namespace weir::records {

namespace {

/// A database that could not be opened again has only its file.
template <class Action>
auto with_damage_note(const database& tables, const std::filesystem::path& folder, Action act) {
  if (const auto source = tables.current())
    return act(source->damage());
  damage_note stored{folder};
  return act(stored);
}

} // namespace

bool is_journal_damage(const damage& found) {
  return found.where.starts_with("journal/");
}

status record_store::last_commit() const {
  return impl_->last_commit.get();
}

status record_store::last_local_write() const {
  return impl_->last_local_write.get();
}

std::optional<damage> record_store::known_damage() {
  const auto read = [](const damage_note& note) { return note.get(); };
  if (auto found = with_damage_note(impl_->records, impl_->folder, read))
    return found;
  if (auto found = with_damage_note(impl_->local, impl_->local_folder, read))
    return found;
  return impl_->journal_damage.get();
}

status record_store::remember_check(std::span<const damage> found) {
  const auto update = [found](bool (*concerns)(const damage&)) {
    return [found, concerns](damage_note& note) {
      const auto first = std::ranges::find_if(found, concerns);
      first == found.end() ? note.clear() : note.set(*first);
    };
  };
  with_damage_note(impl_->records, impl_->folder, update([](const damage& d) {
                     return !is_journal_damage(d) && !is_local_damage(d) && !is_damage_of_other_database(d);
                   }));
  with_damage_note(impl_->local, impl_->local_folder, update(is_local_damage));
  update(is_journal_damage)(impl_->journal_damage);
  return {};
}

status check_no_known_damage(const record_store& store) {
  const auto found = const_cast<record_store&>(store).known_damage(); // which changes nothing
  if (!found || is_journal_damage(*found))
    return {};
  return fail(errc::corrupt,
              "The node's records are damaged, so it deletes no data. Restart the node, or stop it and run `weir store "
              "check --data DIR --repair`.",
              found->where);
}

} // namespace weir::records
