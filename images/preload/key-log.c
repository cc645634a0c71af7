// Lets the recorder decrypt a node's TLS connections. Each secret of a session goes out as one datagram, in the format
// of SSLKEYLOGFILE, to the discard port of the address in MESOS_MATRIX_KEY_LOG. Nothing listens there: the recorder
// captures the datagram along with the connection, so no key is ever stored.
//
// The library must load into any image, so it uses no headers and no versioned symbols.

typedef unsigned long Size;
typedef unsigned char Byte;

// The layouts and constants are those of Linux on x86-64 and arm64. The last three are RTLD_LAZY, _NOLOAD and _NEXT.
struct SocketAddress {
  unsigned short family;
  Byte port[2];
  unsigned address;
  Byte padding[8];
};
struct Origin {
  const char* file;
  void* unused[3];
};
enum { AF_INET = 2, SOCK_DGRAM = 2, SOCK_CLOEXEC = 02000000, MSG_DONTWAIT = 64, LAZY = 1, IF_LOADED = 4 };
#define NEXT_LIBRARY ((void*)-1)

void* dlopen(const char*, int);
void* dlsym(void*, const char*);
int dladdr(const void*, struct Origin*);
char* getenv(const char*);
Size strlen(const char*);
unsigned inet_addr(const char*);
int socket(int, int, int);
long sendto(int, const void*, Size, int, const struct SocketAddress*, unsigned);
int close(int);

// The port must match plan/containers/key-log.ts.
static struct SocketAddress recorder = {AF_INET, {0, 9}, 0, {0}};

static void log_line(const void* connection, const char* line) {
  int descriptor = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return;
  sendto(descriptor, line, strlen(line), MSG_DONTWAIT, &recorder, sizeof recorder);
  close(descriptor);
}

// OpenSSL before 1.1.1 has no key log, so its secrets are read when it sends a Finished message.
static const Byte* (*get_session)(const void*);
static Size (*get_random)(const void*, Byte*, Size);
static Size (*get_secret)(const void*, Byte*, Size);

static void write_hex(char* text, const Byte* bytes, int count) {
  for (int i = 0; i < 2 * count; i++) text[i] = "0123456789abcdef"[bytes[i / 2] >> (i % 2 ? 0 : 4) & 15];
}

static void on_message(int isSent, int version, int type, const Byte* message, Size size, const Byte* connection) {
  enum { HANDSHAKE = 22, FINISHED = 20, RANDOM = 32, SECRET = 48, LABEL = sizeof "CLIENT_RANDOM" };
  if (!isSent || type != HANDSHAKE || size == 0 || message[0] != FINISHED) return;
  Byte copies[RANDOM + SECRET];
  const Byte *random = copies, *secret = copies + RANDOM;
  if (get_random && get_secret) {
    get_random(connection, copies, RANDOM);
    get_secret(get_session(connection), copies + RANDOM, SECRET);
  } else {
    // 1.0 has no getters, but its structures are public: SSL.s3, SSL3_STATE.client_random and SSL_SESSION.master_key.
    random = *(const Byte* const*)(connection + 128) + 196;
    secret = get_session(connection) + 20;
  }
  char line[LABEL + 2 * RANDOM + 1 + 2 * SECRET + 1];
  for (int i = 0; i < LABEL; i++) line[i] = "CLIENT_RANDOM "[i];
  write_hex(line + LABEL, random, RANDOM);
  line[LABEL + 2 * RANDOM] = ' ';
  write_hex(line + LABEL + 2 * RANDOM + 1, secret, SECRET);
  line[sizeof line - 1] = 0;
  log_line(connection, line);
}

static void* library_at(const void* address) {
  struct Origin origin;
  return dladdr(address, &origin) ? dlopen(origin.file, LAZY | IF_LOADED) : 0;
}

static void start_log(void* context, void* openssl) {
  // The adapter of image: apache has only the functions that Mesos calls, and forwards them to OpenSSL 3.
  if (openssl && !dlsym(openssl, "SSL_get_session")) openssl = dlopen("libssl.so.3", LAZY | IF_LOADED);
  if (!openssl) return;
  void (*set_callback)(void*, void*) = dlsym(openssl, "SSL_CTX_set_keylog_callback");
  if (set_callback) {
    set_callback(context, log_line);
    return;
  }
  get_session = dlsym(openssl, "SSL_get_session");
  get_random = dlsym(openssl, "SSL_get_client_random");
  get_secret = dlsym(openssl, "SSL_SESSION_get_master_key");
  set_callback = dlsym(openssl, "SSL_CTX_set_msg_callback");
  // The offsets above are those of 1.0.1 and 1.0.2, the only releases without getters that have TLS 1.2.
  if (set_callback && get_session && dlsym(openssl, "TLSv1_2_method")) set_callback(context, on_message);
}

// libprocess calls this once for its only context. Clients such as curl never do, so their keys stay with them.
int SSL_CTX_set_session_id_context(void* context, const Byte* id, unsigned size) {
  static const char name[] = "SSL_CTX_set_session_id_context";
  // A process may have two releases of OpenSSL, or one outside the global scope, so look in the caller's first.
  void* caller = library_at(__builtin_return_address(0));
  int (*original)(void*, const Byte*, unsigned) = caller ? dlsym(caller, name) : 0;
  if (!original || original == SSL_CTX_set_session_id_context) original = dlsym(NEXT_LIBRARY, name);
  if (!original) return 0;
  int result = original(context, id, size);
  const char* address = getenv("MESOS_MATRIX_KEY_LOG");
  if (!address) return result;
  recorder.address = inet_addr(address);
  start_log(context, library_at(original));
  return result;
}
