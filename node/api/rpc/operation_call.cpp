#include "node/api/rpc/operation_call.hpp"

#include "node/api/rpc/http_thread.hpp"
#include "node/api/rpc/sink_writer.hpp"
#include "node/api/rpc/struct_values.hpp"

namespace weir::rpc {

namespace {

chunk to_chunk(capnp::Data::Reader data) {
  return std::make_shared<const bytes>(data.begin(), data.end());
}

/// One call of a generated method. Destroying it cancels the call.
class operation_call {
public:
  operation_call(session_ptr s, const api::operation& op, capnp::InterfaceSchema::Method method, any_call call)
      : session_{std::move(s)}, op_{op}, method_{method}, call_{call},
        params_{call.getParams().getAs<capnp::DynamicStruct>(method.getParamType())},
        open_call_{counter(session_->books(), &connection_books::calls)} {}
  operation_call(const operation_call&) = delete;
  operation_call& operator=(const operation_call&) = delete;

  result<kj::Promise<void>> start() {
    WEIR_CHECK(authorize(session_->who(), op_.allowed));
    api::context c{session_->who(), session_->node().node, session_->world().self};
    if (op_.allowed.needs == access::role::tenant) {
      const auto name = text(params_.get("instance").as<capnp::Text>());
      WEIR_TRY(c.instance, authorize_instance(c.who, name.empty() ? "me" : name, *c.node->commits.records));
    }
    WEIR_TRY(const auto request, read_request(params_, op_));
    const bool is_download = !op_.produces.empty(), has_source = !op_.consumes.empty() && params_.has("source");
    if (is_download && !params_.has("sink"))
      return fail(errc::invalid_argument, "`sink` is required.");
    // A large call that waits for its source would keep the connection from reading the source's answers.
    if (has_source && params_.has("body"))
      return fail(errc::invalid_argument, "Give either `body` or `source`.");
    if (is_download || has_source)
      WEIR_CHECK(count_stream());
    byte_range range;
    if (is_download)
      range = {params_.get("offset").as<std::uint64_t>(), params_.get("length").as<std::uint64_t>()};
    const auto body = op_.consumes.empty() || has_source ? nullptr : to_chunk(params_.get("body").as<capnp::Data>());

    auto response = on_http_thread<schema::boxed>(
        session_->node(), [local = writer_.call(), c, op = &op_, request, range, body, has_source] {
          auto started = local->start(c, *op, request, range, has_source);
          if (body)
            std::ignore = local->send(body, true);
          return started;
        });
    if (is_download)
      return response.then([this](const schema::boxed&) { return download(); });
    auto answered = response.then([this](const schema::boxed& value) {
      if (value.of != nullptr)
        write_struct(results(), *value.of, value.value.get());
    });
    return has_source ? answered.exclusiveJoin(upload_when_admitted()) : kj::mv(answered);
  }

private:
  capnp::DynamicStruct::Builder results() {
    return call_.getResults().initAs<capnp::DynamicStruct>(method_.getResultType());
  }

  status count_stream() {
    const auto& books = session_->books();
    if (books->downloads >= max_downloads)
      return fail(errc::overloaded, "This connection has too many downloads and uploads.",
                  std::to_string(books->downloads), std::to_string(max_downloads));
    open_stream_.emplace(counter(books, &connection_books::downloads));
    return {};
  }

  /// Asks the source for nothing until the handler has room for the body and takes an empty first part.
  kj::Promise<void> upload_when_admitted() {
    auto start = [local = writer_.call()] { return local->send(std::make_shared<const bytes>(), false); };
    return on_http_thread<nothing>(session_->node(), start).then([this](nothing) { return upload(); });
  }

  /// It ends only with an error, because the response ends the call.
  kj::Promise<void> upload() {
    auto read = params_.get("source").as<capnp::DynamicCapability>().newRequest("read").send().then(
        [](capnp::Response<capnp::DynamicStruct> part) { return to_chunk(part.get("data").as<capnp::Data>()); });
    return within_stream_timeout(session_->node(), kj::mv(read), "The source gave no bytes for a minute.")
        .then([this](const chunk& data) -> kj::Promise<void> {
          if (const auto valid = session_->valid(); !valid)
            return to_exception(valid.error());
          return on_http_thread<nothing>(session_->node(),
                                         [local = writer_.call(), data] { return local->send(data, data->empty()); })
              .then([this, is_last = data->empty()](nothing) {
                return is_last ? kj::Promise<void>{kj::NEVER_DONE} : upload();
              });
        });
  }

  kj::Promise<void> download() {
    return writer_.write_to(params_.get("sink").as<capnp::DynamicCapability>().as<wire::ByteSink>()).then([this] {
      auto to = results();
      to.set("contentType", writer_.content_type().c_str());
      to.set("sent", writer_.sent());
    });
  }

  session_ptr session_;
  const api::operation& op_;
  capnp::InterfaceSchema::Method method_;
  any_call call_;
  capnp::DynamicStruct::Reader params_;
  counted open_call_;
  std::optional<counted> open_stream_;
  sink_writer writer_{session_};
};

} // namespace

kj::Promise<void> call_generated(const session_ptr& s, const api::operation& op, capnp::InterfaceSchema::Method method,
                                 any_call call) {
  if (s->books()->calls >= max_generated_calls)
    return to_exception(fail(errc::overloaded, "This connection has too many calls in progress.",
                             std::to_string(s->books()->calls), std::to_string(max_generated_calls)));
  auto running = kj::heap<operation_call>(s, op, method, call);
  auto started = running->start();
  return started ? started->attach(kj::mv(running)) : to_exception(started.error());
}

} // namespace weir::rpc
