#pragma once
// The stored setting `data-reduction`, which lets encrypted warm pieces hold fewer bytes than their contents have.
#include "actors/model/encryption/archive_context.hpp"
#include "messages/types/result.hpp"
#include "storage/records/reader.hpp"

namespace weir {

/// Whether the setting applies to new data. The caller checks that the data is encrypted and warm. Data that
/// was stored with it stays readable without it. `archive` may be null.
result<bool> is_data_reduction_on(const records::reader& state, const archive_context* archive);

} // namespace weir
