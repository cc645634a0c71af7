/** The source of a small HTTP server. On SIGTERM it finishes its open connections before it exits. */
const program = `
import http.server, os, signal, socketserver, sys, threading

class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", str(len(sys.argv[1])))
        self.end_headers()
        self.wfile.write(sys.argv[1].encode())

    def log_message(self, *args):
        pass

class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128

with Server(("", int(os.environ["PORT0"])), Answer) as server:
    signal.signal(signal.SIGTERM, lambda *args: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
`;

/**
 * Returns the command and environment of an app that gives the same response to every request. The app needs
 * Python, which real Mesos images include.
 * @param answer the response, which may refer to the task's environment variables in shell syntax
 */
export function webTask(
  answer: string,
  env: Readonly<Record<string, string>> = {},
): { cmd: string; env: object } {
  return { cmd: `exec python3 -c "$PROGRAM" "${answer}"`, env: { PROGRAM: program, ...env } };
}
