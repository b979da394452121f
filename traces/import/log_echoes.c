/* log_echoes.c - see log_echoes.h. */
#include "traces/import/log_echoes.h"

#include "sim/base/hash.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"

enum { SEARCHED_LINES_MAX = 256 }; /* from the first one that is not older */

static bool has_line(const log_echoes *seen, int64_t us, uint64_t hash)
{
    size_t first = 0;
    SIM_LOWER_BOUND(first, seen->n, seen->at[first].latest_us < us);
    for (size_t i = first; i < seen->n && i < first + SEARCHED_LINES_MAX; i++)
        if (seen->at[i].hash == hash)
            return true;
    return false;
}

static uint64_t hash_of(uint64_t seed, log_span text)
{
    return text.len ? sim_hash_bytes(seed, text.at, text.len) : seed;
}

bool log_is_echo(log_echoes *seen, const log_line *line, log_stamp stamp, uint64_t section)
{
    const bool continues_record = !stamp.form && seen->n;
    if (continues_record)
        stamp.us = seen->previous_us;
    else if (stamp.form < STAMP_NO_YEAR) /* a time of day returns every day */
        return false;
    seen->previous_us = stamp.us;
    const uint64_t writer =
        hash_of(hash_of(hash_of(section, line->host), line->program), line->process);
    const uint64_t hash = hash_of(sim_hash_mix(writer, (uint64_t)stamp.us), line->text);
    int64_t latest_us = seen->n ? seen->at[seen->n - 1].latest_us : INT64_MIN;
    if (stamp.us <= latest_us) {
        /* Within a whole second, a server may well write the same line twice. */
        const bool goes_back = stamp.us < latest_us && writer == seen->latest_writer;
        const bool may_be_echo =
            seen->follows_echo || (!continues_record && (!stamp.whole_seconds || goes_back));
        if (may_be_echo && has_line(seen, stamp.us, hash)) {
            seen->follows_echo = true;
            return true;
        }
    }
    seen->follows_echo = false;
    const bool begins_anew = !line->host.len && stamp.us + LOG_SECOND <= latest_us;
    if (begins_anew)
        seen->n = 0;
    if (begins_anew || stamp.us > latest_us) {
        latest_us = stamp.us;
        seen->latest_writer = writer;
    }
    SIM_APPEND(seen->at, seen->n, seen->capacity, (log_seen_line){latest_us, hash});
    return false;
}
