#pragma once
// JSON in files that users write. Errors name the line.
#include "adapters/json/value.hpp"

#include <functional>

namespace weir::json {

/// Parses decoded text that begins at `first_line` of a `file` ("configuration").
result<value> parse_document(std::string_view text, std::string_view file, std::size_t first_line = 1);

/// Finds the objects of a file that is given line by line: one object a line, indented objects, or arrays of them.
/// It holds one object at a time, of at most max_text bytes.
class object_splitter {
public:
  /// `take` gets each object and the line where it begins. Its errors are passed on unchanged.
  using sink = std::function<status(const value&, std::size_t)>;
  object_splitter(std::string_view file, sink take) : file_{file}, take_{std::move(take)} {}

  status add_line(std::string_view line, std::size_t number);
  /// Fails when the file ends inside an object or an array.
  status finish() const;

private:
  status between_objects(char c, std::size_t number);
  status inside_object(char c);

  std::string_view file_;
  sink take_;
  std::string object_;
  std::size_t object_line_ = 0;
  std::size_t array_line_ = 0; ///< 0 outside an array
  std::size_t depth_ = 0;
  bool in_string_ = false;
  bool escaped_ = false;
};

} // namespace weir::json
