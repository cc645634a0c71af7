// PID 1 of a Mesos container. It runs one program, and can swap it for another without stopping the
// container, which would kill an agent's tasks.
//
//   mesos-keeper PROGRAM [FLAG...]
//       runs the program, and exits when it does
//   mesos-keeper --use LIBRARY PROGRAM [FLAG...]
//       called by docker exec: switches to this program, with the library in
//       the folder LIBRARY (empty for the image's own)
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
static const fs::path CHOSEN = FOLDER / "chosen";
static const fs::path PROCESS = FOLDER / "process";
// The path at which the Mesos programs look for the library and its VERSION file.
static const fs::path LIBRARY = "/usr/lib/mesos/release";
static const char* const OWN_LIBRARY = "original";

static string read(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

// Writes atomically, so that readers never see a partly written file.
static void write(const fs::path& path, const string& text) {
  fs::create_directories(path.parent_path());
  fs::path draft = path.string() + ".new";
  std::ofstream(draft, std::ios::binary) << text;
  fs::rename(draft, path);
}

static string joined(char** words) {
  string text;
  for (; *words; words++) text.append(*words).push_back('\0');
  return text;
}

static void useLibrary(const string& folder) {
  fs::path draft = LIBRARY.string() + ".new";
  fs::remove(draft);
  fs::create_symlink(folder.empty() ? OWN_LIBRARY : folder, draft);
  fs::rename(draft, LIBRARY);
}

static pid_t program = 0;
static volatile sig_atomic_t ending = 0;

static void pass(int signal) {
  if (signal == SIGTERM || signal == SIGINT || signal == SIGQUIT) ending = 1;
  if (program > 0) kill(program, signal);
}

static pid_t start(string choice) {
  std::vector<char*> words;
  for (size_t at = 0; at < choice.size(); at += strlen(&choice[at]) + 1) words.push_back(&choice[at]);
  words.push_back(nullptr);
  useLibrary(words[0]);
  pid_t child = fork();
  if (child != 0) return child;
  execvp(words[1], &words[1]);
  std::cerr << words[1] << ": " << strerror(errno) << std::endl;
  _exit(127);
}

// Waits for the program to exit, and reaps orphaned processes in the meantime.
static int waitForProgram() {
  for (;;) {
    int status;
    pid_t ended = wait(&status);
    if (ended == program) return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    if (ended < 0 && errno == ECHILD) return 1;
  }
}

static int keep(char** words) {
  const string first = string(1, '\0') + joined(words);
  for (int signal : {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2}) ::signal(signal, pass);
  // Remove the old pid file, because after a restart its pid may belong to another process.
  fs::remove(PROCESS);
  auto chosen = [&] { return fs::exists(CHOSEN) ? read(CHOSEN) : first; };
  for (;;) {
    string now = chosen();
    program = start(now);
    write(PROCESS, std::to_string(program));
    // A request to stop, or a switch to another program, may have arrived before the pid was recorded.
    if (program > 0 && (ending || chosen() != now)) kill(program, SIGKILL);
    int code = waitForProgram();
    program = 0;
    if (ending) return code;
    if (chosen() != now) continue;
    // If the program fails after a switch, keep the container running: it holds the agent's tasks
    // and is needed for a rollback. If there was no switch, exit as usual, so that the engine
    // restarts the container and counts the restart.
    if (!fs::exists(CHOSEN)) return code;
    std::cerr << "mesos-keeper: " << &now[strlen(now.c_str()) + 1] << " ended with exit code " << code
              << "; restarting it" << std::endl;
    sleep(1);
  }
}

static int use(char** words) {
  write(CHOSEN, joined(words));
  // Use SIGKILL, which leaves the tasks running. SIGUSR1 would make an agent kill its tasks first.
  pid_t running = atoi(read(PROCESS).c_str());
  if (running > 1) kill(running, SIGKILL);
  // Wait for the old process to exit, because the caller may want to read its files.
  for (int tries = 0; running > 1 && kill(running, 0) == 0 && tries < 1000; tries++) usleep(10'000);
  return 0;
}

int main(int argc, char** argv) {
  string order = argc > 1 ? argv[1] : "";
  if (order == "--shown") {
    std::cout << read(CHOSEN);
    return 0;
  }
  if (order == "--use" && argc > 3) return use(argv + 2);
  if (argc > 1 && order.compare(0, 2, "--") != 0) return keep(argv + 1);
  std::cerr << "Use: mesos-keeper PROGRAM [FLAG...] | --use LIBRARY PROGRAM [FLAG...] | --shown" << std::endl;
  return 1;
}
