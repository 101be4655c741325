// Uploads as streams.
#include "node/api/rpc/capabilities.hpp"
#include "node/api/rpc/http_thread.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/core/call.hpp"

#include <caf/send.hpp>

namespace weir::rpc {

namespace {

/// For the HTTP thread, which runs the upload operations. The methods do not wait for the cluster's log, so they keep
/// the order in which a client sent them. A commit needs the majority in any case.
api::context upload_context(const session& s) {
  return {.who = s.who(), .node = s.node().node, .self = s.world().self, .has_waited_for_log = true};
}

/// One file on its way in. A call of `write` returns when the pump has room for more.
class file_sink final : public guarded<wire::FileSink> {
public:
  file_sink(session_ptr s, upload_id upload, std::uint32_t file)
      : guarded{std::move(s)}, file_{std::move(upload), file} {
    pump_->open(file_.sink(session_->context_for({})));
  }
  ~file_sink() {
    if (closed_)
      return;
    pump_->stop(fail(errc::cancelled));
    caf::anon_send(session_->world().actors.content, close_file{file_.upload, file_.file, true});
  }

protected:
  kj::Promise<void> write(WriteContext c) override {
    if (closed_)
      return to_exception(fail(errc::precondition, "The file is closed."));
    const auto data = c.getParams().getData();
    if (const auto reserved = reserve_buffer(pump_->size() + data.size()); !reserved) {
      pump_->stop(reserved.error()); // so that the file cannot be closed without these bytes
      return to_exception(reserved.error());
    }
    auto begin = [&](const auto& slot) {
      pump_->write({data.begin(), data.size()});
      pump_->sent().then([slot](const result<nothing>& sent) { slot->set(sent); });
    };
    return answer_of<nothing>(session_->node(), begin).ignoreResult();
  }
  kj::Promise<void> close(CloseContext c) override {
    if (std::exchange(closed_, true))
      return to_exception(fail(errc::precondition, "The file is closed."));
    room_ = nullptr;
    auto begin = [&](const auto& slot) {
      file_.close(session_->context_for({}), pump_).then([slot](const result<imported_file>& f) { slot->set(f); });
    };
    return answer_of<imported_file>(session_->node(), begin).then([c](imported_file f) mutable {
      c.getResults().setCid(f.cid.text().c_str());
      c.getResults().setSize(f.size);
    });
  }

private:
  /// Refuses instead of waiting, because the room may be held by files that the client closes only after this write.
  status reserve_buffer(std::uint64_t file_size) {
    const std::uint64_t needed = file_size > api::upload_pump::small_size ? max_chunk : api::upload_pump::small_size;
    if (file_size <= api::body_budget::free_size || (room_ && room_->size() >= needed))
      return {};
    WEIR_TRY(room_, session_->world().bodies->try_reserve({session_->who().owner, needed, api::body_kind::stream}));
    return {};
  }

  api::upload_file file_;
  api::body_budget::reservation_ptr room_;
  std::shared_ptr<api::upload_pump> pump_ = std::make_shared<api::upload_pump>();
  bool closed_ = false;
};

class upload final : public guarded<wire::Upload> {
public:
  upload(session_ptr s, upload_id id) : guarded{std::move(s)}, id_{std::move(id)} {}
  ~upload() {
    if (!over_)
      caf::anon_send(session_->world().actors.content, atom::abort_v, id_); // also when the token has ended
    http_loop(session_->world()).wake([node = session_->node().node, id = id_] { node->uploads.forget(id.value); });
  }

protected:
  kj::Promise<void> file(FileContext c) override {
    auto open = [http = upload_context(*session_), request = open_file{id_, text(c.getParams().getPath())}] {
      return http.ask(api::ask_time, http.node->actors.content, request);
    };
    return on_http_thread<file_ticket>(session_->node(), std::move(open)).then([this, c](file_ticket t) mutable {
      auto sink = kj::heap<file_sink>(session_, id_, t.file); // when it is refused it gives its file up
      auto room = session_->books()->room_for(0);
      if (room)
        c.getResults().setSink(kj::mv(sink));
      return answered(room);
    });
  }
  kj::Promise<void> symlink(SymlinkContext c) override {
    auto p = c.getParams();
    return run(api::upload_symlink_request{{{id_.value}, text(p.getPath())}, text(p.getTarget())}).ignoreResult();
  }
  kj::Promise<void> folder(FolderContext c) override {
    return run(api::upload_folder_request{{{id_.value}, text(c.getParams().getPath())}}).ignoreResult();
  }
  kj::Promise<void> commit(CommitContext c) override {
    return run(api::commit_upload_request{{id_.value}}).then([this, c](const content& made) mutable {
      over_ = true;
      fill(c.getResults().initContent(), made);
    });
  }
  kj::Promise<void> abandon(AbandonContext) override {
    over_ = true;
    return run(api::abandon_upload_request{{id_.value}}).ignoreResult();
  }

private:
  /// Renews the upload's owner first. That entry expires, because a sink's writes do not pass the HTTP thread.
  template <class Request>
  kj::Promise<typename Request::response> run(Request request) {
    auto start = [http = upload_context(*session_), request = std::move(request)] {
      http.node->uploads.add(request.id, http.who);
      return api::call(http, request);
    };
    return on_http_thread<typename Request::response>(session_->node(), std::move(start));
  }

  upload_id id_;
  bool over_ = false;
};

class storing final : public guarded<wire::Storing> {
public:
  using guarded::guarded;

protected:
  kj::Promise<void> upload(UploadContext c) override;
};

kj::Promise<void> storing::upload(UploadContext c) {
  const auto request = decode<api::open_upload_request>(c.getParams().getWish());
  if (!request)
    return to_exception(request.error());
  auto open = [http = upload_context(*session_), request = *request] { return api::call(http, request); };
  return on_http_thread<api::upload_reference>(session_->node(), std::move(open))
      .then([this, c](const api::upload_reference& opened) mutable {
        auto made = kj::heap<rpc::upload>(session_, upload_id{opened.id}); // when it is refused it ends its upload
        auto room = session_->books()->room_for(0);
        if (room)
          c.getResults().setUpload(kj::mv(made));
        return answered(room);
      });
}

} // namespace

wire::Storing::Client make_storing(session_ptr s) {
  return kj::heap<storing>(std::move(s));
}

} // namespace weir::rpc
