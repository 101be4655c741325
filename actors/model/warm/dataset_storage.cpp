#include "actors/model/warm/dataset_storage.hpp"

#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "messages/types/units.hpp"
#include "storage/pieces/piece_tree.hpp"

#include <algorithm>

namespace weir::datasets {

namespace {

/// The largest piece that gets the usual number of copies. Until providers are known, that is the contract's limit.
result<std::uint64_t> largest_warm_piece(const records::reader& state) {
  std::vector<std::uint64_t> limits;
  WEIR_CHECK(state.each<provider>([&limits](const records::stored<provider>& row) {
    if (const auto& p = row.value; p.is_warm() && !p.unapproved && !p.is_unlisted)
      limits.push_back(p.max_piece == 0 ? max_warm_piece : std::clamp(p.max_piece, min_deal_size, max_warm_piece));
  }));
  std::ranges::sort(limits, std::greater{});
  limits.resize(std::min<std::size_t>(limits.size(), default_warm_copies));
  return limits.empty() ? max_warm_piece : limits.back();
}

} // namespace

result<storage_choice> resolve_storage(const records::reader& state, const archive_context* archive,
                                       const owner_id& owner, storage_choice choice) {
  WEIR_TRY(const auto limits, accounts::limits_of(state, owner));
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, archive, first_choice(choice, limits.storage)));
  return is_warm ? storage_choice::warm : storage_choice::market;
}

result<storage_choice> storage_of(const records::reader& state, const archive_context* archive, const dataset& set) {
  const auto replicated = find_replication(state, set.id);
  if (replicated)
    return first_choice(replicated->value.storage, storage_choice::market);
  if (replicated.error().code != errc::not_found)
    return replicated.error();
  WEIR_TRY(const auto options, options_of(state, set.id));
  return resolve_storage(state, archive, set.owner, options.storage);
}

result<deal_sizes> deal_sizes_for(const records::reader& state, storage_choice storage) {
  deal_sizes sizes{piece_options{}.max_piece};
  if (storage != storage_choice::warm)
    return sizes;
  WEIR_TRY(sizes.max, largest_warm_piece(state));
  sizes.standard = sizes.max;
  return sizes;
}

std::uint64_t choose_deal_size(const deal_sizes& sizes, const dataset& wanted, std::uint64_t piece_size) {
  if (wanted.deal_size != 0)
    return wanted.deal_size;
  if (valid_piece_size(piece_size))
    return piece_size;
  const bool fits = std::max(wanted.min_size, wanted.max_size) <= unpadded_size_of(sizes.standard);
  return fits ? sizes.standard : piece_options{}.max_piece;
}

std::string deal_size_warning(const deal_sizes& sizes, const dataset& wanted) {
  if (sizes.max == 0 || wanted.max_size <= unpadded_size_of(sizes.max))
    return {};
  const auto shown = size_text(sizes.max);
  const auto size = shown.substr(0, shown.find_first_of(". ")) + shown.substr(shown.find(' ') + 1); // a power of two
  return "The copies go to warm storage, whose providers take pieces of up to " + shown + ". A CAR can have "
         + size_text(wanted.max_size) + ", and a larger one gets no copy. Prepare the data set with --deal-size " + size
         + ", or with --storage market.";
}

} // namespace weir::datasets
