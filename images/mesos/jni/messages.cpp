#include "messages.hpp"

#include "library.hpp"
#include "java_error.hpp"

namespace {

// The constructor ("C1") or destructor ("D1") of a class.
void* specialMember(const std::string& type, const char* which) {
  std::string name = "_ZN5mesos";
  for (size_t from = 0; from < type.size();) {
    std::string part = type.substr(from, type.find("::", from) - from);
    name += std::to_string(part.size()) + part;
    from += part.size() + 2;
  }
  return library::findExact(name + which + "Ev");
}

// Measures a message class, whose size varies between releases and is not recorded in any symbol. The constructor
// sets every member, so we run it on memory filled with a pattern and find the last word that changed.
size_t sizeOf(const std::string& type) {
  const uint64_t pattern = 0xa5a5a5a5a5a5a5a5;
  std::vector<uint64_t> words(256, pattern);
  library::call(specialMember(type, "C1"), words.data());
  size_t used = words.size();
  while (used > 1 && words[used - 1] == pattern) used--;
  library::call(specialMember(type, "D1"), words.data());
  return used * sizeof pattern;
}

}  // namespace

Messages::Messages(const std::string& type, const std::vector<Bytes>& contents)
    : destructor(specialMember(type, "D1")), size(sizeOf(type)), memory(size * contents.size()) {
  // Use the parser that checks required fields, because the driver aborts when it serialises an incomplete message.
  static void* const parse = library::findExact("_ZN6google8protobuf11MessageLite14ParseFromArrayEPKvi");
  void* constructor = specialMember(type, "C1");
  vector = {memory.data(), memory.data(), memory.data() + memory.size()};
  for (const Bytes& content : contents) {
    char* message = vector.end;
    library::call(constructor, message);
    vector.end += size;
    if (!library::call<bool>(parse, message, content.data(), static_cast<int>(content.size()))) {
      destroy();
      throw JavaError("This " + type + " lacks a field that Mesos " + library::version() + " requires",
                    "java/lang/IllegalArgumentException");
    }
  }
}

Messages::~Messages() { destroy(); }

void Messages::destroy() {
  for (char* message = vector.begin; message != vector.end; message += size) library::call(destructor, message);
}

Bytes serialized(const void* message) {
  static void* const write = library::findExact("_ZNK6google8protobuf11MessageLite24SerializePartialAsStringB5cxx11Ev");
  return library::call<Bytes>(write, message);
}

std::vector<Bytes> serialized(const std::string& type, const MessageVector& messages) {
  std::vector<Bytes> contents;
  size_t size = sizeOf(type);
  for (char* message = messages.begin; message != messages.end; message += size)
    contents.push_back(serialized(message));
  return contents;
}
