#pragma once
// The subfolder in which `weir recover` works. While it exists, the data folder is incomplete: no node starts on it,
// and another recovery may replace everything.
#include "messages/types/result.hpp"

#include <filesystem>

namespace weir::recovery {

inline std::filesystem::path work_folder(const std::filesystem::path& data) {
  return data / "recovering";
}

inline status check_not_interrupted(const std::filesystem::path& data) {
  if (std::error_code ignored; !std::filesystem::exists(work_folder(data), ignored))
    return {};
  return fail(errc::precondition, "The recovery of this data folder was interrupted. Run `weir recover` again.",
              data.string());
}

} // namespace weir::recovery
