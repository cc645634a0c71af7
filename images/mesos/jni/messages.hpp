// Converts serialised protobuf messages to and from the release's C++ classes. We never need to
// know their fields, so one release's jar works with another release's library.
#pragma once

#include <string>
#include <vector>

using Bytes = std::string;

// The memory layout of a std::vector of messages.
struct MessageVector {
  char* begin = nullptr;
  char* end = nullptr;
  char* capacity = nullptr;
};

// An array of messages. `type` is relative to "mesos::", such as "scheduler::OfferConstraints".
class Messages {
 public:
  Messages(const std::string& type, const std::vector<Bytes>& contents);
  Messages(const Messages&) = delete;
  Messages& operator=(const Messages&) = delete;
  ~Messages();

  const MessageVector* all() const { return &vector; }
  void* first() const { return vector.begin; }

 private:
  void destroy();

  void* destructor;
  size_t size;
  std::vector<char> memory;
  MessageVector vector;
};

struct Message : Messages {
  Message(const std::string& type, const Bytes& content) : Messages(type, {content}) {}
};

Bytes serialized(const void* message);
std::vector<Bytes> serialized(const std::string& type, const MessageVector& messages);
