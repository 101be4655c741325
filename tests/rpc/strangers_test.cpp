// Who has not authenticated: few connections over TCP, and few bytes.
#include "node/api/rpc/doorkeeper.hpp"
#include "tests/rpc/rpc_fixture.hpp"

namespace weir {
namespace {

using remote_strangers = test::remote_test;

TEST_F(remote_strangers, may_not_send_much) {
  test::remote_client c{io, tcp()};
  auto call = c.weir.authenticateRequest();
  call.setToken(std::string(1'000'000, 'x').c_str());
  auto fails = [&](auto promise) { return kj::runCatchingExceptions([&] { promise.wait(io.waitScope); }) != nullptr; };
  EXPECT_TRUE(fails(call.send()));
  EXPECT_TRUE(fails(c.weir.pingRequest().send())) << "the connection is over";
  test::remote_client again{io, tcp()};
  EXPECT_EQ(code_of(again.weir.pingRequest().send()), "");
}

/// Calls are sent behind one another, without an answer in between.
TEST_F(remote_strangers, are_none_once_they_have_sent_their_token) {
  test::remote_client c{io, tcp()};
  auto login = c.weir.authenticateRequest();
  login.setToken(token_of("alice").c_str());
  auto wish = login.send().getSession().getStoring().uploadRequest();
  wish.initWish().setName("at-once");
  auto upload = wish.send().getUpload();
  auto sink = upload.fileRequest().send().getSink();
  auto call = sink.writeRequest();
  call.initData(1'000'000);
  auto written = call.send();
  EXPECT_EQ(sink.closeRequest().send().wait(io.waitScope).getSize(), 1'000'000u);
}

TEST_F(remote_strangers, make_room_for_who_comes) {
  auto connect = [&] {
    return io.provider->getNetwork().parseAddress(tcp().c_str()).wait(io.waitScope)->connect().wait(io.waitScope);
  };
  test::remote_client known{io, tcp()};
  auto s = login(known, token_of("alice"));
  auto places = rpc::places_among(4096, rpc::open_file_limit());
  std::vector<kj::Own<kj::AsyncIoStream>> silent;
  for (std::size_t i = 0; i < places.strangers + 2; ++i)
    silent.push_back(connect());
  char nothing = 0;
  EXPECT_EQ(silent.front()->tryRead(&nothing, 1, 1).wait(io.waitScope), 0u) << "the oldest has gone";
  EXPECT_EQ(code_of(s.getReading().listContentsRequest().send()), "");
  test::remote_client late{io, tcp()};
  EXPECT_EQ(code_of(late.weir.pingRequest().send()), "");
}

struct doorkeeper : ::testing::Test {
  ~doorkeeper() noexcept override {}
  kj::AsyncIoContext io = kj::setupAsyncIo();
  rpc::core node;
  rpc::books_ptr somebody(bool local = false) {
    return std::make_shared<rpc::connection_books>(rpc::connection_books{node, local});
  }
};

TEST_F(doorkeeper, keeps_places_for_the_socket) {
  auto p = rpc::places_among(4096, 1024);
  EXPECT_EQ(p.all, 256u) << "the files of the process are not all for these connections";
  EXPECT_EQ(rpc::places_among(4096, 1 << 20).all, 4096u);
  rpc::doorkeeper door{{3, 2, 2}};
  auto one = door.let_in(somebody()), two = door.let_in(somebody());
  EXPECT_FALSE(door.has_place(false));
  EXPECT_TRUE(door.has_place(true));
  auto local = door.let_in(somebody(true));
  EXPECT_FALSE(door.has_place(true));
  two = nullptr;
  EXPECT_TRUE(door.has_place(false));
}

TEST_F(doorkeeper, dismisses_the_oldest_that_nobody_knows) {
  rpc::doorkeeper door{{10, 10, 2}};
  auto known = somebody(), first = somebody(), second = somebody(), third = somebody();
  auto a = door.let_in(known);
  known->authenticated = true;
  auto b = door.let_in(first), c = door.let_in(second);
  EXPECT_FALSE(b.poll(io.waitScope)) << "there are two of them";
  auto d = door.let_in(third);
  EXPECT_TRUE(b.poll(io.waitScope));
  EXPECT_FALSE(a.poll(io.waitScope));
  EXPECT_FALSE(c.poll(io.waitScope));
  EXPECT_FALSE(d.poll(io.waitScope));
}

} // namespace
} // namespace weir
