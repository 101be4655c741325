#pragma once
// Things to do a little later, on the loop; what is still waiting when this
// object goes is not done. Loop thread only.
#include "adapters/loop/uv_loop.hpp"

#include <map>

namespace weir::clients {

class delays {
public:
  explicit delays(loop::uv_loop& loop) : loop_{loop} {}
  delays(const delays&) = delete;
  delays& operator=(const delays&) = delete;

  void after(loop::milliseconds time, loop::task what) {
    auto number = ++last_;
    auto& timer = waiting_[number];
    timer = std::make_unique<loop::timer>(loop_);
    timer->start(time, [this, number, what = std::move(what)] {
      auto task = what;
      waiting_.erase(number); // and with it this very function
      task();
    });
  }
  loop::milliseconds now() const { return loop_.now(); }

private:
  loop::uv_loop& loop_;
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, std::unique_ptr<loop::timer>> waiting_;
};

} // namespace weir::clients
