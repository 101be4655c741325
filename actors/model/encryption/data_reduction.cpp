#include "actors/model/encryption/data_reduction.hpp"

#include "actors/model/encryption/archive_records.hpp"

namespace weir {

result<bool> is_data_reduction_on(const records::reader& state, const archive_context* archive) {
  WEIR_TRY(const auto settings, effective_archive_settings(state, archive));
  return settings.data_reduction;
}

} // namespace weir
