#include "actors/model/deals/secret_text.hpp"
#include "actors/model/queue/daily_time.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/cli/store/downloads/node_trees.hpp"
#include "node/cli/store/offline/csv.hpp"
#include "node/config/document.hpp"
#include "node/config/options.hpp"
#include "node/operations/ffs/configs.hpp"
#include "node/operations/resolve/name_syntax.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = fuzz::text_of(data, size);
  if (const auto bytes = parse_size(text)) // released versions read a rate as a size
    fuzz::require(parse_rate(text).value_or(*bytes) == *bytes);
  (void)parse_rate(text);
  (void)queue::parse_time_of_day(text);
  (void)parse_time(text, 0);
  (void)cli::csv_fields(text, ';');
  (void)parse_config(text);
  (void)parse_secret(text);
  (void)cli::parse_entry_mtime(text);
  const auto name = api::split_name(text);
  fuzz::require(name.whole.starts_with(name.head) && name.head.find('/') == std::string::npos);
  (void)api::parse_name_time(name.time, {}, 0);
  if (const auto field = cli::csv_file_name(std::string{text})) {
    const auto back = cli::csv_fields(*field, ',');
    fuzz::require(back && back->size() == 1 && back->front().ends_with(text));
  }
  json::object_splitter objects{"input", [](const json::value& object, std::size_t) {
                                  (void)api::patched_config({}, {{object}});
                                  return status{};
                                }};
  (void)objects.add_line(text, 1);
  (void)objects.finish();
  return 0;
}
