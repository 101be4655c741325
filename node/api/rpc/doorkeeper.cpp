#include "node/api/rpc/doorkeeper.hpp"

#include <algorithm>
#include <sys/resource.h>

namespace weir::rpc {

places places_among(std::size_t wanted, std::size_t open_files) {
  constexpr std::size_t most_strangers = 256, kept_for_socket = 64;
  auto all = std::max<std::size_t>(4, std::min(wanted, open_files / 4));
  auto tcp = all - std::min(kept_for_socket, all / 4);
  return {all, tcp, std::min(most_strangers, tcp / 2)};
}

std::size_t open_file_limit() {
  rlimit now{};
  return ::getrlimit(RLIMIT_NOFILE, &now) == 0 ? static_cast<std::size_t>(now.rlim_cur) : 1024;
}

kj::Promise<void> doorkeeper::let_in(const books_ptr& who) {
  ++all_;
  if (who->operator_without_token)
    return kj::Promise<void>{kj::NEVER_DONE}.attach(kj::defer([this] { --all_; }));
  ++tcp_;
  if (strangers_.size() >= places_.strangers)
    dismiss_oldest();
  auto pair = kj::newPromiseAndFulfiller<void>();
  strangers_.push_back({who, kj::mv(pair.fulfiller)});
  // A fulfiller that goes is an exception for its promise: then nobody can dismiss it any more.
  auto stays = [](kj::Exception&&) -> kj::Promise<void> { return kj::NEVER_DONE; };
  return pair.promise.then([]() -> kj::Promise<void> { return kj::READY_NOW; }, stays).attach(kj::defer([this] {
    --all_;
    --tcp_;
  }));
}

void doorkeeper::dismiss_oldest() {
  std::erase_if(strangers_, [](const stranger& s) {
    auto who = s.who.lock();
    return !who || who->authenticated;
  });
  if (strangers_.size() < places_.strangers)
    return;
  strangers_.front().dismiss->fulfill();
  strangers_.erase(strangers_.begin());
}

} // namespace weir::rpc
