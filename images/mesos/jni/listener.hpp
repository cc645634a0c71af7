// Calls the framework's Scheduler or Executor from a native thread.
#pragma once

#include <functional>

#include "java.hpp"

namespace java {

// A callback argument. Its Java value is created lazily, once the thread is attached to the JVM.
struct Argument {
  std::string signature;
  std::function<jvalue()> make;

  static Argument message(const std::string& className, const std::string& content);
  static Argument messages(const std::string& className, const std::vector<std::string>& contents);
  static Argument text(const std::string& text);
  static Argument bytes(const std::string& bytes);
  static Argument number(int number);
};

class Listener {
 public:
  // `driver` is passed as the first argument of every callback; `driverInterface` names its Java type.
  Listener(jobject target, jobject driver, const std::string& driverInterface);
  Listener(const Listener&) = delete;
  ~Listener();

  // Calls the framework. If the callback throws, prints the exception and returns false.
  bool notify(const char* callback, const std::vector<Argument>& arguments = {}) const;

 private:
  // These references are weak so that the driver can be garbage-collected. The driver keeps the target alive.
  jweak target, driver;
  std::string driverSignature;
};

}  // namespace java
