// A minimal protobuf encoder and decoder for wrapping and unwrapping messages. Only Java and Mesos read the
// payloads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace wire {

// Each function encodes one field. Concatenate fields to build a message. If a field occurs twice, the last
// value wins.
std::string field(int number, const std::string& content);
std::string integer(int number, int64_t value);
std::string real(int number, double value);

// Encodes a message that has a single string field, such as TaskID.
inline std::string id(const std::string& value) { return field(1, value); }

// The 16 bytes of a random UUID.
std::string uuid();

class Reader {
 public:
  explicit Reader(const std::string& message);

  std::vector<std::string> all(int number) const;
  std::optional<std::string> find(int number) const;
  std::string operator[](int number) const { return find(number).value_or(""); }
  uint64_t integer(int number) const;

 private:
  struct Field {
    int number;
    uint64_t integer;
    std::string content;
  };
  std::vector<Field> fields;
};

}  // namespace wire
