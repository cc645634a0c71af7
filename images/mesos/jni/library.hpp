// The published library of one Mesos release, in the folder "mesos" next to this binding. It is loaded on first use;
// executors never need it.
#pragma once

#include <string>

namespace library {

// The release, such as "1.11.0".
std::string version();

// The symbol whose mangled name has this prefix and suffix, or null if the release has none.
void* lookup(const std::string& start, const std::string& end = "");

// Like lookup(), but throws if the symbol is missing.
void* find(const std::string& start, const std::string& end = "");

// The symbol with exactly this name. Throws if it is missing.
void* findExact(const std::string& name);

// Calls a library function. For a method, pass the object as the first argument. Pass references as pointers.
template <class Result = void, class... Arguments>
Result call(void* function, Arguments... arguments) {
  return reinterpret_cast<Result (*)(Arguments...)>(function)(arguments...);
}

}  // namespace library
