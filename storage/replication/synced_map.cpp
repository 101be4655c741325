#include "storage/replication/synced_map.hpp"

#include "storage/records/engine/engine.hpp"
#include "storage/records/leveldb/other_databases.hpp"

namespace weir::records {

namespace {

class leveldb_map final : public synced_map {
public:
  explicit leveldb_map(std::filesystem::path folder) : folder_{std::move(folder)}, files_{folder_, log_use::synced} {}

  status load(const visitor& visit) override {
    db_.reset();
    leveldb::Options options;
    options.compression = leveldb::kSnappyCompression; // the transactions of an entry are much alike
    options.write_buffer_size = 8U << 20U;
    options.max_open_files = 200;
    WEIR_CHECK(converted(files_.open(options, db_)));
    auto how = checked(nullptr);
    how.fill_cache = false;
    const std::unique_ptr<leveldb::Iterator> at{db_->NewIterator(how)};
    for (at->SeekToFirst(); is_on_row(*at); at->Next())
      WEIR_CHECK(visit(view(at->key()), view(at->value())));
    return converted(at->status());
  }

  status write(const changes& batch) override {
    if (!db_)
      return fail(errc::io, "The Raft log is not open.", folder_.string());
    leveldb::WriteBatch rows;
    for (const auto& [key, value] : batch)
      value ? rows.Put(key, *value) : rows.Delete(key);
    leveldb::WriteOptions how;
    how.sync = true;
    return converted(db_->Write(how, &rows));
  }

private:
  status converted(const leveldb::Status& s) const {
    if (s.IsCorruption())
      return fail(errc::corrupt, "The Raft log is damaged: " + status_text(s) + ". " + raft_log_remedy,
                  folder_.string());
    return s.ok() ? status{} : from_leveldb(s, folder_.string());
  }

  std::filesystem::path folder_;
  database_folder files_;
  std::unique_ptr<leveldb::DB> db_;
};

} // namespace

std::shared_ptr<synced_map> make_synced_map(std::filesystem::path folder) {
  return std::make_shared<leveldb_map>(std::move(folder));
}

} // namespace weir::records
