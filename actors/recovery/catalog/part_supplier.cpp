#include "actors/recovery/catalog/part_supplier.hpp"

#include "actors/encryption/archive_keys.hpp"
#include "actors/recovery/catalog/part_chain.hpp"
#include "actors/recovery/catalog/part_rows.hpp"
#include "actors/recovery/catalog/pending_changes.hpp"
#include "actors/recovery/format/catalog_hooks.hpp"
#include "messages/support/log.hpp"
#include "storage/support/file.hpp"

#include <set>

#include <fcntl.h>

namespace weir::recovery {

namespace {

using optional_part = std::optional<supplied_part>;

/// What the contents of a planned piece mean for the catalog.
struct carrier_facts {
  bool is_marker = true;
  bool has_own_providers = false; ///< a tenant pays for it, or its owner has chosen who stores it
  std::uint32_t copies = 0;
  std::set<cid> replaced; ///< pieces that are retired when this one is recorded
};

result<carrier_facts> examine_carrier(const records::reader& state, const catalog_carrier& carrier) {
  carrier_facts facts;
  facts.is_marker = !carrier.placements.empty();
  for (const auto& at : carrier.placements) {
    WEIR_TRY(const auto c, state.find<content>(at.content));
    facts.is_marker = facts.is_marker && c && c->value.owner == catalog_owner;
    if (!c)
      continue;
    facts.has_own_providers = facts.has_own_providers || c->value.terms.own || !c->value.providers.only.empty();
    facts.copies = std::max(facts.copies, c->value.copies);
    WEIR_TRY(const auto earlier, state.find<placement>({at.content, 0}));
    if (earlier)
      facts.replaced.insert(earlier->value.piece);
  }
  return facts;
}

bool has_outgrown_base(const part_chain& chain) {
  std::uint64_t increments = 0;
  for (const auto& p : std::span{chain}.subspan(1))
    increments += p.part.size;
  return increments > chain.front().part.size;
}

/// A file without a name, which holds only ciphertext.
class part_file {
public:
  static result<std::shared_ptr<part_file>> create(const std::filesystem::path& folder) {
    auto file = std::make_shared<part_file>();
    file->path_ = folder / ("catalog-" + make_uuid() + ".tmp");
    WEIR_TRY(file->descriptor_, open_descriptor(file->path_, O_RDWR | O_CREAT | O_EXCL, 0600));
    WEIR_CHECK(remove_file(file->path_));
    return file;
  }

  std::uint64_t size() const { return size_; }

  status append(bytes_view data) {
    return write_all_at(descriptor_.get(), data, std::exchange(size_, size_ + data.size()), path_);
  }

  status produce(const byte_sink& out) const {
    bytes slice(std::min<std::uint64_t>(size_, 1 << 20));
    for (std::uint64_t offset = 0; offset < size_;) {
      WEIR_TRY(const auto got, read_at(descriptor_.get(), slice, offset, path_));
      if (got == 0)
        return fail(errc::io, "The temporary file of the catalog ends too early.", path_.string());
      WEIR_CHECK(out(bytes_view{slice}.first(got)));
      offset += got;
    }
    return {};
  }

private:
  std::filesystem::path path_;
  file_descriptor descriptor_;
  std::uint64_t size_ = 0;
};

/// Writes a base or an increment of one state for one piece.
struct part_draft {
  const records::record_store& store;
  row_source source;
  const age::identity& key;
  part_header header; ///< that of a base
  std::uint64_t room = 0;

  /// Nothing if it does not fit.
  result<optional_part> write(const part_header& chosen, const std::function<status(part_writer&)>& add_rows) const {
    WEIR_TRY(const auto file, part_file::create(source.data));
    bool is_full = false;
    const auto sink = [&](bytes_view data) -> status {
      is_full = file->size() + data.size() > room;
      return is_full ? status{fail(errc::too_large)} : file->append(data);
    };
    const auto written = [&]() -> status {
      WEIR_TRY(auto writer, part_writer::create(chosen, key, sink));
      WEIR_CHECK(add_rows(writer));
      return writer.finish();
    }();
    if (is_full)
      return optional_part{};
    if (!written)
      return written.error();
    supplied_part made{chosen.part, {file->size(), [file](const byte_sink& out) { return file->produce(out); }}};
    made.part.size = file->size();
    return optional_part{std::move(made)};
  }

  result<optional_part> base() const {
    return write(header, [this](part_writer& out) { return write_base_rows(source, out); });
  }

  /// Also nothing if the journal cannot list the changes.
  result<optional_part> increment(const part_chain& chain) const {
    auto next = header;
    next.part.after = chain.back().part.through;
    next.earlier.assign(chain.begin(), chain.end());
    const auto keys = store.changes_since(next.part.after, max_increment_rows);
    if (!keys && (is_journal_gap(keys.error()) || keys.error().code == errc::too_large))
      return optional_part{};
    if (!keys)
      return keys.error();
    return write(next, [&](part_writer& out) { return write_changed_rows(source, *keys, out); });
  }

  result<optional_part> after(const part_chain& chain) const {
    if (chain.empty() || chain.size() >= max_chain_parts)
      return base();
    const bool prefers_base = has_outgrown_base(chain);
    auto first = prefers_base ? base() : increment(chain);
    if (!first || *first)
      return first;
    return prefers_base ? increment(chain) : base();
  }
};

class part_supplier final : public catalog_supplier {
public:
  part_supplier(const std::shared_ptr<records::record_store>& store, archive_context archive,
                std::filesystem::path data, std::shared_ptr<const std::atomic<bool>> stopping)
      : store_{store}, archive_{std::move(archive)}, data_{std::move(data)}, stopping_{std::move(stopping)} {}

  result<optional_part> part_for(const catalog_carrier& carrier) override {
    const auto store = store_.lock();
    if (!store)
      return fail(errc::shutting_down, "The node is stopping.");
    WEIR_TRY(const bool is_restored, has_restored_mark(*store));
    const auto state = store->snapshot();
    WEIR_TRY(const auto settings, effective_archive_settings(*state, &archive_));
    if (!settings.catalog || is_restored)
      return optional_part{};
    WEIR_TRY(const auto facts, examine_carrier(*state, carrier));
    if (facts.has_own_providers)
      return optional_part{};
    auto part = write_part(*store, *state, carrier, facts);
    if (part || facts.is_marker || part.error().code == errc::cancelled)
      return part;
    spdlog::warn("catalog: a piece of bucket {} gets no part: {}", carrier.bucket.value, to_string(part.error()));
    return optional_part{};
  }

private:
  result<optional_part> write_part(const records::record_store& store, const records::reader& state,
                                   const catalog_carrier& carrier, const carrier_facts& facts) const {
    WEIR_TRY(auto survey, survey_catalog(state, archive_));
    if (!survey.state || (!facts.is_marker && facts.copies < std::max(survey.data_copies, 1U)))
      return optional_part{};
    if (!facts.is_marker)
      survey.data_copies = std::min(facts.copies, default_copies);
    std::erase_if(survey.parts, [&](const known_part& p) { return facts.replaced.contains(p.piece); });
    WEIR_TRY(const auto keys, current_keys(archive_));
    if (keys.seed != survey.seed)
      return fail(errc::changed, "The seed was replaced while the catalog was being written.");

    part_header header{{survey.state->value.generation, survey.state->value.lineage, {}, state.at()},
                       network_name(),
                       {},
                       carrier.bucket,
                       carrier.placements};
    WEIR_TRY(header.part.time, time_of_revision(store, state.at()));
    const auto room = facts.is_marker ? carrier.max_room : carrier.free_room;
    const part_draft draft{store, {state, data_, *stopping_}, keys.catalog, std::move(header), room};
    auto part = draft.after(current_chain(survey));
    if (part && !*part && facts.is_marker)
      return fail(errc::too_large,
                  "The catalog does not fit into the largest piece. Raise --max-piece, or allow providers that take "
                  "larger pieces.",
                  {}, std::to_string(room));
    return part;
  }

  /// The first line of the data folder's file `network`.
  std::string network_name() const {
    const auto text = read_small_file(data_ / "network", 512).value_or({});
    return text.substr(0, text.find('\n'));
  }

  std::weak_ptr<records::record_store> store_; ///< the tree's handles outlive the store
  archive_context archive_;
  std::filesystem::path data_;
  std::shared_ptr<const std::atomic<bool>> stopping_;
};

} // namespace

std::shared_ptr<catalog_supplier> make_part_supplier(const std::shared_ptr<records::record_store>& store,
                                                     const archive_context& archive, std::filesystem::path data,
                                                     std::shared_ptr<const std::atomic<bool>> stopping) {
  return std::make_shared<part_supplier>(store, archive, std::move(data), std::move(stopping));
}

} // namespace weir::recovery
