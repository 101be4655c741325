#include "storage/replication/synced_map.hpp"

#include "storage/records/engine.hpp"

namespace weir::records {

namespace {

class leveldb_map final : public synced_map {
public:
  explicit leveldb_map(std::filesystem::path folder) : folder_{std::move(folder)} {}

  status load(const visitor& visit) override {
    db_.reset();
    leveldb::Options options;
    options.create_if_missing = true;
    options.paranoid_checks = true;
    options.compression = leveldb::kSnappyCompression; // the transactions of an entry are much alike
    options.write_buffer_size = 8U << 20U;
    leveldb::DB* opened = nullptr;
    WEIR_CHECK(converted(leveldb::DB::Open(options, folder_.string(), &opened)));
    db_.reset(opened);
    leveldb::ReadOptions how;
    how.verify_checksums = true;
    how.fill_cache = false;
    const std::unique_ptr<leveldb::Iterator> at{db_->NewIterator(how)};
    for (at->SeekToFirst(); at->Valid(); at->Next())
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
  status converted(const leveldb::Status& s) const { return s.ok() ? status{} : from_leveldb(s, folder_.string()); }

  std::filesystem::path folder_;
  std::unique_ptr<leveldb::DB> db_;
};

} // namespace

std::shared_ptr<synced_map> make_synced_map(std::filesystem::path folder) {
  return std::make_shared<leveldb_map>(std::move(folder));
}

} // namespace weir::records
