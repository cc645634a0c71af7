#!/bin/bash
# Succeeds once the scheduler has subscribed. The image has no curl, and Python is slow to start.
set -euo pipefail
exec 3<>/dev/tcp/127.0.0.1/8080
printf 'GET /tasks HTTP/1.0\r\n\r\n' >&3
response=$(cat <&3)
[[ $response == "HTTP/1.0 200 "* ]]
