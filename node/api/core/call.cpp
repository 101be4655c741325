#include "node/api/core/call.hpp"

#include "node/api/core/idempotency.hpp"
#include "node/api/member_types.hpp"
#include "node/cli/options.hpp"
#include "node/cli/units.hpp"

#include <algorithm>
#include <array>

namespace weir::api {

namespace {

constexpr std::size_t max_body = 1 << 20;
constexpr std::size_t max_limit = 1000;

/// Reads page by page, and at a revision, whatever it reads: what comes whole, or has no past, takes no notice.
constexpr std::string_view of_every_read = "at limit after";
constexpr std::array<std::string_view, 4> flags{"ascending", "records", "removed", "usage"};

/// What nobody reads would be a wish that is silently not granted. `what` is where these names stand.
template <class Pairs>
status check_names(const Pairs& given, std::string_view allowed, std::string_view also, const char* what) {
  std::vector<std::string_view> names;
  for (auto rest : {allowed, also})
    while (!rest.empty()) {
      auto end = std::min(rest.find(' '), rest.size());
      names.push_back(rest.substr(0, end));
      rest.remove_prefix(std::min(rest.size(), end + 1));
    }
  for (const auto& [name, value] : given) {
    if (std::ranges::find(names, name) != names.end())
      continue;
    auto near = cli::nearest(name, names);
    return weir::fail(errc::invalid_argument,
                      std::string{what} + " that is not known." + (near.empty() ? "" : " Did you mean " + near + "?"),
                      name, std::string{allowed});
  }
  return {};
}

} // namespace

status check_query(const http::request& r, std::string_view known) {
  if (known == "*")
    return {};
  bool reads = r.verb == http::method::get || r.verb == http::method::head;
  WEIR_CHECK(check_names(r.params, known, reads ? of_every_read : "", "The URL has a parameter"));
  for (const auto& [name, value] : r.params)
    if (std::ranges::find(flags, name) != flags.end() && !value.empty() && value != "0" && value != "1")
      return weir::fail(errc::invalid_argument, name + " is 1 or 0.", value, "1 or 0");
  return {};
}

std::string call::param(std::string_view name) const {
  return std::string{x->request().params.get(name).value_or("")};
}

result<snapshot> call::view() const {
  auto at = param("at");
  if (at.empty())
    return node->newest();
  WEIR_TRY(auto number, cli::parse_number(at));
  return node->commits.records->view_at(revision{number});
}

void call::json(int status, std::string body) const {
  reply(http::response::json(status, std::move(body)));
}

void call::fail(const error& e) const {
  auto c = *this;
  if (info(e.code).retry)
    forget_write(c);
  c.reply(http::response::problem(e));
}

void call::reply(http::response answer) const {
  answer.fields.set("Cache-Control", "no-store");
  if (once)
    remember_answer(*this, std::move(answer));
  else
    x->respond(std::move(answer));
}

result<page> page_of(const call& c) {
  page out;
  out.after = c.param("after");
  auto limit = c.param("limit");
  if (limit.empty())
    return out;
  WEIR_TRY(auto number, cli::parse_number(limit));
  if (number == 0 || number > max_limit)
    return weir::fail(errc::invalid_argument, "limit is a number of items.", limit,
                      "1 to " + std::to_string(max_limit));
  out.limit = number;
  return out;
}

void with_body(call c, std::function<void(call, const json::value&)> run) {
  c.x->read_all(max_body, [c, run](const result<std::string>& body) {
    if (!good(c, body))
      return;
    auto parsed = body->empty() ? result<json::value>{json::value{json::value::kind::object, false, {}, {}, {}}}
                                : json::parse(*body);
    if (!good(c, parsed))
      return;
    if (!parsed->is_object())
      return c.fail(weir::fail(errc::malformed, "The body has to be a JSON object."));
    if (c.members != "*"
        && (!good(c, check_names(parsed->members, c.members, {}, "The body has a member"))
            || !good(c, check_types(*parsed))))
      return;
    answer_once(c, *body, [run, parsed](const call& ready) { run(ready, *parsed); });
  });
}

} // namespace weir::api
