// Stores named values in ZooKeeper, one per node. This reimplements a Mesos class that the published library lacks,
// using the library's ZooKeeper client. As in Mesos, each node holds a mesos.internal.state.Entry.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <vector>

struct Entry {
  std::string name;
  std::string uuid;  // Changes with every store(), which reveals concurrent writes.
  std::string value;
};

// Not thread-safe, except for cancel(). Every call waits until a server answers or cancel() is called.
class ZooKeeperStore {
 public:
  struct Settings {
    std::string servers;
    int sessionMilliseconds;
    std::string folder;
    std::string scheme, credentials;  // empty without a login
  };

  explicit ZooKeeperStore(Settings settings);
  ~ZooKeeperStore();

  Entry fetch(const std::string& name);
  std::optional<Entry> store(const Entry& entry);  // Returns nothing if the entry is out of date.
  bool expunge(const Entry& entry);
  std::vector<std::string> names();

  void cancel() { cancelled = true; }

 private:
  struct Node {
    Entry entry;
    int version;
  };

  std::optional<Node> read(const std::string& name);
  int create(const std::string& path, const std::string& content);
  int withRetries(const std::string& path, const std::vector<int>& expected, const std::function<int()>& request);
  void connect();

  Settings settings;
  void* session = nullptr;
  std::atomic<bool> cancelled = false;
};
