#pragma once
// The block store's statistics and the result of its check. The API and `weir store` on a stopped node share them.
#include "actors/disk/store_report.hpp"
#include "node/support/folder/file_check.hpp"

namespace weir::json {

std::string to_json(const store_stat& s);
std::string to_json(const store_report& r, const damaged_files& files);

} // namespace weir::json
