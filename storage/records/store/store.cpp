#include "storage/records/store.hpp"

#include "storage/records/engine/readers.hpp"
#include "storage/records/format/layout.hpp"
#include "storage/records/store/store_impl.hpp"

namespace weir::records {

namespace {

/// The size of the logs that LevelDB would replay when it opens the folder.
std::uint64_t log_bytes_in(const std::filesystem::path& folder) {
  std::uint64_t size = 0;
  std::error_code failure;
  for (std::filesystem::directory_iterator at{folder, failure}, end; !failure && at != end; at.increment(failure))
    if (at->path().extension() == ".log")
      size += at->file_size(failure);
  return size;
}

} // namespace

record_store::record_store(std::unique_ptr<impl> parts) : impl_{std::move(parts)} {}

/// With everything in tables the next start need not read the journal, and finds it out if the journal's end is
/// missing.
record_store::~record_store() {
  constexpr std::uint64_t max_replayed_bytes = 256 << 10;
  impl_->records.close();
  if (log_bytes_in(impl_->folder / "local") > max_replayed_bytes)
    impl_->local.close();
}

result<std::unique_ptr<record_store>> record_store::open(const std::filesystem::path& folder, store_options options) {
  auto parts = std::make_unique<impl>(folder, options);
  WEIR_CHECK(parts->open());
  return std::unique_ptr<record_store>{new record_store{std::move(parts)}};
}

revision record_store::head() const {
  return revision{impl_->head};
}

const std::shared_ptr<usage_reservations>& record_store::reservations() const {
  return impl_->reservations;
}

revision record_store::oldest() const {
  return revision{impl_->oldest};
}

result<committed_ptr> record_store::commit(transaction t, unix_ms now) {
  std::vector<transaction> one;
  one.push_back(std::move(t));
  return std::move(commit_group(std::move(one), now).front());
}

std::shared_ptr<const reader> record_store::snapshot() const {
  auto source = impl_->records.current();
  if (!source)
    return std::make_shared<closed_reader>(head(), impl_->records.closed_because());
  return std::make_shared<newest_reader>(source, head());
}

result<std::shared_ptr<const reader>> record_store::view_at(revision at) const {
  auto source = impl_->records.current();
  if (!source)
    return impl_->records.closed_because();
  if (auto pending = source->pending(); pending && at >= pending->from())
    WEIR_CHECK(impl_->records.apply_pending()); // only LevelDB has before-images
  auto made = std::make_shared<past_reader>(source, at);
  WEIR_CHECK(made->reachable());
  return std::shared_ptr<const reader>{std::move(made)};
}

} // namespace weir::records
