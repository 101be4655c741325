// Packing a piece with encryption, against packing it without.
#include "storage/encrypted/piece_regenerator.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "tests/bench/bytes_work.hpp"
#include "tests/support/temp_dir.hpp"

namespace weir {
namespace {

/// Like the node's packer, it verifies blocks of 1 MiB, sixteen at a time, before it passes them on.
segment_source verified_blocks_of(const bytes& data) {
  return {data.size(), [&data](const byte_sink& out) -> status {
            constexpr std::size_t block = 1 << 20, batch = 16 * block;
            for (std::size_t at = 0; at < data.size(); at += block) {
              if (at % batch == 0)
                bench::hash_together(bytes_view{data}.subspan(at, batch), block);
              WEIR_CHECK(out(bytes_view{data}.subspan(at, block)));
            }
            return {};
          }};
}

status regenerate_whole_piece(const encrypted::envelope& recorded, const age::identity& key,
                              const test::temp_dir& folder) {
  WEIR_TRY(auto pack, encrypted::open_range_reader(folder / "pack"));
  WEIR_TRY(auto piece, encrypted::piece_regenerator::open(recorded, {&key, 1}, folder / "cids", std::move(pack)));
  bytes buffer(1 << 20);
  for (std::uint64_t offset = 0; offset < piece.size(); offset += buffer.size())
    WEIR_CHECK(piece.read(offset, buffer));
  return {};
}

WEIR_BENCH(bytes_encryption, "packing a piece with encryption against packing it without, by CPU time") {
  const auto data = test::noise(224 << 20, 1);
  const auto source = verified_blocks_of(data);
  const auto key = *age::identity::from_bytes(test::noise(32, 1));
  double plain = 1e9, with_encryption = 1e9, serving = 1e9;
  bool succeeded = true;
  for (int round = 0; round < 3 && succeeded; ++round) {
    const test::temp_dir folder;
    const auto pack_plain = [&] { succeeded &= write_piece_file(folder / "piece", {&source, 1}).ok(); };
    encrypted::envelope recorded;
    const auto pack_encrypted = [&] {
      // After a failure, the empty envelope fails the next step.
      recorded = encrypted::write_piece(source, key, folder / "cids", folder / "pack").value_or({}).envelope;
    };
    const auto serve = [&] { succeeded &= regenerate_whole_piece(recorded, key, folder).ok(); };
    plain = std::min(plain, bench::cpu_of(pack_plain));
    with_encryption = std::min(with_encryption, bench::cpu_of(pack_encrypted));
    serving = std::min(serving, bench::cpu_of(serve));
  }
  const double megabytes = succeeded ? static_cast<double>(data.size()) / 1e6 : 0;
  report.add("packing without encryption", megabytes / plain, "MB/s");
  report.add("packing with encryption", megabytes / with_encryption, "MB/s");
  report.at_least("with / without", succeeded ? plain / with_encryption : 0, "x", 0.5);
  report.add("generating the ciphertext again", megabytes / serving, "MB/s");
}

} // namespace
} // namespace weir
