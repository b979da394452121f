/* log_time.h - finds time stamps in text, and completes those without a year or date. */
#ifndef TRACES_IMPORT_LOG_TIME_H
#define TRACES_IMPORT_LOG_TIME_H
#include "traces/import/log_pattern.h"

#define LOG_SECOND INT64_C(1000000)
#define LOG_MINUTE (60 * LOG_SECOND)
#define LOG_DAY    (1440 * LOG_MINUTE)

/* How much a stamp says, as a scale: nothing, a time of day, also month and day, also the year.
 */
enum { STAMP_NONE, STAMP_TIME, STAMP_NO_YEAR, STAMP_FULL };

typedef struct log_stamp {
    int64_t us; /* as written, since 1970; a missing year counts as 2000, a missing date as 0 */
    int16_t zone_minutes;
    uint8_t form; /* STAMP_ */
    bool has_zone, whole_seconds;
} log_stamp;

/* The pattern that log_stamp_find() needs. The caller frees it. */
log_pattern *log_stamp_pattern(void);
/* Returns the first stamp, and its place in *where. Its form is STAMP_NONE if there is none. */
log_stamp log_stamp_find(log_pattern *pattern, log_span text, log_span *where);
/* Reads seconds, milliseconds, microseconds or nanoseconds since 1970. */
log_stamp log_stamp_of_epoch(log_span number);
/* The units of a count, as the number of decimals that lead down to a microsecond. */
enum { LOG_COUNT_MS = 3, LOG_COUNT_SECONDS = 6 };
/* Reads a time since the start, such as "12.5", as a time of day. */
log_stamp log_stamp_of_count(log_span number, size_t unit_decimals);
/* Reads a duration as Go writes it, such as "1h2m3.5s" or "500ms". 0: it is none. */
uint64_t log_duration_us(log_span text);
/* The stamp's time, with the missing parts chosen so that it is nearest to `near_us`. */
int64_t log_stamp_near(log_stamp stamp, int64_t near_us);
/* The stamp's time in the given year. The stamp has no year of its own. */
int64_t log_stamp_in_year(log_stamp stamp, int year);
/* Whether a stamp without a year is on February 29. */
bool log_stamp_is_leap_day(log_stamp stamp);
/* The stamp without the parts that this form does not have. */
log_stamp log_stamp_reduce(log_stamp stamp, uint8_t form);
/* Reads "Z", "UTC", "+02", "+0200" or "+02:00". */
[[nodiscard]] bool log_zone_read(log_span text, int16_t *minutes);
/* Reads a date, a time of day or both, as a person types them. Missing digits make the first
 * microsecond of that day, minute or second, or the last one. */
[[nodiscard]] bool log_stamp_read(const char *text, bool last, log_stamp *out);

#endif
