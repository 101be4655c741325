#include "actors/store/piece_reader/piece_download.hpp"

#include "actors/model/vaults/vault_sources.hpp"
#include "actors/support/service/blocking_pool.hpp"
#include "storage/age/payload.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/support/file.hpp"
#include "storage/support/sparse_file.hpp"

#include <algorithm>

#include <fcntl.h>

namespace weir {

namespace {

constexpr std::uint64_t download_range_size = 2 << 20, download_sync_interval = 64 << 20;
constexpr std::size_t min_download_window = 2, max_download_window = 10;
/// Fewer ranges are requested at once after such a wait, so that an outage of a slow link loses little.
constexpr std::chrono::seconds slow_download_wait{2};

struct downloaded_range {
  address provider; ///< empty if an earlier download wrote it, or several providers supplied it
  cid digest;       ///< empty in an encrypted piece
};
using download_pass = std::vector<downloaded_range>;

/// Returns the number of ranges that an earlier download has left. The last one is always requested.
result<std::uint64_t> resume_download(const std::string& into, std::uint64_t total) {
  std::error_code failed;
  const auto size = std::filesystem::file_size(into + ".part", failed);
  // A file with marks is from an earlier release, which wrote the ranges in any order.
  if (!failed && size <= total && !std::filesystem::exists(into + ".done", failed))
    return std::min<std::uint64_t>(size, total - 1) / download_range_size;
  WEIR_CHECK(remove_file(into + ".part"));
  WEIR_CHECK(remove_file(into + ".done"));
  return std::uint64_t{0};
}

status append_download(const std::string& into, bytes_view data, std::uint64_t offset, std::uint64_t total) {
  const auto path = into + ".part";
  const auto end = offset + data.size();
  WEIR_TRY(const auto file, open_descriptor(path, O_WRONLY | O_CREAT));
  WEIR_CHECK(write_sparse_at(file.get(), data, offset, path));
  WEIR_CHECK(cut_file(file.get(), end, path)); // a hole does not extend the file
  if (end == total || end % download_sync_interval == 0)
    WEIR_CHECK(sync_file(file.get(), path));
  return end == total ? rename_file(path, into) : status{};
}

task<chunk> fetch_noting_damage(range_fetch fetch, std::shared_ptr<std::set<address>> damaged, fetch_range asked) {
  WEIR_AWAIT_RESULT(auto data, fetch(asked));
  if (!data && data.error().code == errc::corrupt)
    damaged->insert(asked.from.provider);
  co_return data;
}

/// If several copies are damaged inside the range, each of its chunks may still be intact in one of them.
task<retrieved_range> read_encrypted_range(std::shared_ptr<piece_reader> reader, range_fetch fetch, piece_range range) {
  const auto damaged = std::make_shared<std::set<address>>();
  range.fetch = std::bind_front(fetch_noting_damage, std::move(fetch), damaged);
  range.describe = std::bind_front(range_facts, range.offset, range.length, cid{});
  WEIR_AWAIT_RESULT(auto got, reader->read(range));
  if (got || damaged->size() < 2)
    co_return got;
  bytes joined;
  for (const auto end = range.offset + range.length; range.offset < end; range.offset += range.length) {
    range.length = std::min<std::uint64_t>(age::chunk_size, end - range.offset);
    WEIR_AWAIT(const auto part, reader->read(range));
    joined.insert(joined.end(), part.data->begin(), part.data->end());
  }
  co_return retrieved_range{std::make_shared<const bytes>(std::move(joined)), {}};
}

task<download_pass> download_ranges(provider_traffic& traffic, const piece_download& job,
                                    std::vector<provider_endpoint> providers) {
  const auto total = job.what.file_size();
  const auto resume = [into = job.into, total] { return resume_download(into, total); };
  WEIR_AWAIT(const auto resumed, job.env.pool->run(job.self, {pool_lane::file}, resume));
  download_pass written(resumed);
  const auto reader = std::make_shared<piece_reader>(traffic);
  piece_range next{.piece = job.what.cid,
                   .offset = resumed * download_range_size,
                   .providers = std::move(providers),
                   .is_bulk = true,
                   .is_of_file = job.what.is_compressed()};
  std::deque<task<retrieved_range>> running;
  for (auto window = min_download_window; next.offset < total || !running.empty(); running.pop_front()) {
    for (; running.size() < window && next.offset < total; next.offset += next.length) {
      next.length = std::min(download_range_size, total - next.offset);
      running.push_back(job.what.encrypted ? read_encrypted_range(reader, traffic.fetch, next) : reader->read(next));
    }
    const auto began = traffic.now();
    WEIR_AWAIT(const auto got, std::move(running.front()));
    if (job.env.stopping->load())
      co_return fail(errc::cancelled, "The node is stopping.");
    window = std::clamp(traffic.now() - began < slow_download_wait ? window + 1 : window / 2, min_download_window,
                        max_download_window);
    const auto append = [into = job.into, data = got.data, offset = written.size() * download_range_size, total,
                         is_plain = !job.what.encrypted]() -> result<cid> {
      WEIR_CHECK(append_download(into, *data, offset, total));
      return is_plain ? cid_of(cid_format{}, *data) : cid{};
    };
    WEIR_AWAIT(auto digest, job.env.pool->run(job.self, {pool_lane::transfer}, append));
    written.push_back({got.provider, std::move(digest)});
  }
  co_return written;
}

error wrong_piece_error() {
  return fail(errc::corrupt, "The data that the provider returned does not match the piece CID.");
}

/// Records one outcome for each provider. The CID of the right bytes lets a retrieval check repeat a wrong range.
void record_download(provider_traffic& traffic, const piece& p, const download_pass& intact,
                     const std::vector<download_pass>& wrong) {
  std::set<address> recorded{address{}};
  for (const auto& pass : wrong)
    for (std::uint64_t i = 0, offset = 0; i < pass.size(); ++i, offset += download_range_size)
      if (!intact[i].digest.empty() && pass[i].digest != intact[i].digest && recorded.insert(pass[i].provider).second) {
        traffic.suspect(pass[i].provider);
        traffic.record(pass[i].provider, p.cid, wrong_piece_error(),
                       range_facts(offset, std::min(download_range_size, p.file_size() - offset), intact[i].digest));
      }
  for (const auto& range : intact)
    if (recorded.insert(range.provider).second)
      traffic.record(range.provider, p.cid, fail(errc::none), {});
}

} // namespace

task<nothing> download_piece(provider_traffic& traffic, piece_download job) {
  auto untried = traffic.sources(job.what.cid);
  std::vector<provider_endpoint> chosen; // all providers at first
  std::vector<download_pass> wrong;
  std::vector<address> culprits;
  std::string problems;
  for (;;) {
    WEIR_AWAIT_RESULT(auto pass, download_ranges(traffic, job, chosen));
    if (!pass && (chosen.empty() || pass.error().code != errc::unreachable))
      co_return pass.error();
    WEIR_AWAIT(const bool is_intact, pass ? job.keep_if_intact() : task<bool>{false});
    if (is_intact) {
      record_download(traffic, job.what, *pass, wrong);
      co_return nothing{};
    }
    const auto last = pass ? pass->back().provider : chosen.front().provider;
    const auto is_last = [&last](const auto& each) { return each.provider == last; };
    if (!pass || std::ranges::all_of(*pass, is_last)) {
      std::erase_if(untried, is_last);
      problems += " " + (pass ? vaults::source_name(last) + ": " + wrong_piece_error().message : pass.error().message);
      if (pass)
        culprits.push_back(last);
    }
    if (pass) {
      wrong.push_back(*std::move(pass));
      WEIR_CO_CHECK(remove_file(job.into));
    }
    if (untried.empty())
      break;
    chosen = {*std::ranges::min_element(untried, {}, [&](const auto& at) { return traffic.is_suspect(at.provider); })};
  }
  for (const auto& provider : culprits)
    traffic.record(provider, job.what.cid, wrong_piece_error(), {});
  co_return fail(errc::unreachable, problems.empty() ? wrong_piece_error().message : problems.substr(1));
}

} // namespace weir
