#include "storage/cache/cache_map.hpp"

#include "storage/records/leveldb/database_folder.hpp"

#include <leveldb/write_batch.h>

namespace weir {

namespace {

class leveldb_cache_map final : public cache_map {
public:
  explicit leveldb_cache_map(std::string folder)
      : folder_{std::move(folder)}, files_{folder_, records::log_use::lazy} {}

  status open_database() {
    if (const auto known = files_.damage.get())
      return fail(errc::corrupt, known->what, folder_);
    leveldb::Options options;
    options.write_buffer_size = 2U << 20U;
    options.max_file_size = 16U << 20U;
    options.max_open_files = 74; // LevelDB's minimum
    return converted(files_.open(options, database_));
  }

  status scan(const std::string& prefix, const std::string& from, const visitor& visit) const override {
    const std::unique_ptr<leveldb::Iterator> at{database_->NewIterator({})};
    for (at->Seek(prefix + from); records::is_on_row(*at) && at->key().starts_with(prefix); at->Next()) {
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
  records::database_folder files_;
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
