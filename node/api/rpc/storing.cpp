// Uploads as streams.
#include "node/api/rpc/capabilities.hpp"
#include "node/operations/contents/uploads.hpp"

#include <caf/send.hpp>

namespace weir::rpc {

namespace {

/// One file on its way in: chunks of max_chunk, upload_window of them unanswered.
class file_sink final : public guarded<wire::FileSink> {
public:
  file_sink(session_ptr s, upload_id upload, std::uint32_t file)
      : guarded{std::move(s)}, upload_{std::move(upload)}, file_{file}, tasks_{errors_} {}
  ~file_sink() {
    if (!closed_)
      caf::anon_send(session_->world().actors.content, close_file{upload_, file_, true});
  }

protected:
  kj::Promise<void> write(WriteContext c) override;
  kj::Promise<void> close(CloseContext c) override;

private:
  struct keeper final : kj::TaskSet::ErrorHandler {
    void taskFailed(kj::Exception&& e) override { problem = kj::mv(e); }
    kj::Maybe<kj::Exception> problem;
  };
  void flush();
  void landed();
  /// Resolves when fewer than `below` chunks are on their way.
  kj::Promise<void> room(std::size_t below);
  kj::Promise<void> outcome();

  upload_id upload_;
  std::uint32_t file_;
  bytes buffer_;
  std::size_t flying_ = 0;
  std::size_t below_ = 0;
  bool closing_ = false; ///< somebody called close
  bool closed_ = false;  ///< the content actor was told
  kj::Own<kj::PromiseFulfiller<void>> waiting_;
  keeper errors_;
  kj::TaskSet tasks_;
};

kj::Promise<void> file_sink::write(WriteContext c) {
  auto data = c.getParams().getData();
  if (closing_)
    return to_exception(fail(errc::precondition, "The file is closed."));
  for (std::size_t at = 0; at < data.size();) {
    if (buffer_.empty())
      buffer_.reserve(max_chunk);
    auto take = std::min(data.size() - at, max_chunk - buffer_.size());
    buffer_.insert(buffer_.end(), data.begin() + at, data.begin() + at + take);
    at += take;
    if (buffer_.size() == max_chunk)
      flush();
  }
  return room(upload_window);
}

void file_sink::flush() {
  auto data = std::make_shared<const bytes>(std::exchange(buffer_, {}));
  ++flying_;
  auto done = ask<nothing>(session_->node(), session_->world().actors.content, api::slow_ask_time,
                           write_file{upload_, file_, std::move(data)});
  tasks_.add(done.then([this](nothing) { landed(); },
                       [this](kj::Exception&& e) {
                         errors_.problem = kj::mv(e);
                         landed();
                       }));
}

void file_sink::landed() {
  --flying_;
  if (waiting_.get() != nullptr && flying_ < below_) {
    auto go = kj::mv(waiting_);
    go->fulfill();
  }
}

kj::Promise<void> file_sink::room(std::size_t below) {
  if (flying_ < below)
    return outcome();
  auto pair = kj::newPromiseAndFulfiller<void>();
  below_ = below;
  waiting_ = kj::mv(pair.fulfiller);
  return pair.promise.then([this] { return outcome(); });
}

kj::Promise<void> file_sink::outcome() {
  KJ_IF_MAYBE (e, errors_.problem)
    return kj::cp(*e);
  return kj::READY_NOW;
}

kj::Promise<void> file_sink::close(CloseContext c) {
  if (std::exchange(closing_, true))
    return to_exception(fail(errc::precondition, "The file is closed."));
  if (!buffer_.empty())
    flush();
  return room(1)
      .then([this] {
        closed_ = true;
        return ask<imported_file>(session_->node(), session_->world().actors.content, api::slow_ask_time,
                                  close_file{upload_, file_, false});
      })
      .then([c](imported_file f) mutable {
        c.getResults().setCid(f.cid.text().c_str());
        c.getResults().setSize(f.size);
      });
}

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
