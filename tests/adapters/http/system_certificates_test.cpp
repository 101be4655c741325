#include "adapters/http/system_certificates.hpp"

#include "tests/support/temp_dir.hpp"

#include <fstream>

#include <gtest/gtest.h>

namespace weir::http {
namespace {

struct certificate_search : testing::Test {
  std::filesystem::path write(const std::string& name, const std::string& text = "certificates") const {
    auto path = root.path() / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream{path} << text;
    return path;
  }
  system_certificates found() const { return find_system_certificates(root.path()); }

  test::temp_dir root;
};

TEST_F(certificate_search, finds_nothing_in_a_bare_system) {
  EXPECT_TRUE(found().bundle.empty());
  EXPECT_TRUE(found().folder.empty());
}

TEST_F(certificate_search, skips_an_empty_file_a_folder_and_a_broken_link) {
  write("etc/ssl/certs/ca-certificates.crt", "");
  write("etc/pki/tls/certs/ca-bundle.crt/file");
  std::filesystem::create_symlink("missing", root.path() / "etc/ssl/ca-bundle.pem");
  const auto usable = write("etc/ssl/cert.pem");
  EXPECT_EQ(found().bundle, usable);
}

TEST_F(certificate_search, takes_a_folder_only_with_hashed_names) {
  const auto bundle = write("etc/pki/tls/certs/ca-bundle.crt");
  EXPECT_EQ(found().bundle, bundle);
  EXPECT_TRUE(found().folder.empty());
  write("etc/pki/tls/certs/4042bcee.0");
  EXPECT_EQ(found().folder, bundle.parent_path());
}

} // namespace
} // namespace weir::http
