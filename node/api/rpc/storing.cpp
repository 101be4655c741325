// Uploads as streams.
#include "node/api/rpc/capabilities.hpp"
#include "node/api/streams/upload_pump.hpp"
#include "node/operations/contents/uploads.hpp"

#include <caf/send.hpp>

namespace weir::rpc {

namespace {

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
    auto begin = [&](const auto& slot) {
      pump_->write({data.begin(), data.size()});
      pump_->sent().then([slot](const result<nothing>& sent) { slot->set(sent); });
    };
    return answer_of<nothing>(session_->node(), begin).ignoreResult();
  }
  kj::Promise<void> close(CloseContext c) override {
    if (std::exchange(closed_, true))
      return to_exception(fail(errc::precondition, "The file is closed."));
    auto begin = [&](const auto& slot) {
      file_.close(session_->context_for({}), pump_).then([slot](const result<imported_file>& f) { slot->set(f); });
    };
    return answer_of<imported_file>(session_->node(), begin).then([c](imported_file f) mutable {
      c.getResults().setCid(f.cid.text().c_str());
      c.getResults().setSize(f.size);
    });
  }

private:
  api::upload_file file_;
  std::shared_ptr<api::upload_pump> pump_ = std::make_shared<api::upload_pump>();
  bool closed_ = false;
};

class upload final : public guarded<wire::Upload> {
public:
  upload(session_ptr s, upload_id id) : guarded{std::move(s)}, id_{std::move(id)} {}
  ~upload() {
    if (!over_)
      caf::anon_send(session_->world().actors.content, atom::abort_v, id_);
  }

protected:
  kj::Promise<void> file(FileContext c) override {
    return ask<file_ticket>(session_->node(), contents(), api::ask_time, open_file{id_, text(c.getParams().getPath())})
        .then([this, c](file_ticket t) mutable {
          auto sink = kj::heap<file_sink>(session_, id_, t.file); // when it is refused it gives its file up
          auto room = session_->books()->room_for(0);
          if (room)
            c.getResults().setSink(kj::mv(sink));
          return answered(room);
        });
  }
  kj::Promise<void> symlink(SymlinkContext c) override {
    auto p = c.getParams();
    return ask<nothing>(session_->node(), contents(), api::ask_time,
                        add_symlink{id_, text(p.getPath()), text(p.getTarget())})
        .ignoreResult();
  }
  kj::Promise<void> folder(FolderContext c) override {
    return ask<nothing>(session_->node(), contents(), api::ask_time, add_folder{id_, text(c.getParams().getPath())})
        .ignoreResult();
  }
  kj::Promise<void> commit(CommitContext c) override {
    return ask<content>(session_->node(), contents(), api::slow_ask_time, atom::commit_v, id_)
        .then([this, c](content made) mutable {
          over_ = true;
          fill(c.getResults().initContent(), made);
        });
  }
  kj::Promise<void> abandon(AbandonContext) override {
    over_ = true;
    return ask<nothing>(session_->node(), contents(), api::ask_time, atom::abort_v, id_).ignoreResult();
  }

private:
  const content_actor& contents() const { return session_->world().actors.content; }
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
  const auto request = decode<api::upload_request>(c.getParams().getWish());
  auto o = request ? api::prepare_upload(session_->context_for({}), *request) : request.error();
  if (!o)
    return to_exception(o.error());
  return ask<upload_id>(session_->node(), session_->world().actors.content, api::ask_time, *std::move(o))
      .then([this, c](upload_id id) mutable {
        auto made = kj::heap<rpc::upload>(session_, std::move(id)); // when it is refused it ends its upload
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
