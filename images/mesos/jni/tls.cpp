#include "tls.hpp"

#include <dlfcn.h>

#include <algorithm>
#include <climits>

#include "environment.hpp"
#include "java_error.hpp"

namespace {

// The constants are from OpenSSL's ssl.h and crypto.h.
const int FILETYPE_PEM = 1, VERIFY_PEER = 1, VERIFY_FAIL_IF_NO_PEER_CERT = 2, SET_MAX_PROTO_VERSION = 124;
const long TLS_1_2 = 0x0303, INIT_NO_ATEXIT = 1 << 19;

// Opens OpenSSL on first use, so that an executor without TLS does not need it.
template <class Result = int, class... Arguments>
Result openssl(const char* name, Arguments... arguments) {
  static void* const library = dlopen("libssl.so.3", RTLD_LAZY | RTLD_DEEPBIND);
  void* function = library ? dlsym(library, name) : nullptr;
  if (!function) throw JavaError("The executor needs OpenSSL 3 (libssl.so.3) for TLS");
  return reinterpret_cast<Result (*)(Arguments...)>(function)(arguments...);
}

std::string sslSetting(const std::string& name) {
  return environment(("LIBPROCESS_SSL_" + name).c_str(), environment(("SSL_" + name).c_str(), ""));
}

bool isSslOptionOn(const std::string& name) { return sslSetting(name) == "true" || sslSetting(name) == "1"; }
bool verifiesClients() { return isSslOptionOn("REQUIRE_CERT") || isSslOptionOn("REQUIRE_CLIENT_CERT"); }
bool verifiesServers() {
  return verifiesClients() || isSslOptionOn("VERIFY_CERT") || isSslOptionOn("VERIFY_SERVER_CERT");
}

void* newSslContext() {
  openssl("OPENSSL_init_ssl", INIT_NO_ATEXIT, nullptr);
  void* context = openssl<void*>("SSL_CTX_new", openssl<void*>("TLS_method"));
  // libprocess leaves TLS 1.3 off by default.
  openssl<long>("SSL_CTX_ctrl", context, SET_MAX_PROTO_VERSION, TLS_1_2, nullptr);
  std::string certificate = sslSetting("CERT_FILE"), key = sslSetting("KEY_FILE");
  if (openssl("SSL_CTX_use_certificate_chain_file", context, certificate.c_str()) != 1)
    throw JavaError("Could not load cert file '" + certificate + "'");
  if (openssl("SSL_CTX_use_PrivateKey_file", context, key.c_str(), FILETYPE_PEM) != 1)
    throw JavaError("Could not load key file '" + key + "'");
  if (!verifiesServers()) return context;
  std::string file = sslSetting("CA_FILE"), folder = sslSetting("CA_DIR");
  auto orNull = [](const std::string& path) { return path.empty() ? nullptr : path.c_str(); };
  int loaded = file.empty() && folder.empty()
                   ? openssl("SSL_CTX_set_default_verify_paths", context)
                   : openssl("SSL_CTX_load_verify_locations", context, orNull(file), orNull(folder));
  if (loaded != 1) throw JavaError("Could not load CA file and/or directory '" + file + folder + "'");
  return context;
}

void* sslContext() {
  static void* const context = newSslContext();
  return context;
}

}  // namespace

bool Tls::isEnabled() { return isSslOptionOn("ENABLED"); }

Tls::Tls(int socket) : session(openssl<void*>("SSL_new", sslContext())) { openssl("SSL_set_fd", session, socket); }

Tls::~Tls() { logErrors([this] { openssl<void>("SSL_free", session); }); }

std::shared_ptr<Tls> Tls::connect(int socket, const std::string& ip) {
  auto tls = std::make_shared<Tls>(socket);
  if (verifiesServers()) openssl<void>("SSL_set_verify", tls->session, VERIFY_PEER, nullptr);
  if (isSslOptionOn("VERIFY_IPADD"))
    openssl("X509_VERIFY_PARAM_set1_ip_asc", openssl<void*>("SSL_get0_param", tls->session), ip.c_str());
  if (openssl("SSL_connect", tls->session) == 1) return tls;
  logMessage("The TLS handshake with the agent at " + ip + " failed");
  return nullptr;
}

std::shared_ptr<Tls> Tls::accept(int socket) {
  auto tls = std::make_shared<Tls>(socket);
  if (verifiesClients())
    openssl<void>("SSL_set_verify", tls->session, VERIFY_PEER | VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return openssl("SSL_accept", tls->session) == 1 ? tls : nullptr;
}

ssize_t Tls::read(char* buffer, size_t size) {
  int count = openssl("SSL_read", session, buffer, static_cast<int>(std::min<size_t>(size, INT_MAX)));
  return count > 0 ? count : -1;
}

ssize_t Tls::write(const char* buffer, size_t size) {
  int count = openssl("SSL_write", session, buffer, static_cast<int>(std::min<size_t>(size, INT_MAX)));
  return count > 0 ? count : -1;
}
