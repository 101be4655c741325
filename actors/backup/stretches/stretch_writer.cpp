#include "actors/backup/stretches/stretch_writer.hpp"

#include "messages/support/log.hpp"

namespace weir::queue {

stretch_writer::stretch_writer(std::shared_ptr<block_ledger> ledger, content_id id)
    : ledger_{std::move(ledger)}, id_{std::move(id)}, started_{ledger_->start_upload(id_)},
      room_{ledger_->disk(), disk_use::upload}, sink_{std::make_unique<held_sink>(*ledger_, id_)}, importer_{*sink_} {}

stretch_writer::~stretch_writer() {
  sink_.reset();
  if (!is_kept_ && (!ledger_->release(id_) || !ledger_->finish_upload(id_)))
    spdlog::warn("stretch {}: cannot release its blocks; they are kept until the next start", id_.value);
}

status stretch_writer::reserve(std::uint64_t block_size) {
  WEIR_CHECK(started_);
  room_.set_written(size_);
  return room_.grow_to(size_ + block_size);
}

status stretch_writer::add(const cid& block, bytes_view data) {
  const auto leaf = cid::v1(codec::raw, hash_code::sha2_256, block.digest());
  WEIR_CHECK(sink_->put(leaf, data));
  blocks_.insert(block);
  size_ += data.size();
  return importer_.add_known({leaf, data.size(), data.size()});
}

result<uploaded> stretch_writer::finish() {
  WEIR_TRY(const auto made, importer_.finish());
  WEIR_CHECK(sink_->commit());
  return uploaded{made.id, made.size, sink_->size(), sink_->blocks(), 1};
}

} // namespace weir::queue
