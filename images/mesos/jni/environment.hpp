// Agents configure their executors through environment variables.
#pragma once

#include <cstdlib>
#include <map>
#include <sstream>
#include <string>

#include "java_error.hpp"
#include "worker.hpp"

inline std::string environment(const char* name, const std::string& fallback) {
  const char* value = getenv(name);
  return value ? value : fallback;
}

inline std::string environment(const char* name) {
  if (!getenv(name))
    throw JavaError(std::string(name) + " is not set: an executor runs only when a Mesos agent starts it");
  return getenv(name);
}

// Reads a duration such as "15mins".
inline Seconds environmentDuration(const char* name, const std::string& fallback) {
  const std::map<std::string, double> units = {{"ns", 1e-9}, {"us", 1e-6},  {"ms", 1e-3},    {"secs", 1},
                                               {"mins", 60}, {"hrs", 3600}, {"days", 86400}, {"weeks", 604800}};
  std::string text = environment(name, fallback);
  size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
  auto unit = units.find(text.substr(digits));
  if (digits == 0 || unit == units.end()) throw JavaError(std::string(name) + " is not a duration: " + text);
  // Avoid strtod(), because it follows the JVM's locale, which may use a
  // decimal comma.
  double count = 0;
  std::istringstream(text.substr(0, digits)) >> count;
  return Seconds(count * unit->second);
}
