// The input is the stream of items, and also the plaintext of a part's age file.
#include "actors/model/catalog/part_items.hpp"
#include "storage/age/stream.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

/// The items encoded again, or nothing if the stream is refused.
std::optional<std::string> decode_in_slices(bytes_view stream, std::size_t slice_size) {
  std::string encoded;
  const auto keep = [&](const result<std::string>& item) {
    fuzz::require(item.ok());
    encoded += *item;
    return status{};
  };
  const recovery::part_visitor visitor{[&](const auto& header) { return keep(recovery::encode_item(header)); },
                                       [&](const auto& row) { return keep(recovery::encode_item(row)); },
                                       [&](recovery::extra_kind kind, std::string_view name, bytes_view data) {
                                         return keep(recovery::encode_item(kind, name, data));
                                       }};
  recovery::item_decoder decoder{visitor};
  for (std::size_t at = 0; at < stream.size(); at += slice_size)
    if (!decoder.write(stream.subspan(at, std::min(slice_size, stream.size() - at))))
      return std::nullopt;
  return decoder.finish() ? std::optional{encoded} : std::nullopt;
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const bytes_view input{data, size};
  const auto once = decode_in_slices(input, size + 1);
  fuzz::require(once == decode_in_slices(input, 3));
  if (once)
    fuzz::require(once == decode_in_slices(as_bytes(*once), 7));

  static const auto key = *age::identity::from_bytes(bytes(age::identity::size, 7));
  const auto file = age::encrypt(input, key);
  fuzz::require(file.ok());
  const auto read = recovery::read_part([&](const byte_sink& out) { return out(*file); }, {&key, 1}, {});
  fuzz::require(read || read.error().code != errc::forbidden);
  return 0;
}
