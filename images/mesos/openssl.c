// Adapts the OpenSSL 1.0 and 1.1 that Mesos was built for to the system's OpenSSL 3.
//
// This works because Mesos and libevent treat OpenSSL's objects as opaque pointers, except for GENERAL_NAME and
// ASN1_STRING, whose layout has not changed. OpenSSL 3 is opened on first use, so a process without TLS does not need it.

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>

// Every argument and result is an integer or a pointer, and extra arguments are harmless.
typedef long (*Function)(long, long, long, long, long, long, long);

static Function lookup(const char* library, int mode, const char* name) {
  void* handle = dlopen(library, RTLD_LAZY | mode);
  void* function = handle ? dlsym(handle, name) : 0;
  if (function) return (Function)function;
  fprintf(stderr, "Mesos needs %s for TLS: %s\n", library, dlerror());
  abort();
}

// RTLD_DEEPBIND keeps OpenSSL's own calls away from this adapter. libssl's handle also finds libcrypto's functions.
static Function openssl(const char* name) { return lookup("libssl.so.3", RTLD_DEEPBIND, name); }
// This library must use the libevent that Mesos has loaded.
static Function libevent(const char* name) { return lookup("libevent_openssl-2.1.so.7", 0, name); }

#define DEFINE(name, find, target)                                    \
  long name(long a, long b, long c, long d, long e, long f, long g) { \
    static _Atomic(Function) function;                                \
    if (!function) function = find(target);                           \
    return function(a, b, c, d, e, f, g);                             \
  }
#define SAME(name) DEFINE(name, openssl, #name)
#define RENAMED(name, now) DEFINE(name, openssl, #now)
#define OBSOLETE(name, result) \
  long name(void) { return result; }
#define CALL(name, a, b, c, d) openssl(#name)(a, b, c, d, 0, 0, 0)

// Contexts.
SAME(SSL_CTX_check_private_key) SAME(SSL_CTX_free) SAME(SSL_CTX_load_verify_locations) SAME(SSL_CTX_set_cipher_list)
SAME(SSL_CTX_set_default_verify_paths) SAME(SSL_CTX_set_session_id_context) SAME(SSL_CTX_set_verify)
SAME(SSL_CTX_set_verify_depth) SAME(SSL_CTX_use_PrivateKey_file) SAME(SSL_CTX_use_certificate_chain_file)
SAME(SSL_CTX_set_options) SAME(SSL_CTX_clear_options) SAME(TLS_method) RENAMED(SSLv23_method, TLS_method)
SAME(EC_KEY_free) SAME(EC_KEY_new_by_curve_name) SAME(OBJ_sn2nid) SAME(RAND_poll)

// Connections.
SAME(SSL_new) SAME(SSL_free) SAME(SSL_ctrl) SAME(SSL_do_handshake) SAME(SSL_read) SAME(SSL_write) SAME(SSL_pending)
SAME(SSL_get_error) SAME(SSL_get_rbio) SAME(SSL_get_wbio) SAME(SSL_set_bio) SAME(SSL_set_accept_state)
SAME(SSL_set_connect_state) SAME(SSL_get_shutdown) SAME(SSL_set_shutdown) SAME(SSL_shutdown) SAME(SSL_renegotiate)
SAME(BIO_clear_flags) SAME(BIO_ctrl) SAME(BIO_free) SAME(BIO_new_socket) SAME(BIO_number_read) SAME(BIO_number_written)
SAME(BIO_set_flags) SAME(BIO_test_flags)

// Verifying a peer.
SAME(SSL_set_verify) SAME(SSL_get_verify_result) SAME(SSL_get0_param)
RENAMED(SSL_get_peer_certificate, SSL_get1_peer_certificate)
SAME(X509_VERIFY_PARAM_set1_host) SAME(X509_VERIFY_PARAM_set1_ip_asc) SAME(X509_STORE_CTX_get_current_cert)
SAME(X509_STORE_CTX_get_error) SAME(X509_STORE_CTX_get_error_depth) SAME(X509_verify_cert_error_string)
SAME(X509_free) SAME(X509_get_ext_d2i) SAME(X509_get_issuer_name) SAME(X509_get_subject_name) SAME(X509_NAME_free)
SAME(X509_NAME_get_text_by_NID) SAME(X509_NAME_oneline) SAME(GENERAL_NAME_free)
SAME(X509_get_default_cert_dir) SAME(X509_get_default_cert_dir_env)
SAME(X509_get_default_cert_file) SAME(X509_get_default_cert_file_env)
SAME(ASN1_STRING_length) SAME(ASN1_STRING_get0_data) RENAMED(ASN1_STRING_data, ASN1_STRING_get0_data)
SAME(OPENSSL_sk_num) SAME(OPENSSL_sk_value) SAME(OPENSSL_sk_pop_free)
RENAMED(sk_num, OPENSSL_sk_num) RENAMED(sk_value, OPENSSL_sk_value) RENAMED(sk_pop_free, OPENSSL_sk_pop_free)

// Errors.
SAME(ERR_clear_error) SAME(ERR_error_string) SAME(ERR_error_string_n) SAME(ERR_get_error) SAME(ERR_peek_error)
SAME(ERR_reason_error_string)

// The executors' authentication tokens (--jwt_secret_key).
SAME(EVP_sha256) SAME(HMAC) SAME(RSA_free) SAME(PEM_read_bio_RSAPrivateKey) SAME(PEM_read_bio_RSA_PUBKEY)

// Releases before 1.8 use the system's libevent. Later ones contain their own.
DEFINE(bufferevent_get_openssl_error, libevent, "bufferevent_get_openssl_error")
DEFINE(bufferevent_openssl_get_ssl, libevent, "bufferevent_openssl_get_ssl")

// libevent 2.0 enabled reading and writing here, and 2.1 leaves that to the caller (Mesos' commit e67022fd9).
long bufferevent_openssl_socket_new(long base, long socket, long ssl, long state, long options) {
  enum { READ_AND_WRITE = 6 };
  long buffer = libevent("bufferevent_openssl_socket_new")(base, socket, ssl, state, options, 0, 0);
  long (*enable)(long, short) = (long (*)(long, short))dlsym(RTLD_DEFAULT, "bufferevent_enable");
  if (buffer) enable(buffer, READ_AND_WRITE);
  return buffer;
}

// OpenSSL 3 initialises itself, and does its own locking.
OBSOLETE(SSL_library_init, 1) OBSOLETE(OPENSSL_init_ssl, 1) OBSOLETE(SSL_load_error_strings, 0)
OBSOLETE(CRYPTO_num_locks, 1) OBSOLETE(CRYPTO_set_id_callback, 0) OBSOLETE(CRYPTO_set_locking_callback, 0)
OBSOLETE(CRYPTO_set_dynlock_create_callback, 0) OBSOLETE(CRYPTO_set_dynlock_destroy_callback, 0)
OBSOLETE(CRYPTO_set_dynlock_lock_callback, 0)

// The constants are from OpenSSL's ssl.h and crypto.h.
enum { CTRL_OPTIONS = 32, CTRL_CLEAR_OPTIONS = 77, CTRL_SET_ECDH_AUTO = 94 };
enum { OP_IGNORE_UNEXPECTED_EOF = 1 << 7, OP_NO_SSLV2 = 1 << 24, OP_NO_TLSV1_3 = 1 << 29 };
enum { INIT_NO_ATEXIT = 1 << 19 };

// Behaves like the OpenSSL that Mesos was built for: there is no TLS 1.3, and a peer may close without a goodbye.
long SSL_CTX_new(long method) {
  // Mesos' threads keep running while the process exits.
  CALL(OPENSSL_init_ssl, INIT_NO_ATEXIT, 0, 0, 0);
  long context = CALL(SSL_CTX_new, method, 0, 0, 0);
  if (context) CALL(SSL_CTX_set_options, context, OP_NO_TLSV1_3 | OP_IGNORE_UNEXPECTED_EOF, 0, 0);
  return context;
}

// In OpenSSL 1.0, macros set the options through this function. The bit for SSL 2 has another meaning now.
long SSL_CTX_ctrl(long context, int command, long number, long pointer) {
  if (command == CTRL_OPTIONS) return CALL(SSL_CTX_set_options, context, number & ~OP_NO_SSLV2, 0, 0);
  if (command == CTRL_CLEAR_OPTIONS) return CALL(SSL_CTX_clear_options, context, number & ~OP_NO_SSLV2, 0, 0);
  if (command == CTRL_SET_ECDH_AUTO) return 1;
  return CALL(SSL_CTX_ctrl, context, command, number, pointer);
}
