#include "node/api/streams/body_import.hpp"

#include <algorithm>

namespace weir::api {

namespace {

class body_importer : public std::enable_shared_from_this<body_importer> {
public:
  body_importer(http::exchange_ptr x, import_job job) : x_{std::move(x)}, job_{std::move(job)} {}

  /// An empty first step refuses the import before the client sends its body.
  void start() {
    job_.blocks->run(
        [] { return status{}; }, false,
        [me = shared_from_this()](const status& opened) {
          if (!opened)
            return me->finish(opened);
          me->x_->read({[me](bytes_view data) { me->on_data(data); }, [me](const status& s) { me->on_end(s); }});
        });
  }

private:
  static constexpr std::size_t part_size = 2 << 20;

  void on_data(bytes_view data) {
    buffer_.insert(buffer_.end(), data.begin(), data.end());
    send_part();
    if (buffer_.size() >= part_size && !std::exchange(paused_, true))
      x_->pause();
  }

  void on_end(const status& outcome) {
    received_ = true;
    outcome ? send_part() : finish(outcome);
  }

  void send_part() {
    if (busy_ || finished_ || (!received_ && buffer_.size() < part_size))
      return;
    busy_ = true;
    const bool last = received_;
    auto step = [decoder = job_.decoder, part = std::make_shared<bytes>(std::exchange(buffer_, {})), last] {
      const auto fed = decoder->feed(*part);
      return fed && last ? decoder->finish() : fed;
    };
    job_.blocks->run(step, last, [me = shared_from_this(), last](const status& s) { me->on_written(s, last); });
    if (std::exchange(paused_, false))
      x_->resume();
  }

  void on_written(const status& outcome, bool last) {
    if (!outcome || last || finished_)
      return finish(outcome);
    auto resume = [me = shared_from_this()] {
      me->busy_ = false;
      me->send_part();
    };
    job_.between_parts ? job_.between_parts(resume) : resume();
  }

  void finish(const status& outcome) {
    if (!std::exchange(finished_, true))
      job_.done(outcome);
  }

  http::exchange_ptr x_;
  import_job job_;
  bytes buffer_;
  bool busy_ = false, paused_ = false, received_ = false, finished_ = false;
};

} // namespace

void import_body(const http_call& c, import_job job) {
  std::make_shared<body_importer>(c.x, std::move(job))->start();
}

car_parser& car_decoder::parser() {
  if (!parser_)
    parser_ = std::make_unique<car_parser>([this](const cid& id, bytes_view block, const car_position&) {
      ++blocks;
      block_bytes += block.size();
      return sink_.put(id, block);
    });
  return *parser_;
}

status car_decoder::feed(bytes_view data) {
  return parser().feed(data);
}

status car_decoder::finish() {
  constexpr std::size_t max_roots = 10'000;
  WEIR_CHECK(parser().finish());
  for (const auto& root : parser_->roots().value_or(std::vector<cid>{})) {
    if (std::ranges::find(roots, root) == roots.end())
      roots.push_back(root);
    if (roots.size() > max_roots)
      return fail(errc::too_large, "The import has too many roots.", {}, std::to_string(max_roots));
  }
  parser_.reset();
  return {};
}

} // namespace weir::api
