#include "zookeeper_store.hpp"

#include <algorithm>
#include <thread>

#include "library.hpp"
#include "java_error.hpp"
#include "wire.hpp"

namespace {

// These codes are defined by ZooKeeper's C client API.
enum Code {
  OK = 0,
  CONNECTION_LOSS = -4,
  TIMEOUT = -7,
  INVALID_STATE = -9,
  NO_NODE = -101,
  BAD_VERSION = -103,
  NODE_EXISTS = -110,
  SESSION_EXPIRED = -112,
  SESSION_MOVED = -118
};
enum SessionState { CONNECTED = 3, EXPIRED = -112, LOGIN_REFUSED = -113 };
struct Stat {
  int64_t before[4];
  int32_t version, after[9];
};
struct Names {
  int32_t count;
  char** names;
};

const int MAX_NODE_SIZE = 1024 * 1024;

template <class Result = int, class... Arguments>
Result zoo(const char* function, Arguments... arguments) {
  return library::call<Result>(library::findExact(function), arguments...);
}

}  // namespace

ZooKeeperStore::ZooKeeperStore(Settings initial) : settings(std::move(initial)) {
  if (settings.folder.ends_with('/')) settings.folder.pop_back();
  connect();
}

ZooKeeperStore::~ZooKeeperStore() {
  if (session) zoo("zookeeper_close", session);
}

void ZooKeeperStore::connect() {
  if (session) zoo("zookeeper_close", session);
  session = zoo<void*>("zookeeper_init", settings.servers.c_str(), nullptr, settings.sessionMilliseconds, nullptr,
                       nullptr, 0);
  if (!session) throw JavaError("Cannot resolve the ZooKeeper servers '" + settings.servers + "'");
  if (settings.scheme.empty()) return;
  zoo("zoo_add_auth", session, settings.scheme.c_str(), settings.credentials.data(),
      static_cast<int>(settings.credentials.size()), nullptr, nullptr);
}

// Returns OK or one of the `expected` codes. Retries if the server or the session is lost.
int ZooKeeperStore::withRetries(const std::string& path, const std::vector<int>& expected,
                                const std::function<int()>& request) {
  for (; !cancelled; std::this_thread::sleep_for(std::chrono::milliseconds(20))) {
    int state = session ? zoo("zoo_state", session) : EXPIRED;
    if (state == LOGIN_REFUSED) throw JavaError("ZooKeeper rejected the credentials");
    if (state == EXPIRED) connect();
    if (state != CONNECTED) continue;
    int code = request();
    if (code == OK || std::ranges::count(expected, code)) return code;
    bool retryable = code == CONNECTION_LOSS || code == TIMEOUT || code == INVALID_STATE || code == SESSION_EXPIRED ||
                   code == SESSION_MOVED;
    if (!retryable) throw JavaError("ZooKeeper failed on '" + path + "': " + zoo<const char*>("zerror", code));
  }
  throw JavaError("The state was finalized before ZooKeeper answered");
}

std::optional<ZooKeeperStore::Node> ZooKeeperStore::read(const std::string& name) {
  std::string path = settings.folder + "/" + name, content(MAX_NODE_SIZE, '\0');
  int size = 0;
  Stat stat{};
  int code = withRetries(path, {NO_NODE}, [&] {
    size = content.size();
    return zoo("zoo_get", session, path.c_str(), 0, content.data(), &size, &stat);
  });
  if (code == NO_NODE) return std::nullopt;
  wire::Reader fields(content.substr(0, std::max(size, 0)));
  if (!fields.find(2)) throw JavaError("'" + path + "' in ZooKeeper is not a Mesos state variable");
  return Node{{fields[1], fields[2], fields[3]}, stat.version};
}

int ZooKeeperStore::create(const std::string& path, const std::string& content) {
  void* acl =
      library::findExact(settings.scheme.empty() ? "ZOO_OPEN_ACL_UNSAFE" : "_ZN9zookeeper25EVERYONE_READ_CREATOR_ALLE");
  return withRetries(path, {NODE_EXISTS}, [&] {
    return zoo("zoo_create", session, path.c_str(), content.data(), static_cast<int>(content.size()), acl, 0,
               nullptr, 0);
  });
}

Entry ZooKeeperStore::fetch(const std::string& name) {
  std::optional<Node> node = read(name);
  return node ? node->entry : Entry{name, wire::uuid(), ""};
}

std::optional<Entry> ZooKeeperStore::store(const Entry& entry) {
  Entry next{entry.name, wire::uuid(), entry.value};
  std::string path = settings.folder + "/" + entry.name;
  std::string content = wire::field(1, next.name) + wire::field(2, next.uuid) + wire::field(3, next.value);
  if (content.size() > MAX_NODE_SIZE) throw JavaError("'" + entry.name + "' exceeds ZooKeeper's limit of 1 MB");

  std::optional<Node> node = read(entry.name);
  if (node && node->entry.uuid != entry.uuid) return std::nullopt;
  int code;
  if (node) {
    code = withRetries(path, {BAD_VERSION, NO_NODE}, [&] {
      return zoo("zoo_set", session, path.c_str(), content.data(), static_cast<int>(content.size()), node->version);
    });
  } else {
    for (size_t slash = 0; (slash = path.find('/', slash + 1)) <= settings.folder.size();)
      create(path.substr(0, slash), "");
    code = create(path, content);
  }
  return code == OK ? std::optional(next) : std::nullopt;
}

bool ZooKeeperStore::expunge(const Entry& entry) {
  std::string path = settings.folder + "/" + entry.name;
  std::optional<Node> node = read(entry.name);
  if (!node || node->entry.uuid != entry.uuid) return false;
  auto remove = [&] { return zoo("zoo_delete", session, path.c_str(), node->version); };
  return withRetries(path, {BAD_VERSION, NO_NODE}, remove) == OK;
}

std::vector<std::string> ZooKeeperStore::names() {
  std::string path = settings.folder.empty() ? "/" : settings.folder;
  Names found{};
  withRetries(path, {}, [&] { return zoo("zoo_get_children", session, path.c_str(), 0, &found); });
  std::vector<std::string> names(found.names, found.names + found.count);
  zoo("deallocate_String_vector", &found);
  std::ranges::sort(names);
  return names;
}
