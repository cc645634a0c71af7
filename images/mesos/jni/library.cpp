#include "library.hpp"

#include <dlfcn.h>
#include <link.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <set>
#include <string_view>

#include "java_error.hpp"

namespace library {
namespace {

namespace fs = std::filesystem;

struct LoadedLibrary {
  void* handle = nullptr;
  uintptr_t base = 0;
  const ElfW(Sym) * symbols = nullptr;
  const char* names = nullptr;
  size_t count = 0;
};

JavaError notLoadable(const std::string& detail) {
  return JavaError("The Mesos library cannot be loaded: " + detail, "java/lang/UnsatisfiedLinkError");
}

fs::path folder() {
  Dl_info self{};
  dladdr(reinterpret_cast<void*>(&folder), &self);
  // Resolve symlinks, because agents refer to this file through a link such as libmesos-1.11.0.so.
  return fs::canonical(self.dli_fname).parent_path() / "mesos";
}

// Preloads the Mesos library's dependencies, because dlopen() would not search our rpath for them. Failures are
// ignored here; they are reported later if this release needs the dependency.
void openDependencies(bool libevent) {
  // Sort the names, so that libevent_core is loaded before libevent_pthreads needs it.
  std::set<std::string> names;
  for (const auto& file : fs::directory_iterator(folder())) names.insert(file.path().filename());
  for (const std::string& name : names) {
    if (name.find(".so.") != std::string::npos && name.starts_with("libevent") == libevent)
      dlopen(name.c_str(), RTLD_LAZY);
  }
}

// Uses lazy binding, because the library refers to Python and OpenSSL functions that are missing but never called.
void* openFile() {
  fs::path file = folder() / "libmesos.so";
  openDependencies(false);
  if (void* handle = dlopen(file.c_str(), RTLD_LAZY)) return handle;
  // Releases before 1.8 need libevent; later ones define the same symbols and crash if it is loaded. Load it with
  // RTLD_GLOBAL. Otherwise libevent_pthreads installs its locks in libevent_core, which Mesos does not use, and the
  // driver stalls.
  std::string reason = dlerror();
  if (reason.find("libevent") == std::string::npos) throw notLoadable(reason);
  if (!dlopen("libevent-2.0.so.5", RTLD_LAZY | RTLD_GLOBAL)) throw notLoadable(dlerror());
  openDependencies(true);
  if (void* handle = dlopen(file.c_str(), RTLD_LAZY)) return handle;
  throw notLoadable(dlerror());
}

// Uses the bundled SASL plugins, because the host may lack the CRAM-MD5 plugin that authentication needs.
void useBundledSaslPlugins(void* handle) {
  const int SASL_PATH_TYPE_PLUGIN = 0;
  fs::path plugins = folder() / "sasl2";
  void* setPath = dlsym(handle, "sasl_set_path");
  if (setPath && fs::exists(plugins)) call<int>(setPath, SASL_PATH_TYPE_PLUGIN, plugins.c_str());
}

// ELF does not record the number of dynamic symbols, so find the end of the last chain in the GNU hash table.
size_t countSymbols(const uint32_t* hash) {
  uint32_t bucketCount = hash[0], firstHashed = hash[1], bloomWords = hash[2];
  const uint32_t* buckets = hash + 4 + bloomWords * 2;
  const uint32_t* chains = buckets + bucketCount;
  uint32_t last = *std::max_element(buckets, chains);
  while (!(chains[last - firstHashed] & 1)) last++;
  return last + 1;
}

LoadedLibrary open() {
  LoadedLibrary library;
  version();  // Gives the clearest message if only the binding was copied.
  library.handle = openFile();
  useBundledSaslPlugins(library.handle);
  link_map* map = nullptr;
  dlinfo(library.handle, RTLD_DI_LINKMAP, &map);
  library.base = map->l_addr;
  for (const ElfW(Dyn)* entry = map->l_ld; entry->d_tag != DT_NULL; entry++) {
    ElfW(Addr) address = entry->d_un.d_ptr;
    if (entry->d_tag == DT_SYMTAB) library.symbols = reinterpret_cast<const ElfW(Sym)*>(address);
    if (entry->d_tag == DT_STRTAB) library.names = reinterpret_cast<const char*>(address);
    if (entry->d_tag == DT_GNU_HASH) library.count = countSymbols(reinterpret_cast<const uint32_t*>(address));
  }
  return library;
}

const LoadedLibrary& loaded() {
  static const LoadedLibrary library = open();
  return library;
}

void* search(const std::string& start, const std::string& end) {
  const LoadedLibrary& library = loaded();
  for (size_t i = 0; i < library.count; i++) {
    const ElfW(Sym) & symbol = library.symbols[i];
    const char* name = library.names + symbol.st_name;
    bool starts = symbol.st_value && std::mismatch(start.begin(), start.end(), name).first == start.end();
    if (starts && std::string_view(name).ends_with(end)) return reinterpret_cast<void*>(library.base + symbol.st_value);
  }
  return nullptr;
}

void* requireSymbol(void* address, const std::string& name) {
  if (!address) throw Unsupported("The library of Mesos " + version() + " has no " + name);
  return address;
}

}  // namespace

std::string version() {
  std::string release;
  std::ifstream file(folder() / "VERSION");
  if (!(file >> release)) throw notLoadable((folder() / "VERSION").string() + " is missing");
  return release;
}

void* lookup(const std::string& start, const std::string& end) {
  // Cache the results, because a search scans up to 166,000 names. The cache is never freed, because Mesos' threads
  // outlive main().
  static auto& cache = *new std::map<std::pair<std::string, std::string>, void*>;
  static std::mutex mutex;
  std::lock_guard lock(mutex);
  auto found = cache.find({start, end});
  if (found == cache.end()) found = cache.emplace(std::pair(start, end), search(start, end)).first;
  return found->second;
}

void* find(const std::string& start, const std::string& end) {
  return requireSymbol(lookup(start, end), start + "..." + end);
}

void* findExact(const std::string& name) { return requireSymbol(dlsym(loaded().handle, name.c_str()), name); }

}  // namespace library

// Returns the error from loading the Mesos library, or null on success. Called by check.c.
extern "C" __attribute__((visibility("default"))) const char* mesos_matrix_load_error() {
  try {
    library::loaded();
    return nullptr;
  } catch (const std::exception& error) {
    return strdup(error.what());
  }
}
