// The input as the lines of a name list. With a valid HMAC, what is read must survive being written and read again.
#include "storage/encrypted/name_list.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;
using namespace weir::encrypted;

namespace {

result<std::string> rewritten(bytes_view lines, bool add_hmac) {
  static const auto key = *age::identity::from_bytes(bytes(32, 0x42));
  const segment_source source{lines.size(), [lines](const byte_sink& out) -> status {
                                WEIR_CHECK(out(lines.first(lines.size() / 3)));
                                return out(lines.subspan(lines.size() / 3));
                              }};
  std::string text;
  content current;
  const auto append = [&text](const auto&... item) -> status {
    WEIR_TRY(const auto line, name_list_line(item...));
    text += line;
    return {};
  };
  const auto on_content = [&](const listed_content& item) {
    fuzz::require(item.part < item.parts && !item.root.empty());
    current = item.record;
    return append(item);
  };
  const auto on_name = [&](const listed_name& item) {
    fuzz::require(item.delete_marker || item.entry.content == current.id);
    return append(item, current);
  };
  const auto list = add_hmac ? authenticated_name_list(source, key) : source;
  WEIR_CHECK(read_name_list(list.produce, {&key, 1}, {append, append, on_content, on_name}));
  return text;
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::require(!rewritten({data, size}, false));
  if (const auto once = rewritten({data, size}, true))
    fuzz::require(rewritten(as_bytes(*once), true).value_or("") == *once);
  return 0;
}
