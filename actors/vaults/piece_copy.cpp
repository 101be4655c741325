#include "actors/vaults/piece_copy.hpp"

#include "actors/model/vaults/vault_access.hpp"
#include "actors/model/vaults/vault_sources.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "actors/store/piece_reader/blocking_reader.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/vaults/piece_survey.hpp"
#include "storage/encrypted/range_reader.hpp"

#include <algorithm>

namespace weir::vaults {

namespace {

/// Returns `length` bytes of the piece.
using slice_reader = outer_car_reader;

slice_reader slices_of(encrypted::range_reader read) {
  return [read = std::move(read)](std::uint64_t offset, std::size_t length) -> result<bytes> {
    bytes data(length);
    WEIR_CHECK(read(offset, data));
    return data;
  };
}

result<slice_reader> open_local_piece(const piece_copy& job, const piece& p) {
  if (p.encrypted)
    return open_outer_car(job.shelf.path_for(p), p, piece_keys_of(job.env), job.check);
  WEIR_TRY(auto read, encrypted::open_range_reader(job.shelf.path_for(p)));
  return slices_of(std::move(read));
}

constexpr std::size_t sample_size = 4096;

/// A bucket charges for reads, and has checked the hash of each request, so only the file's last bytes are compared.
status read_back(const piece_copy& job, const piece_file& file, std::uint64_t checksum, const bytes& sample) {
  if (job.to.is_folder())
    return to_status(verify_piece(job.store, file, checksum, job.check));
  bytes stored(sample.size());
  WEIR_CHECK(job.store.read(file.path(), file.size - stored.size(), stored));
  return stored == sample ? status{} : fail(errc::corrupt, "The vault returns other bytes than it was given.");
}

/// With `is_verified`, the reader returns only the piece's own bytes.
result<copy_outcome> copy_from(const piece_copy& job, const piece_file& file, const slice_reader& read,
                               bool is_verified, std::uint64_t slice_size) {
  piece_digest digest{!is_verified};
  std::string unavailable;
  bytes sample;
  const auto produce = [&](const byte_sink& sink) -> status {
    for (std::uint64_t offset = 0; offset < file.size; offset += slice_size) {
      const auto slice = read(offset, std::min(slice_size, file.size - offset));
      if (!slice) {
        unavailable = slice.error().message;
        return slice.error();
      }
      digest.update(*slice);
      sample.assign(slice->end() - static_cast<std::ptrdiff_t>(std::min(slice->size(), sample_size)), slice->end());
      WEIR_CHECK(job.check());
      WEIR_CHECK(sink(*slice));
    }
    if (digest.matches(file))
      return job.confirm();
    unavailable = "Its bytes do not match the piece CID.";
    return fail(errc::corrupt, unavailable);
  };
  const auto written = job.store.write(file.path(), produce);
  WEIR_CHECK(job.check());
  if (!written && unavailable.empty())
    return written.error();
  const auto read_again = unavailable.empty() ? read_back(job, file, digest.checksum(), sample) : status{};
  if (!read_again && !is_refusal(read_again.error()))
    return read_again.error();
  return copy_outcome{file.size, digest.checksum(), std::move(unavailable),
                      read_again ? "" : read_again.error().message};
}

} // namespace

result<copy_outcome> copy_piece(const piece_copy& job, const piece& p) {
  constexpr std::uint64_t local_slice = 1 << 20, remote_slice = 8 << 20;
  const auto state = job.env.look();
  auto file = file_for(p);
  if (const auto damaged = state->get<stored_piece>({p.cid, job.to.name})) // its name must be replaced
    file.size = damaged->value.size;
  std::string problems;
  if (const auto local = open_local_piece(job, p)) {
    WEIR_TRY(auto copied, copy_from(job, file, *local, p.encrypted, local_slice));
    if (copied.unavailable.empty())
      return copied;
    problems = " The local file: " + copied.unavailable;
    if (job.shelf.has_file(p.cid) && job.shelf.known_good(p.cid) != false)
      job.env.directory->notify(report_damaged_piece{p.cid});
  }
  WEIR_TRY(auto providers, has_providers(job.env) ? sources_of(*state, p.cid) : std::vector<provider_endpoint>{});
  blocking_piece_reader reader{job.link, 0};
  WEIR_TRY(const auto sources, add_vault_sources(*state, p.cid, std::move(providers)));
  for (const auto& source : sources) {
    if (source.provider == vault_address(job.to.name))
      continue;
    WEIR_TRY(auto copied, copy_from(job, file, slices_of(reader.copy(p.cid, source)), false, remote_slice));
    if (copied.unavailable.empty())
      return copied;
    problems += " " + source_name(source.provider) + ": " + copied.unavailable;
  }
  return copy_outcome{.unavailable = problems.empty() ? "No source has it." : problems.substr(1)};
}

} // namespace weir::vaults
