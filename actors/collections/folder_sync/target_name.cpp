#include "actors/collections/folder_sync/target_name.hpp"

#include "messages/types/times.hpp"

namespace weir::folder_sync {

status check_new_target(const std::string& name,
                        const std::function<result<bool>(const std::string&)>& has_collection) {
  for (auto end = name.find_first_of("/@", 1); end != std::string::npos; end = name.find_first_of("/@", end + 1)) {
    const auto parent = name.substr(0, end), rest = name.substr(end + 1);
    const bool is_time = name[end] == '@';
    if (const auto time = rest.substr(0, rest.find('/')); is_time && time != "previous" && !parse_time(time, 0))
      continue;
    WEIR_TRY(const bool exists, has_collection(parent));
    if (!exists)
      continue;
    auto text = std::string{"This name means "} + (is_time ? "a time" : "a folder") + " of the collection '";
    text.append(parent).append("', which a new collection would hide. Choose another name, or run `weir sync DIR ");
    text.append(parent).append(is_time || rest.empty() ? "" : " --to " + rest).append("`.");
    return fail(errc::invalid_argument, text, name);
  }
  return {};
}

} // namespace weir::folder_sync
