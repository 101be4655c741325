#pragma once
// The file that fixes the type ids, ordinals and wire types of the generated schema. Lines are only ever appended, so a
// method or field keeps its place on the wire when the operation table changes.
//
//   SCOPE @ID                    a struct or an interface
//   SCOPE MEMBER ORDINAL TYPE    a field, a method or a parameter. TYPE may end with =DEFAULT.
#include "messages/types/result.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace weir::rpc {

class ordinal_file {
public:
  struct member {
    std::string name, type;
  };
  struct scope {
    std::string id;              ///< empty for the parameters or the result of a method
    std::vector<member> members; ///< by ordinal
  };

  /// errc::malformed, also for an ordinal that is repeated or leaves a gap.
  static result<ordinal_file> parse(std::string_view text);

  const std::string& text() const { return text_; }
  const std::map<std::string, scope, std::less<>>& scopes() const { return scopes_; }
  /// Null if the file does not have it.
  const member* find(std::string_view scope_name, std::string_view name) const;

  /// Gives the struct or interface an id, unless it has one.
  void declare(const std::string& scope_name);
  /// Gives the member the next ordinal, unless it has one. errc::conflict if it has another type. An existing member
  /// keeps its default.
  status add(const std::string& scope_name, const std::string& name, const std::string& type);

private:
  status read_line(const std::string& line);

  std::string text_;
  std::map<std::string, scope, std::less<>> scopes_;
};

} // namespace weir::rpc
