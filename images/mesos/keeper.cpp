// PID 1 of a Mesos container. It runs one program, and can swap it for another without stopping the
// container, which would kill an agent's tasks.
//
//   mesos-keeper PROGRAM [FLAG...]
//       runs the program, and exits when it does
//   mesos-keeper --use LIBRARY PROGRAM [FLAG...]
//       run through docker exec: switches to PROGRAM, which loads Mesos from
//       the folder LIBRARY (pass an empty string to use the image's release)
//   mesos-keeper --shown
//       prints the current --use arguments, each terminated by a NUL byte, or
//       nothing if the container still runs its original command
//
// The choice is stored in a file in the container, so it survives a restart.

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

namespace fs = std::filesystem;
using std::string;

static const fs::path FOLDER = "/run/mesos-keeper";
static const fs::path CHOICE_FILE = FOLDER / "chosen";
static const fs::path PID_FILE = FOLDER / "process";
// The path at which the Mesos programs look for the library and its VERSION file.
static const fs::path LIBRARY = "/usr/lib/mesos/release";
static const char* const DEFAULT_LIBRARY = "original";

static string read(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

// Writes atomically, so that readers never see a partly written file.
static void write(const fs::path& path, const string& text) {
  fs::create_directories(path.parent_path());
  fs::path temporary = path.string() + ".new";
  std::ofstream(temporary, std::ios::binary) << text;
  fs::rename(temporary, path);
}

static string joinArguments(char** args) {
  string text;
  for (; *args; args++) text.append(*args).push_back('\0');
  return text;
}

static void useLibrary(const string& folder) {
  fs::path temporary = LIBRARY.string() + ".new";
  fs::remove(temporary);
  fs::create_symlink(folder.empty() ? DEFAULT_LIBRARY : folder, temporary);
  fs::rename(temporary, LIBRARY);
}

static pid_t program = 0;
static volatile sig_atomic_t stopping = 0;

static void forwardSignal(int signal) {
  if (signal == SIGTERM || signal == SIGINT || signal == SIGQUIT) stopping = 1;
  if (program > 0) kill(program, signal);
}

static pid_t start(string choice) {
  std::vector<char*> args;
  for (size_t offset = 0; offset < choice.size(); offset += strlen(&choice[offset]) + 1)
    args.push_back(&choice[offset]);
  args.push_back(nullptr);
  useLibrary(args[0]);
  pid_t child = fork();
  if (child != 0) return child;
  execvp(args[1], &args[1]);
  std::cerr << args[1] << ": " << strerror(errno) << std::endl;
  _exit(127);
}

// Waits for the program to exit, and reaps orphaned processes in the meantime.
static int waitForProgram() {
  for (;;) {
    int status;
    pid_t exited = wait(&status);
    if (exited == program) return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    if (exited < 0 && errno == ECHILD) return 1;
  }
}

static int supervise(char** args) {
  const string original = string(1, '\0') + joinArguments(args);
  for (int signal : {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2}) ::signal(signal, forwardSignal);
  // Remove the old pid file, because after a restart its pid may belong to another process.
  fs::remove(PID_FILE);
  auto readChoice = [&] { return fs::exists(CHOICE_FILE) ? read(CHOICE_FILE) : original; };
  for (;;) {
    string current = readChoice();
    program = start(current);
    write(PID_FILE, std::to_string(program));
    // A request to stop, or a switch to another program, may have arrived before the pid was recorded.
    if (program > 0 && (stopping || readChoice() != current)) kill(program, SIGKILL);
    int code = waitForProgram();
    program = 0;
    if (stopping) return code;
    if (readChoice() != current) continue;
    // If the program fails after a switch, keep the container running: it holds the agent's tasks
    // and is needed for a rollback. If there was no switch, exit as usual, so that the engine
    // restarts the container and counts the restart.
    if (!fs::exists(CHOICE_FILE)) return code;
    std::cerr << "mesos-keeper: " << &current[strlen(current.c_str()) + 1] << " ended with exit code " << code
              << "; restarting it" << std::endl;
    sleep(1);
  }
}

static int use(char** args) {
  write(CHOICE_FILE, joinArguments(args));
  // Use SIGKILL, which leaves the tasks running. SIGUSR1 would make an agent kill its tasks first.
  pid_t running = atoi(read(PID_FILE).c_str());
  if (running > 1) kill(running, SIGKILL);
  // Wait for the old process to exit, because the caller may want to read its files.
  for (int tries = 0; running > 1 && kill(running, 0) == 0 && tries < 1000; tries++) usleep(10'000);
  return 0;
}

int main(int argc, char** argv) {
  string option = argc > 1 ? argv[1] : "";
  if (option == "--shown") {
    std::cout << read(CHOICE_FILE);
    return 0;
  }
  if (option == "--use" && argc > 3) return use(argv + 2);
  if (argc > 1 && option.compare(0, 2, "--") != 0) return supervise(argv + 1);
  std::cerr << "Use: mesos-keeper PROGRAM [FLAG...] | --use LIBRARY PROGRAM [FLAG...] | --shown" << std::endl;
  return 1;
}
