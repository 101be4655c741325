#include "storage/support/text_file.hpp"

#include "messages/types/text.hpp"
#include "storage/support/file.hpp"

#include <cerrno>

#include <fcntl.h>
#include <unistd.h>

namespace weir {

namespace {

/// Reads sequentially, because a pipe has neither a size nor offsets.
status each_raw_part(const std::string& path, const std::function<status(std::string_view)>& take) {
  file_descriptor file;
  if (path != "-") {
    WEIR_TRY(file, open_descriptor(path, O_RDONLY));
  }
  std::string buffer(std::size_t{64} << 10, '\0');
  for (;;) {
    const auto size = ::read(file ? file.get() : STDIN_FILENO, buffer.data(), buffer.size());
    if (size == 0)
      return {};
    if (size > 0)
      WEIR_CHECK(take({buffer.data(), static_cast<std::size_t>(size)}));
    else if (errno != EINTR)
      return os_error(errno, "The file could not be read", path);
  }
}

} // namespace

result<std::string> read_user_file(const std::string& path, std::size_t max_size) {
  std::string raw;
  WEIR_CHECK(each_raw_part(path, [&](std::string_view part) -> status {
    if (raw.size() + part.size() > max_size)
      return fail(errc::too_large, "The file is too large.", path, std::to_string(max_size));
    raw += part;
    return {};
  }));
  return raw;
}

result<std::string> read_secret_file(const std::string& path, std::string_view what, std::size_t max_size) {
  auto raw = read_user_file(path, max_size);
  if (raw || path == "-" || ::access(path.c_str(), F_OK) == 0)
    return raw;
  return fail(raw.error().code, "The " + std::string{what}
                                    + " does not exist or cannot be reached. Give the name of a file, not the secret "
                                      "itself. The name is not repeated here because it may be the secret.");
}

status each_text_line(const std::string& path, std::size_t max_line,
                      const std::function<status(std::string_view, std::size_t)>& take) {
  text_decoder decoder;
  std::string text;
  std::size_t number = 0;
  auto take_lines = [&](std::size_t new_from) -> status {
    std::size_t begin = 0;
    for (auto end = text.find('\n', new_from); end != text.npos && end - begin <= max_line;
         end = text.find('\n', begin)) {
      WEIR_CHECK(take(std::string_view{text}.substr(begin, end - begin), ++number));
      begin = end + 1;
    }
    text.erase(0, begin);
    if (text.size() > max_line)
      return fail(errc::too_large, "Line " + std::to_string(number + 1) + " is too long.", path,
                  std::to_string(max_line));
    return {};
  };
  WEIR_CHECK(each_raw_part(path, [&](std::string_view part) -> status {
    const auto known = text.size();
    WEIR_CHECK(decoder.feed(part, text));
    return take_lines(known);
  }));
  WEIR_CHECK(decoder.finish(text));
  if (!text.empty() && text.back() != '\n')
    text += '\n';
  return take_lines(0);
}

} // namespace weir
