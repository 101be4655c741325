#include "node/cli/accounts/login.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "node/cli/saved_login.hpp"
#include "node/cli/support/credential_output.hpp"

#include <sys/utsname.h>

namespace weir::cli {

namespace {

/// Whether the saved key can stay. Replacing it would leave an unused key, or end the share links that it created.
bool is_key_of_session(const saved_login& earlier, const json::value& session) {
  const auto checked = client{earlier.api, earlier.token}.get("/auth/check");
  return checked && (*checked)["owner"].text == session["user"].text
         && (*checked)["level"].text == session["level"].text;
}

std::string saved_key_label() {
  utsname machine{};
  return ::uname(&machine) == 0 && is_utf8(machine.nodename) ? "saved on " + std::string{machine.nodename} : "saved";
}

/// Returns the file.
result<std::filesystem::path> save_lasting_key(context& c, client& as_user, const json::value& session) {
  const auto& given = c.given();
  saved_login login{as_user.base()};
  if (const auto earlier = read_saved_login().value_or({}); earlier && earlier->api == login.api)
    login = *earlier;
  if (std::error_code ignored; given.has("ca-file"))
    login.ca_file = std::filesystem::absolute(given.get("ca-file"), ignored).string();
  login.proxy = given.get("proxy", login.proxy);
  if (!login.token.empty() && is_key_of_session(login, session))
    return write_saved_login(login);
  const auto wanted = json::object({{"label", saved_key_label()}, {"level", session["level"].text}});
  WEIR_TRY(const auto key, as_user.send("POST", "/users/me/keys", wanted.dump()));
  login.token = key["token"].text;
  auto file = write_saved_login(login);
  if (!file)
    std::ignore = as_user.send("DELETE", "/users/me/keys/" + key["id"].text);
  return file;
}

} // namespace

result<int> log_in(context& c, const api_request& request) {
  if (!c.given().has("save"))
    return as_new_credential("{token}")(c, request);
  WEIR_TRY(const auto session, request.send(c));
  client as_user{c.node().base(), session["token"].text};
  const auto saved = save_lasting_key(c, as_user, session);
  std::ignore = as_user.send("DELETE", "/users/me/keys/" + session["id"].text); // its token is not kept
  WEIR_TRY(const auto file, saved);
  const auto shown = json::object({{"user", session["user"].text}, {"api", as_user.base()}, {"file", file.string()}});
  return c.print(shown, fill("Commands now run as {user} at {api}. The key does not expire, and is in {file}.", shown));
}

} // namespace weir::cli
