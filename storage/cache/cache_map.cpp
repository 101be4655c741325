#include "storage/cache/cache_map.hpp"

#include <leveldb/db.h>
#include <leveldb/write_batch.h>

namespace weir {

namespace {

class leveldb_cache_map final : public cache_map {
public:
  explicit leveldb_cache_map(std::string folder) : folder_{std::move(folder)} {}

  status open_database() {
    leveldb::Options options;
    options.create_if_missing = options.paranoid_checks = true;
    options.write_buffer_size = 2U << 20U;
    options.max_file_size = 16U << 20U;
    options.max_open_files = 74; // LevelDB's minimum
    leveldb::DB* opened = nullptr;
    WEIR_CHECK(converted(leveldb::DB::Open(options, folder_, &opened)));
    database_.reset(opened);
    return {};
  }

  status scan(const std::string& prefix, const std::string& from, const visitor& visit) const override {
    leveldb::ReadOptions how;
    how.verify_checksums = true;
    const std::unique_ptr<leveldb::Iterator> at{database_->NewIterator(how)};
    for (at->Seek(prefix + from); at->Valid() && at->key().starts_with(prefix); at->Next()) {
      const std::string_view key{at->key().data(), at->key().size()};
      WEIR_TRY(const bool continues, visit(key.substr(prefix.size()), {at->value().data(), at->value().size()}));
      if (!continues)
        break;
    }
    return converted(at->status());
  }

  status write(const changes& batch) override {
    leveldb::WriteBatch rows;
    for (const auto& [key, value] : batch)
      value ? rows.Put(key, *value) : rows.Delete(key);
    return converted(database_->Write({}, &rows));
  }

private:
  status converted(const leveldb::Status& s) const {
    return s.ok() ? status{} : fail(s.IsCorruption() ? errc::corrupt : errc::io, s.ToString(), folder_);
  }

  std::string folder_;
  std::unique_ptr<leveldb::DB> database_;
};

} // namespace

result<std::unique_ptr<cache_map>> cache_map::open(const std::filesystem::path& folder) {
  std::error_code ignored; // LevelDB reports the missing folder.
  std::filesystem::create_directories(folder, ignored);
  auto opened = std::make_unique<leveldb_cache_map>(folder.string());
  WEIR_CHECK(opened->open_database());
  return std::unique_ptr<cache_map>{std::move(opened)};
}

} // namespace weir
