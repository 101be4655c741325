#include "node/api/rpc/method_names.hpp"

#include "node/api/core/routes.hpp"

#include <algorithm>
#include <cctype>

namespace weir::rpc {

method_name method_name::of(const api::operation& op) {
  const auto dot = op.name.find('.');
  if (dot == std::string_view::npos)
    return {"node", op.name == "node" ? "get" : member_name(op.name)};
  return {member_name(op.name.substr(0, dot)), member_name(op.name.substr(dot + 1))};
}

std::string member_name(std::string_view name) {
  std::string made;
  bool starts_word = false;
  for (const unsigned char c : name) {
    if (std::isalnum(c) != 0)
      made += static_cast<char>(made.empty() ? std::tolower(c) : starts_word ? std::toupper(c) : c);
    starts_word = std::isalnum(c) == 0;
  }
  return made;
}

std::span<const method_exception> method_exceptions() {
  static constexpr auto all = std::to_array<method_exception>({
      {"events.watch", "watch", "Reading.watch"},
      {"ffs.jobs.watch", "watch", "InstanceReading.watchJobs"},
      {"ffs.log.watch", "watch", "InstanceReading.watchLog"},
      {"ffs.watch", "watch", "InstanceReading.watchJobs"}, // a connection carries any number of watches
      {"session.", "session"},
      {"users.login", "session"},
      {"users.register", "session"},
      {"devnet.", "devnet control"},
      {"singularity.", "foreign protocol"},
      {"gateway.", "foreign protocol"},
      {"pieces.car", "foreign protocol"}, // the transfers of storage providers
      {"pieces.download", "foreign protocol"},
      {"pieces.pieceList", "foreign protocol"},
  });
  return all;
}

std::vector<const api::operation*> generated_operations() {
  std::vector<const api::operation*> found;
  for (const auto& op : api::all_operations())
    if (op.run != nullptr
        && std::ranges::none_of(method_exceptions(), [&](const method_exception& e) { return e.covers(op); }))
      found.push_back(&op);
  return found;
}

} // namespace weir::rpc
