#include "storage/records/leveldb/scan_bound.hpp"

#include <leveldb/slice.h>

namespace weir::records {

namespace {

/// Empty outside of a scan: no key lies beyond the empty prefix.
thread_local std::string_view scanned_prefix;

class bounded_comparator final : public leveldb::Comparator {
public:
  int Compare(const leveldb::Slice& a, const leveldb::Slice& b) const override {
    if (const int order = a.compare(b); order != 0)
      return order;
    return std::string_view{a.data(), a.size()}.substr(0, scanned_prefix.size()) > scanned_prefix ? 1 : 0;
  }
  const char* Name() const override { return bytewise_->Name(); }
  void FindShortestSeparator(std::string* start, const leveldb::Slice& limit) const override {
    bytewise_->FindShortestSeparator(start, limit);
  }
  void FindShortSuccessor(std::string* key) const override { bytewise_->FindShortSuccessor(key); }

private:
  const leveldb::Comparator* bytewise_ = leveldb::BytewiseComparator();
};

} // namespace

const leveldb::Comparator* key_comparator() {
  static const auto* const instance = new bounded_comparator; // never freed: LevelDB's thread may outlive statics
  return instance;
}

scan_bound::scan_bound(std::string_view prefix) {
  scanned_prefix = prefix;
}

scan_bound::~scan_bound() {
  scanned_prefix = {};
}

} // namespace weir::records
