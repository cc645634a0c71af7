#include "wire.hpp"

#include <array>
#include <bit>
#include <random>
#include <string_view>

#include "java_error.hpp"

namespace wire {
namespace {

enum Kind { VARINT = 0, EIGHT_BYTES = 1, LENGTH_DELIMITED = 2, FOUR_BYTES = 5 };

std::string varint(uint64_t value) {
  std::string bytes;
  for (; value > 0x7f; value >>= 7) bytes += static_cast<char>(value | 0x80);
  return bytes + static_cast<char>(value);
}

std::string take(std::string_view& rest, uint64_t count) {
  if (count > rest.size()) throw JavaError("A protobuf message is truncated");
  std::string taken(rest.substr(0, count));
  rest.remove_prefix(count);
  return taken;
}

uint64_t takeVarint(std::string_view& rest) {
  uint64_t value = 0;
  for (int shift = 0; shift < 64; shift += 7) {
    uint64_t byte = static_cast<unsigned char>(take(rest, 1)[0]);
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) break;
  }
  return value;
}

}  // namespace

std::string field(int number, const std::string& content) {
  return varint(number << 3 | LENGTH_DELIMITED) + varint(content.size()) + content;
}

std::string integer(int number, int64_t value) { return varint(number << 3 | VARINT) + varint(value); }

std::string real(int number, double value) {
  return varint(number << 3 | EIGHT_BYTES) + std::string(std::bit_cast<std::array<char, 8>>(value).data(), 8);
}

std::string uuid() {
  std::random_device random;
  std::string bytes;
  while (bytes.size() < 16) bytes += static_cast<char>(random());
  // Set the version bits, because Mesos
  // rejects a UUID without them.
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return bytes;
}

Reader::Reader(const std::string& message) {
  for (std::string_view rest = message; !rest.empty();) {
    uint64_t tag = takeVarint(rest);
    Field field{static_cast<int>(tag >> 3), 0, ""};
    switch (tag & 7) {
      case VARINT: field.integer = takeVarint(rest); break;
      case EIGHT_BYTES: field.content = take(rest, 8); break;
      case FOUR_BYTES: field.content = take(rest, 4); break;
      case LENGTH_DELIMITED: field.content = take(rest, takeVarint(rest)); break;
      default: throw JavaError("A protobuf message is malformed");
    }
    fields.push_back(std::move(field));
  }
}

std::vector<std::string> Reader::all(int number) const {
  std::vector<std::string> contents;
  for (const Field& field : fields) {
    if (field.number == number) contents.push_back(field.content);
  }
  return contents;
}

std::optional<std::string> Reader::find(int number) const {
  std::vector<std::string> contents = all(number);
  return contents.empty() ? std::nullopt : std::optional(contents.back());
}

uint64_t Reader::integer(int number) const {
  uint64_t value = 0;
  for (const Field& field : fields) {
    if (field.number == number) value = field.integer;
  }
  return value;
}

}  // namespace wire
