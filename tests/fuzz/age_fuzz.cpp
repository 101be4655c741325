// The age decoder and the parser of identities. The corpus is encrypted for the key of 32 bytes 0x42.
#include "storage/age/stream.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto key = *age::identity::from_bytes(bytes(32, 0x42));
  if (const auto parsed = age::identity::parse(fuzz::text_of(data, size)))
    fuzz::require(parsed->reveal_text() == fuzz::text_of(data, size));

  // The outcome must not depend on how the bytes arrive.
  const bytes_view file{data, size};
  const auto whole = age::decrypt(file, {&key, 1});
  bytes plain;
  age::decryptor stream{{&key, 1}, [&](bytes_view chunk) {
                          plain.insert(plain.end(), chunk.begin(), chunk.end());
                          return status{};
                        }};
  for (std::size_t at = 0, step = size % 61 + 1; at < size; at += step)
    (void)stream.write(file.subspan(at, std::min(step, size - at)));
  const auto finished = stream.finish();
  fuzz::require(whole ? finished && plain == *whole : !finished && finished.error().code == whole.error().code);
  fuzz::require(finished || finished.error().code != errc::internal);
  return 0;
}
