// The gateway over blocks in memory: negotiation, types, escaping, optional backend functions and flow control.
#include "adapters/gateway/html.hpp"
#include "adapters/gateway/media_type.hpp"
#include "adapters/gateway/request.hpp"
#include "adapters/gateway/routes.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/dag_pb.hpp"
#include "storage/ipld/memory_blocks.hpp"
#include "storage/unixfs/data.hpp"
#include "tests/adapters/http/server_fixture.hpp"

#include <gmock/gmock.h>

namespace weir::gateway {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

result<request> negotiate(const std::string& query, const std::string& accept = {}) {
  http::request r;
  r.params = *http::query::parse(query);
  r.fields.add("Accept", accept);
  return parse_request(r);
}

TEST(gateway_negotiation, prefers_the_url_and_then_the_highest_quality) {
  EXPECT_EQ(negotiate("format=raw", "application/vnd.ipld.car")->wanted, format::raw);
  EXPECT_EQ(negotiate("", "application/vnd.ipld.raw;q=0.5, application/x-tar")->wanted, format::tar);
  EXPECT_EQ(negotiate("", "*/*, application/vnd.ipld.raw")->wanted, format::raw);
  EXPECT_EQ(negotiate("", "application/vnd.ipld.raw;q=0")->wanted, format::automatic);
  EXPECT_TRUE(negotiate("", "text/html,application/json;q=0.9")->wants_html);
  EXPECT_TRUE(negotiate("", "application/vnd.ipld.car;order=x, application/vnd.ipld.car;dups=y;q=0.5")->car.duplicates);
  EXPECT_FALSE(negotiate("format=car&car-dups=n", "application/vnd.ipld.car; dups=y")->car.duplicates);
  const auto ranged = negotiate("format=car&entity-bytes=-5:*")->car;
  EXPECT_EQ(ranged.scope, dag_scope::entity);
  EXPECT_EQ(ranged.range, (entity_range{-5, -1}));
}

TEST(gateway_negotiation, refuses_what_it_cannot_give) {
  EXPECT_EQ(negotiate("", "application/vnd.ipfs.unknown").error().code, errc::unsupported);
  EXPECT_EQ(negotiate("", "application/vnd.ipld.car;version=2").error().code, errc::unsupported);
  for (const auto* query : {"format=zip", "format=car&dag-scope=x", "format=car&car-order=bfs"})
    EXPECT_EQ(negotiate(query).error().code, errc::unsupported) << query;
  for (const std::string range : {"5", "5:4", "-1:-2", "*:5", "1:2x", "99999999999999999999:*"})
    EXPECT_EQ(negotiate("format=car&entity-bytes=" + range).error().code, errc::invalid_argument) << range;
}

TEST(gateway_media_type, has_no_charset_when_the_file_has_another_encoding) {
  const std::string html = "text/html; charset=utf-8", css = "text/css; charset=utf-8";
  const auto label = [](const std::string& type, std::string_view text) {
    return std::string{gateway::without_wrong_charset(type, as_bytes(text), true)};
  };
  EXPECT_EQ(label(html, "<meta charset='UTF-8'><p>charset=koi8-r"), html);
  EXPECT_EQ(label(html, "<meta name=keywords content=charset><p>caf\xc3\xa9"), html);
  EXPECT_EQ(label(html, "<meta name=a><META CHARSET = windows-1252>"), "text/html");
  EXPECT_EQ(label(html, R"(<meta http-equiv="Content-Type" content="text/html; charset=Shift_JIS">)"), "text/html");
  EXPECT_EQ(label(html, "<p>K\xf6ln"), "text/html");
  EXPECT_EQ(label(css, R"(@charset "iso-8859-15";)"), "text/css");
  EXPECT_EQ(label(css, R"(@charset "utf-8";)"), css);
  EXPECT_TRUE(gateway::sniff_type(as_bytes("<html>K\xf6ln"), true).starts_with("text/html"));
}

TEST(gateway_media_type, is_sniffed_from_the_first_bytes) {
  const auto sniff = [](std::string_view text, bool complete = true) { return sniff_type(as_bytes(text), complete); };
  EXPECT_EQ(sniff("\x89PNG\r\n\x1a\n...."), "image/png");
  EXPECT_EQ(sniff(" <!DOCTYPE HTML>"), "text/html; charset=utf-8");
  EXPECT_EQ(sniff("<?xml version='1.0'?><svg/>"), "image/svg+xml");
  EXPECT_EQ(sniff("{\"a\": 1}\n"), "application/json");
  EXPECT_EQ(sniff("[section]\n"), "text/plain; charset=utf-8");
  EXPECT_EQ(sniff("caf\xc3", false), "text/plain; charset=utf-8");
  EXPECT_EQ(sniff("caf\xc3"), unknown_type);
  EXPECT_EQ(sniff("\x01\x02"), unknown_type);
  EXPECT_EQ(sniff("<P>A fragment"), "text/html; charset=utf-8");
  EXPECT_EQ(sniff("<package>"), "text/plain; charset=utf-8");
  EXPECT_EQ(sniff("wOF2...."), "font/woff2");
  EXPECT_EQ(sniff(std::string_view{"\3757zXZ\0\0", 7}), "application/x-xz");
}

TEST(gateway_media_type, comes_from_the_extension_as_in_kubo) {
  EXPECT_EQ(type_of_name("film.MKV"), "video/x-matroska");
  EXPECT_EQ(type_of_name("film.en.vtt"), "text/vtt; charset=utf-8");
  EXPECT_EQ(type_of_name("site.webmanifest"), "application/manifest+json");
  EXPECT_EQ(type_of_name("a.png"), "image/png");
  EXPECT_EQ(type_of_name("mkv"), unknown_type);
}

TEST(gateway_names, stay_text_in_headers_and_pages) {
  EXPECT_EQ(content_disposition(true, "a.txt"), "attachment; filename=\"a.txt\"");
  EXPECT_EQ(content_disposition(false, "\xc3\xa9\"\r\n"),
            "inline; filename=\"____\"; filename*=UTF-8''%C3%A9%22%0D%0A");
  const std::string name = "\"><script>'&";
  const auto block = R"({"<script>":"</pre><script>"})";
  const auto id = *cid_of({.codec = codec::dag_json}, as_bytes(block));
  const request path{.url_path = "/ipfs/cid/" + name + "/"};
  for (const auto& page :
       {listing_header(path), listing_row(path, {name, id}), block_preview(path, id, as_bytes(block))}) {
    EXPECT_THAT(page, Not(HasSubstr("<script")));
    EXPECT_THAT(page, HasSubstr(">&#34;&#62;&#60;script&#62;&#39;&#38;</a>"));
  }
}

/// A token reads everything, and nothing else does.
struct gateway_server : test::server_fixture {
  ~gateway_server() override { stop(); }

  void start(std::size_t max_transfers = default_max_transfers) {
    node.clock = [this] { return unix_ms{now_ms}; };
    node.authenticate = [](const http::request& r) -> result<client> {
      if (r.header("Authorization") != "Bearer good")
        return fail(errc::unauthenticated);
      return client{"owner", [](const root_query&, const auto& done) { done(root_access{}); }};
    };
    node.open_reader = [this](bool) -> block_reader {
      return [this](const auto& step, const auto& done) {
        ++steps;
        done(step(blocks));
      };
    };
    add_routes(routes, node, max_transfers);
    serve();
  }
  cid put(std::uint64_t format, bytes_view block) {
    auto id = *cid_of({.codec = format}, block);
    EXPECT_TRUE(blocks.put(id, block));
    return id;
  }
  /// A file of `count` equal leaves of 1 MiB.
  std::string large_file(std::size_t count) {
    const auto leaf = put(codec::raw, bytes(1 << 20, 'x'));
    const auto data = unixfs::encode({.block_sizes = std::vector<std::uint64_t>(count, 1 << 20)});
    return "/ipfs/" + put(codec::dag_pb, encode_dag_pb({std::vector<pb_link>(count, {leaf}), data})).text();
  }

  static constexpr std::string_view token = "Authorization: Bearer good\r\n";
  memory_blocks blocks;
  backend node;
  std::atomic<std::int64_t> now_ms = 0;
  std::atomic<int> steps = 0;
};

TEST_F(gateway_server, a_public_root_needs_no_token_and_a_name_is_cached_for_its_ttl) {
  const auto open = put(codec::raw, as_bytes("open")), closed = put(codec::raw, as_bytes("closed"));
  node.is_public = [open](const cid& root) { return root == open; };
  node.resolve_name = [open, closed](const std::string& name, const auto& done) {
    done(resolved_name{name == "open.example" ? open : closed, {}, 60});
  };
  start();
  const std::string foreign = "Origin: https://page.example\r\n";
  const auto response = talk(get("/ipns/open.example", foreign));
  EXPECT_THAT(response, HasSubstr("Access-Control-Allow-Origin: *\r\n"));
  EXPECT_THAT(response, HasSubstr("Cache-Control: public, max-age=60\r\n"));
  EXPECT_EQ(body_of(response), "open");
  EXPECT_THAT(talk(get("/ipfs/" + open.text(), "Authorization: Bearer bad\r\n")), StartsWith("HTTP/1.1 401"));
  EXPECT_THAT(talk(get("/ipns/closed.example")), StartsWith("HTTP/1.1 401"));
  EXPECT_THAT(talk(get("/ipfs/" + closed.text(), foreign)), StartsWith("HTTP/1.1 403"));
  EXPECT_THAT(talk(get("/ipns/closed.example", token)), EndsWith("closed"));
}

TEST_F(gateway_server, a_stalled_client_stops_the_reading_and_later_loses_its_place) {
  const auto large = large_file(1000), small = "/ipfs/" + put(codec::raw, as_bytes("small")).text();
  start(1);
  test::raw_client stalled{port, 4096};
  stalled.send(get(large, token));
  EXPECT_THAT(stalled.receive_until("\r\n\r\n"), StartsWith("HTTP/1.1 200"));
  EXPECT_THAT(talk(get(small, token)), StartsWith("HTTP/1.1 503"));
  EXPECT_LT(steps, 100) << "only as far as the socket's buffers reach";
  std::string response; // The socket may still take a few parts, each of which restarts the wait.
  for (int tries = 0; tries < 100 && body_of(response) != "small"; ++tries) {
    now_ms += 2000;
    response = talk(get(small, token));
  }
  EXPECT_EQ(body_of(response), "small");
  EXPECT_LT(stalled.receive_all().size(), 100u << 20);
}

TEST_F(gateway_server, a_missing_block_is_an_error_before_the_head_and_a_cut_connection_after_it) {
  const auto here = put(codec::raw, bytes(1 << 20, 'x')), missing = *cid_of({}, as_bytes("gone"));
  const auto data = unixfs::encode({.block_sizes = {1 << 20, 4}});
  const auto path = "/ipfs/" + put(codec::dag_pb, encode_dag_pb({{{here}, {missing}}, data})).text();
  start();
  const auto with = [](const char* more) { return std::string{token} + more; };
  EXPECT_EQ(body_of(talk(get(path, with("Range: bytes=5-7\r\n")))), "xxx");
  EXPECT_THAT(talk(get(path, with("Range: bytes=-2\r\n"))), StartsWith("HTTP/1.1 404"));
  EXPECT_THAT(talk(get(path, with("Range: bytes=-2\r\nCache-Control: only-if-cached\r\n"))),
              StartsWith("HTTP/1.1 412"));
  const auto cut = talk(get(path + "?format=car", token));
  EXPECT_THAT(cut, Not(EndsWith("0\r\n\r\n")));
  EXPECT_THAT(cut, Not(HasSubstr("not-found")));
}

} // namespace
} // namespace weir::gateway
