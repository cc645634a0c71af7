// A thread that runs jobs one at a time, like a libprocess actor, so that a framework never gets two callbacks at once.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <thread>

using Seconds = std::chrono::duration<double>;

inline void logMessage(const std::string& line) { fprintf(stderr, "libmesos: %s\n", line.c_str()); }

// Runs a job and logs any exception, because an uncaught exception on a thread would terminate the JVM.
inline void logErrors(const std::function<void()>& job) {
  try {
    job();
  } catch (const std::exception& error) {
    logMessage(error.what());
  }
}

inline void inBackground(std::function<void()> job) { std::thread(logErrors, std::move(job)).detach(); }

class Worker {
 public:
  Worker() : thread([this] { work(); }) {}
  ~Worker() { finish(); }

  void post(std::function<void()> job, Seconds delay = {}) {
    delay = std::min(delay, Seconds(std::chrono::years(100)));  // The clock overflows at 292 years.
    std::lock_guard lock(mutex);
    jobs.emplace(Clock::now() + std::chrono::duration_cast<Clock::duration>(delay), std::move(job));
    changed.notify_one();
  }

  // Waits for the running job to finish and discards the queued jobs.
  void finish() {
    {
      std::lock_guard lock(mutex);
      finished = true;
      changed.notify_one();
    }
    if (thread.joinable()) thread.join();
  }

 private:
  using Clock = std::chrono::steady_clock;

  void work() {
    while (std::function<void()> job = next()) logErrors(job);
  }

  std::function<void()> next() {
    std::unique_lock lock(mutex);
    while (!finished) {
      if (jobs.empty())
        changed.wait(lock);
      else if (jobs.begin()->first > Clock::now())
        changed.wait_until(lock, Clock::time_point(jobs.begin()->first));
      else
        return jobs.extract(jobs.begin()).mapped();
    }
    return nullptr;
  }

  std::mutex mutex;
  std::condition_variable changed;
  std::multimap<Clock::time_point, std::function<void()>> jobs;
  bool finished = false;
  std::thread thread;
};
