#!/bin/sh
# web.sh - the C side of the web view, without a browser. The page is tested in tests/ui.
set -eu
python3 -B "$(dirname "$0")/../ui/test_model.py"
export PYTHONPATH
PYTHONPATH=$(dirname "$0")/../support
python3 -B "$(dirname "$0")/../ui/test_watch.py"
exec python3 -B "$(dirname "$0")/../ui/test_shared.py"
