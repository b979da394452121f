# shellcheck shell=bash
# stages.sh - times the stages of a script, and ends the script with a summary however it ends.
# Source it after common.sh.  A script hands its stages on with: WAVETANK_STAGES=$STAGES exec …
STAGES=${WAVETANK_STAGES:-$(mktemp)}
unset WAVETANK_STAGES # the tests of these scripts must not add to this file
stage_title='' stage_folder='' stage_start=0
LEFT_OUT='' # a sentence for the summary

end_stage() { # EXIT_CODE
    local seconds=$((SECONDS - stage_start))
    printf '%d\t%d\t%s\t%s\n' "$seconds" "$1" "$stage_title" "$stage_folder" >>"$STAGES"
    # Also at once: a CI system that kills the run leaves no time for the summary.
    echo "-- $stage_title: $seconds s"
    stage_title='' stage_folder=''
}

# stage TITLE COMMAND… : runs the command in a subshell, and fails if it fails.
stage() {
    local code=0
    stage_title=$1 stage_start=$SECONDS
    shift
    say "$stage_title"
    ("$@") || code=$?
    end_stage $code
    [ $code -eq 0 ]
}

# test_stage TITLE FOLDER [OPTION…] : runs tests of a build folder.  The summary counts their cases.
# It needs builds.sh.
test_stage() {
    local title=$1
    stage_folder=$2
    shift 2
    rm -f "$stage_folder"/meson-logs/{testlog*.json,pytest.junit.xml}
    stage "$title" meson test -C "$stage_folder" --no-rebuild --print-errorlogs "${TIMED[@]}" "$@"
}

summarize() {
    local code=$? verdict=0
    [ -z "$stage_title" ] || end_stage 130
    if command -v python3 >/dev/null; then
        python3 -B "$ROOT/tools/testing/summary.py" "$STAGES" "$LEFT_OUT" || verdict=$?
    else # installing it was the stage that failed
        echo "0 passed, 1 failed, 0 skipped"
        verdict=1
    fi
    rm -f "$STAGES"
    exit $((code ? code : verdict))
}
trap summarize EXIT
