# Keeps each job's log and result for a state of the checkout, so that a run can be continued.

results_root=.tmp/ci
# The states whose logs are kept.
kept_states=10

# Sets `logs` to the folder of this commit. Uncommitted changes, or another TEST_SHARE, have a folder of their own.
open_results() {
  local changes
  changes=$({ git diff --binary HEAD && git ls-files -z --others --exclude-standard | xargs -0r cksum; } | cksum)
  logs=$results_root/$(git rev-parse --short=12 HEAD)-$TEST_SHARE
  [ -z "$(git status --porcelain)" ] || logs+=-changed-${changes%% *}
  mkdir -p "$logs" && touch "$logs" "$logs/results"
  find "$results_root" -mindepth 1 -maxdepth 1 -printf '%T@ %p\n' | sort -rn | tail -n +$((kept_states + 1)) |
    cut -d ' ' -f 2 | xargs -r rm -rf
}

log_of() { echo "$logs/${1//[ \/]/-}.log"; }

# Prints the job's results, the oldest first.
results_of() { awk -F '\t' -v job="$1" '$3 == job { print $1 }' "$logs/results"; }

has_passed() { [ "$(results_of "$1" | tail -n 1)" = passed ]; }

# A job's commands must be joined by &&, because `set -e` is off here.
run_jobs() {
  local job log name argument
  for job in "$@"; do
    log=$(log_of "$job")
    [ ! -e "$log" ] || mv --backup=numbered "$log" "${log%.log}.earlier.log"
    # An interrupted run must not leave an earlier pass as the job's result.
    printf 'stopped\t0\t%s\n' "$job" >> "$logs/results"
    {
      echo "=== $job"
      read -r name argument <<< "$job"
      started=$SECONDS result=passed
      "job_$name" "$argument" || result=FAILED
      printf '%s\t%d\t%s\n' "$result" $((SECONDS - started)) "$job" >> "$logs/results"
    } 2>&1 | tee "$log"
  done
}

# Prints the last result of every job that has run. A pass does not hide an earlier failure, which may be a flaky test.
summarize() {
  awk -F '\t' '
    !($3 in result) { jobs[++count] = $3 }
    { result[$3] = $1; seconds[$3] = $2; failures[$3] += $1 == "FAILED" }
    END {
      for (at = 1; at <= count; at++) {
        job = jobs[at]
        earlier = failures[job] - (result[job] == "FAILED")
        printf "%-7s %5d s  %s%s\n", result[job], seconds[job], job, earlier ? " (earlier failures: " earlier ")" : ""
      }
    }' "$logs/results"
}
