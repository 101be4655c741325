#include "node/api/rpc/ordinal_file.hpp"

#include "storage/hash/digest.hpp"

#include <algorithm>
#include <sstream>

namespace weir::rpc {

result<ordinal_file> ordinal_file::parse(std::string_view text) {
  ordinal_file file;
  std::istringstream lines{std::string{text}};
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty() && !line.starts_with('#'))
      WEIR_CHECK(file.read_line(line));
    file.text_ += line + "\n";
  }
  return file;
}

status ordinal_file::read_line(const std::string& line) {
  std::istringstream words{line};
  std::string scope_name, name, ordinal, type, extra;
  words >> scope_name >> name >> ordinal >> type >> extra;
  auto& into = scopes_[scope_name];
  if (name.starts_with("@0x") && ordinal.empty() && into.id.empty())
    into.id = name;
  else if (!type.empty() && extra.empty() && ordinal == std::to_string(into.members.size())
           && find(scope_name, name) == nullptr)
    into.members.push_back({name, type});
  else
    return fail(errc::malformed, "A line of the ordinal file is malformed, repeated or out of order.", line);
  return {};
}

const ordinal_file::member* ordinal_file::find(std::string_view scope_name, std::string_view name) const {
  const auto in = scopes_.find(scope_name);
  if (in == scopes_.end())
    return nullptr;
  const auto found = std::ranges::find(in->second.members, name, &member::name);
  return found == in->second.members.end() ? nullptr : &*found;
}

void ordinal_file::declare(const std::string& scope_name) {
  auto& id = scopes_[scope_name].id;
  if (!id.empty())
    return;
  auto digest = sha2_256(as_bytes("weir operations " + scope_name));
  digest[0] |= 0x80U; // Cap'n Proto requires the top bit
  id = "@0x" + to_hex(bytes_view{digest}.first(8));
  text_ += scope_name + " " + id + "\n";
}

status ordinal_file::add(const std::string& scope_name, const std::string& name, const std::string& type) {
  if (const auto* known = find(scope_name, name)) {
    if (known->type.substr(0, known->type.find('=')) == type.substr(0, type.find('=')))
      return {};
    return fail(errc::conflict,
                "The Cap'n Proto type of " + scope_name + "." + name + " cannot change. Add a field instead.", type,
                known->type);
  }
  auto& members = scopes_[scope_name].members;
  text_ += scope_name + " " + name + " " + std::to_string(members.size()) + " " + type + "\n";
  members.push_back({name, type});
  return {};
}

} // namespace weir::rpc
