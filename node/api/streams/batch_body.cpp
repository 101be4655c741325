#include "node/api/streams/batch_body.hpp"

#include "node/operations/schema/json.hpp"

namespace weir::api {

result<collections::put_many_request> parse_batch_body(std::string_view body) {
  const auto line = body.substr(0, body.find('\n'));
  if (line.size() > put_many_limits::max_list_bytes)
    return fail(errc::too_large, "The list of files is too long. Split them into several requests.",
                std::to_string(line.size()), std::to_string(put_many_limits::max_list_bytes));
  const auto list = json::parse(line);
  if (!list || !list->is_array() || line.size() == body.size())
    return fail(errc::malformed, R"(A batch must begin with a line such as [{"path":"a/b","size":3}].)");
  collections::put_many_request request;
  WEIR_CHECK(schema::read_json(*schema::type_of<collections::put_many_request>().find("files"), &request, *list));
  request.data.data = to_bytes(as_bytes(body.substr(line.size() + 1)));
  return request;
}

} // namespace weir::api
