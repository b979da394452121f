/* log_time.c - see log_time.h. */
#include "traces/import/log_time.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define MONTHS "Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec"
#define YEAR   "(?<year>19[7-9]\\d|2[01]\\d\\d)"
enum { LEAP_YEAR = 2000 };

log_pattern *log_stamp_pattern(void)
{
    return log_pattern_new(
        "(?<!\\d)(?:" YEAR "[-/.](?<month>\\d\\d)[-/.](?<day>\\d\\d)[T _\\t-]"
        "|(?<day>\\d\\d?)[-/ ](?<name>" MONTHS ")[-/ ]" YEAR "[ :]"
        "|(?<name>" MONTHS ")[a-z]* +(?<day>\\d\\d?)(?:st|nd|rd|th)?,? (?:" YEAR ",? (?:@ )?)?"
        /* klog, glog and CockroachDB */
        "|\\b[IWEF](?:" YEAR "|(?<year>[1-6]\\d))?(?<month>\\d\\d)(?<day>\\d\\d) )?"
        "(?<hour>[01]?\\d|2[0-3]):(?<minute>[0-5]\\d):(?<second>[0-5]\\d|60)"
        "(?:[.,](?<fraction>\\d+))?(?: (?<half>[AP])M)?"
        "(?:(?<zone>Z|[-+]\\d\\d(?::?\\d\\d)?)| (?<zone>UTC|GMT|[-+]\\d\\d:?\\d\\d)\\b)?"
        "|^\\[?(?<epoch>1\\d{9}(?:\\.\\d+|(?:\\d{3}){0,3})|1\\.\\d+e\\+09)[\\]\\s]",
        NULL);
}

/* The first `digits` digits as a number. Zeros fill a shorter text, and a point is skipped. */
static int64_t leading_digits(log_span text, size_t digits)
{
    int64_t value = 0;
    for (size_t i = 0; digits; digits--) {
        i += i < text.len && text.at[i] == '.';
        value = 10 * value +
                (i < text.len && isdigit((uint8_t)text.at[i]) ? text.at[i++] - '0' : 0);
    }
    return value;
}

static int number_in(const log_pattern *pattern, const char *group)
{
    const log_span text = log_pattern_group(pattern, group);
    return (int)leading_digits(text, text.len);
}

/* Counts years from March, so that a leap day is the last day of its year. */
static int64_t date_us(int year, int month, int day)
{
    year -= month <= 2;
    const int day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    return (365 * year + year / 4 - year / 100 + year / 400 + day_of_year - 719468) * LOG_DAY;
}

bool log_zone_read(log_span text, int16_t *minutes)
{
    const char *s = text.at;
    *minutes = 0;
    if (text.len < 3 || (*s != '+' && *s != '-'))
        return (text.len == 1 && *s == 'Z') ||
               (text.len == 3 && (memcmp(s, "UTC", 3) == 0 || memcmp(s, "GMT", 3) == 0));
    for (size_t i = 1; i < text.len; i++)
        if (i == 3 && text.len == 6 ? s[i] != ':' : !isdigit((uint8_t)s[i]))
            return false;
    const int64_t hours = leading_digits((log_span){s + 1, 2}, 2);
    const int64_t rest = text.len > 3 ? leading_digits((log_span){s + text.len - 2, 2}, 2) : 0;
    *minutes = (int16_t)((*s == '-' ? -1 : 1) * (60 * hours + rest));
    return text.len != 4 && text.len <= 6 && hours <= 14 && rest < 60;
}

static size_t whole_digits(log_span number)
{
    size_t whole = 0;
    while (whole < number.len && isdigit((uint8_t)number.at[whole]))
        whole++;
    return whole;
}

log_stamp log_stamp_of_count(log_span number, size_t digits)
{
    const size_t whole = whole_digits(number);
    if (!whole || whole > 9 || (whole < number.len && number.at[whole] != '.'))
        return (log_stamp){0};
    return (log_stamp){leading_digits(number, whole + digits) % LOG_DAY, .form = STAMP_TIME};
}

log_stamp log_stamp_of_epoch(log_span number)
{
    const size_t whole = whole_digits(number);
    if (whole % 3 != 1 || (whole < 10 && !memmem(number.at, number.len, "e+09", 4)))
        return (log_stamp){0};
    return (log_stamp){leading_digits(number, 16), 0, STAMP_FULL, true, number.len == 10};
}

/* Returns the microseconds of the unit that begins the text, and sets its length. 0: none. */
static uint64_t unit_us(log_span text, size_t *len)
{
    static const struct {
        const char *name;
        uint64_t us;
    } units[] = {{"ms", 1000},      {"us", 1},         {"µs", 1},
                 {"s", LOG_SECOND}, {"m", LOG_MINUTE}, {"h", 60 * LOG_MINUTE}};
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        *len = strlen(units[i].name);
        if (*len <= text.len && memcmp(text.at, units[i].name, *len) == 0)
            return units[i].us;
    }
    return 0;
}

uint64_t log_duration_us(log_span text)
{
    /* For a peer that has never answered, Go gives its longest duration: 2562047h47m16.85s. */
    enum { DIGITS_MAX = 6, PARTS_MAX = 4, FRACTION_DIGITS = 6 };
    uint64_t sum_us = 0;
    for (size_t parts = 0, len; text.len; text = (log_span){text.at + len, text.len - len}) {
        const size_t whole = whole_digits(text);
        size_t end = whole;
        if (end < text.len && text.at[end] == '.')
            for (end++; end < text.len && isdigit((uint8_t)text.at[end]);)
                end++;
        const uint64_t us = unit_us((log_span){text.at + end, text.len - end}, &len);
        if (!us || !whole || whole > DIGITS_MAX || ++parts > PARTS_MAX)
            return 0;
        const log_span fraction = {text.at + whole, end - whole};
        sum_us += us * (uint64_t)leading_digits(text, whole) +
                  us * (uint64_t)leading_digits(fraction, FRACTION_DIGITS) / 1000000;
        len += end;
    }
    return sum_us;
}

log_stamp log_stamp_find(log_pattern *pattern, log_span text, log_span *where)
{
    *where = (log_span){text.at, 0};
    if (log_pattern_match(pattern, text, 0) != LOG_MATCH)
        return (log_stamp){0};
    *where = log_pattern_matched(pattern);
    const log_span epoch = log_pattern_group(pattern, "epoch");
    if (epoch.len)
        return log_stamp_of_epoch(epoch);
    static const char months[] = MONTHS;
    const log_span name = log_pattern_group(pattern, "name");
    const log_span half = log_pattern_group(pattern, "half");
    const log_span fraction = log_pattern_group(pattern, "fraction");
    const int written_year = number_in(pattern, "year"), day = number_in(pattern, "day");
    const int year = written_year && written_year < 100 ? 2000 + written_year : written_year;
    int month = number_in(pattern, "month"), hour = number_in(pattern, "hour");
    if (name.len)
        month = 1 + (int)((const char *)memmem(months, sizeof months, name.at, 3) - months) / 4;
    if (half.len)
        hour = hour % 12 + (*half.at == 'P' ? 12 : 0);
    log_stamp stamp = {(60 * hour + number_in(pattern, "minute")) * LOG_MINUTE +
                           number_in(pattern, "second") * LOG_SECOND +
                           leading_digits(fraction, 6),
                       .form = STAMP_TIME, .whole_seconds = !fraction.len};
    stamp.has_zone = log_zone_read(log_pattern_group(pattern, "zone"), &stamp.zone_minutes);
    if (!month && !day)
        return stamp;
    const int64_t midnight_us = date_us(year ? year : LEAP_YEAR, month, day);
    stamp.us += midnight_us;
    stamp.form = year ? STAMP_FULL : STAMP_NO_YEAR;
    const bool exists =
        month >= 1 && month <= 12 && day >= 1 &&
        midnight_us < date_us((year ? year : LEAP_YEAR) + month / 12, month % 12 + 1, 1);
    return exists ? stamp : (log_stamp){0};
}

int64_t log_stamp_in_year(log_stamp stamp, int year)
{
    const int month = stamp.us < date_us(LEAP_YEAR, 3, 1) ? 1 : 3;
    return stamp.us - date_us(LEAP_YEAR, month, 1) + date_us(year, month, 1);
}

bool log_stamp_is_leap_day(log_stamp stamp)
{
    return stamp.us / LOG_DAY == date_us(LEAP_YEAR, 2, 29) / LOG_DAY;
}

int64_t log_stamp_near(log_stamp stamp, int64_t near_us)
{
    if (stamp.form == STAMP_NONE || stamp.form == STAMP_FULL)
        return stamp.form == STAMP_FULL ? stamp.us : near_us;
    if (stamp.form == STAMP_TIME)
        return stamp.us + (near_us - stamp.us + LOG_DAY / 2) / LOG_DAY * LOG_DAY;
    const int about = 1970 + (int)(near_us / LOG_DAY * 4 / 1461);
    int64_t best = log_stamp_in_year(stamp, about);
    for (int year = about - 1; year <= about + 1; year += 2)
        if (year >= 1970 && year < 2200 &&
            llabs(log_stamp_in_year(stamp, year) - near_us) < llabs(best - near_us))
            best = log_stamp_in_year(stamp, year);
    return best;
}

bool log_stamp_read(const char *text, bool last, log_stamp *out)
{
    const char *colon = strchr(text, ':');
    const size_t cut = colon ? (size_t)(colon - text) + strnlen(colon, 3) : strlen(text);
    sim_text whole = {0};
    log_span where;
    sim_text_add(&whole, text, cut);
    if (!colon)
        sim_text_put(&whole, last ? " 23:59" : " 00:00");
    if (text[cut] != ':')
        sim_text_put(&whole, last ? ":59" : ":00");
    sim_text_put(&whole, text + cut);
    log_pattern *pattern = log_stamp_pattern();
    *out = log_stamp_find(pattern, (log_span){whole.at, whole.len}, &where);
    if (last && out->form) {
        int64_t unit = LOG_SECOND;
        for (size_t n = log_pattern_group(pattern, "fraction").len; n && unit > 1; n--)
            unit /= 10;
        out->us += unit - 1;
    }
    const bool valid = out->form && where.len == whole.len;
    log_pattern_free(pattern);
    sim_text_free(&whole);
    return valid;
}

log_stamp log_stamp_reduce(log_stamp stamp, uint8_t form)
{
    if (stamp.form <= form)
        return stamp;
    int year = 1970;
    while (date_us(year + 1, 1, 1) <= stamp.us)
        year++;
    const int month = stamp.us < date_us(year, 3, 1) ? 1 : 3;
    stamp.us += date_us(LEAP_YEAR, month, 1) - date_us(year, month, 1);
    stamp.us = form == STAMP_NO_YEAR ? stamp.us : stamp.us % LOG_DAY;
    stamp.form = form;
    return stamp;
}
