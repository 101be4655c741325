#include "adapters/s3/s3_upload.hpp"

#include "adapters/s3/s3_rules.hpp"
#include "messages/support/log.hpp"

namespace weir::clients {

namespace {

/// An entry that stays by mistake costs a request at the next start.
void forget_parts(const s3_client& bucket, const begun_parts& what) {
  if (const auto& book = bucket.options().parts)
    (void)book->remove(what);
}

/// A server that is down keeps them until the next start.
void drop(const std::shared_ptr<s3_client>& bucket, const begun_parts& what, then_status done) {
  bucket->drop_parts(what.key, what.upload, [bucket, what, done = std::move(done)](const status& how) {
    if (how || how.error().code == errc::not_found)
      forget_parts(*bucket, what);
    done(how);
  });
}

struct upload : std::enable_shared_from_this<upload> {
  upload(std::shared_ptr<s3_client> b, std::string k, car_feed_ptr f, then_status d)
      : bucket{std::move(b)}, key{std::move(k)}, feed{std::move(f)}, done{std::move(d)},
        size{first_part_size(bucket->options().part_size, feed->expected_size)} {}

  void begin() {
    feed->more = [weak = weak_from_this()] {
      if (auto self = weak.lock(); self && self->waiting) // a part may be on its way
        self->pull();
    };
    pull();
  }

  /// Fills the part; goes on when the feed has more.
  void pull() {
    waiting = false;
    part.resize(size);
    while (filled < size && !ended) {
      auto step = feed->read(std::span{part}.subspan(filled));
      if (step.what == http::upload_step::kind::wait) {
        waiting = true;
        return;
      }
      if (step.what == http::upload_step::kind::failed)
        return give_up(feed->problem());
      ended = step.what == http::upload_step::kind::end;
      filled += step.size;
    }
    send();
  }
  bytes take() {
    sent += filled;
    part.resize(std::exchange(filled, 0));
    return std::exchange(part, {});
  }
  /// A callback that forgets what came too late.
  template <class F>
  auto guarded(F what) {
    return [weak = weak_from_this(), what](auto got) {
      if (auto self = weak.lock())
        what(*self, std::move(got));
    };
  }

  void send() {
    if (id.empty() && ended)
      return bucket->put(key, take(), guarded([](upload& self, const status& how) { self.end(how); }));
    if (id.empty())
      return bucket->start_parts(key, guarded([](upload& self, result<std::string> got) {
                                   if (!got)
                                     return self.end(got.error());
                                   self.id = *std::move(got);
                                   auto noted = self.note();
                                   noted ? self.send() : self.give_up(noted.error());
                                 }));
    if (filled == 0)
      return bucket->finish_parts(key, id, etags, guarded([](upload& self, const status& how) {
                                    if (!how)
                                      return self.give_up(how.error());
                                    forget_parts(*self.bucket, {self.key, self.id});
                                    self.end(how);
                                  }));
    if (etags.size() == max_s3_parts)
      return give_up(fail(errc::too_large, "The object needs more than 10,000 parts, which is the S3 limit.", key,
                          std::to_string(sent)));
    bucket->put_part(key, id, static_cast<int>(etags.size() + 1), take(),
                     guarded([](upload& self, result<std::string> etag) {
                       if (!etag)
                         return self.give_up(etag.error());
                       self.etags.push_back(*std::move(etag));
                       self.size = next_part_size(self.size, self.etags.size(), self.sent);
                       self.ended ? self.send() : self.pull();
                     }));
  }
  void give_up(const error& why) {
    if (id.empty())
      return end(why);
    drop(bucket, {key, id}, guarded([why](upload& self, const status&) { self.end(why); }));
  }
  status note() const {
    const auto& book = bucket->options().parts;
    return book ? book->put({key, id}) : status{};
  }
  void end(const status& how) {
    feed->more = {};
    if (auto told = std::exchange(done, {}))
      told(how);
  }

  std::shared_ptr<s3_client> bucket;
  std::string key;
  car_feed_ptr feed;
  then_status done;
  std::size_t size;
  bytes part;
  std::size_t filled = 0;
  std::uint64_t sent = 0;
  bool ended = false, waiting = false;
  std::string id;
  std::vector<std::string> etags;
};

} // namespace

std::shared_ptr<void> upload_s3(std::shared_ptr<s3_client> bucket, std::string key, car_feed_ptr feed,
                                then_status done) {
  auto out = std::make_shared<upload>(std::move(bucket), std::move(key), std::move(feed), std::move(done));
  out->begin();
  return out;
}

void drop_left_parts(const std::shared_ptr<s3_client>& bucket) {
  const auto& book = bucket->options().parts;
  auto left = book ? book->all() : result<std::vector<begun_parts>>{std::vector<begun_parts>{}};
  if (!left)
    return spdlog::warn("hot layer: could not abort a multipart upload, so its parts may remain in the S3 bucket: {}",
                        to_string(left.error()));
  for (const auto& one : *left)
    drop(bucket, one, [](const status&) {});
}

} // namespace weir::clients
