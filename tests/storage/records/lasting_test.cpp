// What any Weir ever wrote can be read for ever. tests/data/records.txt has a record of each version and each name that
// a journal may have; lines are only added to it: this test prints those that are missing.
#include "all_tables.hpp" // written by list_tables.py
#include "storage/records/codec.hpp"
#include "storage/records/tables.hpp"
#include "tests/storage/records/samples.hpp"

#include <fstream>
#include <set>
#include <sstream>

#include <gtest/gtest.h>

namespace weir::records {
namespace {

struct written {
  std::string kind, version, data;
};

std::vector<written> all_written() {
  std::vector<written> lines;
  std::ifstream in{WEIR_TEST_DATA "/records.txt"};
  for (written w; in >> w.kind >> w.version >> w.data;)
    lines.push_back(w);
  return lines;
}

/// As that version wrote it: without the fields that came later.
template <class R>
std::string encode_as(std::uint32_t version, const R& record) {
  wire_writer out;
  out.number(version);
  detail::encoder visitor{out, version};
  R::fields(record, visitor);
  return out.take();
}

template <class R>
void expect_lasting(const std::string& name, const std::vector<written>& lines) {
  std::set<std::string> versions;
  for (auto& line : lines) {
    if (line.kind != name)
      continue;
    versions.insert(line.version);
    auto old = std::string{as_text(*from_hex(line.data))};
    auto back = decode<R>(old);
    ASSERT_TRUE(back) << name << " of version " << line.version << ": " << to_string(back.error());
    EXPECT_EQ(encode_as(std::stoul(line.version), *back), old) << name << ": fields are only appended";
    if (line.version == std::to_string(R::version)) {
      EXPECT_EQ(old, encode(test::sample<R>())) << name << " has changed: it needs another version";
    }
  }
  for (std::uint32_t v = 1; v <= R::version; ++v)
    EXPECT_TRUE(versions.contains(std::to_string(v)))
        << "add: " << name << ' ' << v << ' ' << to_hex(as_bytes(encode_as(v, test::sample<R>())));
}

TEST(lasting, records_of_every_version_are_read) {
  auto lines = all_written();
#define WEIR_EXPECT_(R) expect_lasting<R>(#R, lines);
  WEIR_EACH_RECORD(WEIR_EXPECT_)
  WEIR_EACH_FURTHER_RECORD(WEIR_EXPECT_)
#undef WEIR_EXPECT_
}

TEST(lasting, names_in_the_journal_are_known) {
  std::set<std::string> events, errors;
  for (auto& line : all_written()) {
    if (line.kind == "event") {
      events.insert(line.data);
      EXPECT_TRUE(event_kind_from_name(line.data)) << line.data;
    } else if (line.kind == "error") {
      errors.insert(line.data);
      EXPECT_EQ(to_string(errc_from_name(line.data)), line.data);
    }
  }
  for (auto& e : event_catalogue())
    EXPECT_TRUE(events.contains(std::string{e.name})) << "add: event - " << e.name;
  for (auto& e : error_catalogue())
    EXPECT_TRUE(errors.contains(std::string{e.name})) << "add: error - " << e.name;
}

} // namespace
} // namespace weir::records
