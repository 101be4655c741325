#include "node/cli/support/credential_output.hpp"

namespace weir::cli {

column expiry_column() {
  return {"EXPIRES",
          [](const json::value& item) { return item["expires"].i64() == 0 ? "never" : fill("{expires:time}", item); }};
}

void note_expiry(context& c, const json::value& made) {
  if (made["expires"].i64().value_or(0) != 0)
    c.note(fill("It expires at {expires:time}.", made));
  if (made["tokenExpires"].i64().value_or(0) != 0)
    c.note(fill("The token expires at {tokenExpires:time}, with the one that created it.", made));
}

api_output as_new_credential(std::string pattern, std::string note) {
  return with_printer([pattern = std::move(pattern), note = std::move(note)](context& c, const json::value& made) {
    c.line(fill(pattern, made));
    if (!note.empty())
      c.note(note);
    note_expiry(c, made);
  });
}

} // namespace weir::cli
