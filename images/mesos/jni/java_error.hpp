#pragma once

#include <stdexcept>
#include <string>

// An error that is rethrown to the framework as a Java
// exception of class `javaClass`.
struct JavaError : std::runtime_error {
  const char* javaClass;

  explicit JavaError(const std::string& reason, const char* javaClass = "java/lang/IllegalStateException")
      : std::runtime_error(reason), javaClass(javaClass) {}
};

struct Unsupported : JavaError {
  explicit Unsupported(const std::string& reason) : JavaError(reason, "java/lang/UnsupportedOperationException") {}
};
