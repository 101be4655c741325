#pragma once
// A snapshot that counts the rows that are read from it.
#include "storage/records/reader.hpp"

namespace weir::test {

class counting_reader final : public records::reader {
public:
  explicit counting_reader(std::shared_ptr<const records::reader> base) : base_{std::move(base)} {}

  revision at() const override { return base_->at(); }
  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override {
    ++rows;
    return base_->find_raw(table, key);
  }
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override {
    return base_->scan_raw(table, range, [&](std::string_view key, std::string_view value, revision rev) {
      ++rows;
      return visit(key, value, rev);
    });
  }

  mutable std::size_t rows = 0;

private:
  std::shared_ptr<const records::reader> base_;
};

} // namespace weir::test
