/* log_time.c - reads the time stamps and durations of logs as microseconds. A stamp may lack
 * its year or its whole date, which is then chosen to fit a time nearby. */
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
        if (i < text.len && text.at[i] == '.')
            i++;
        value *= 10;
        if (i < text.len && isdigit((uint8_t)text.at[i]))
            value += text.at[i++] - '0';
    }
    return value;
}

static int number_in(const log_pattern *pattern, const char *group)
{
    const log_span text = log_pattern_group(pattern, group);
    return (int)leading_digits(text, text.len);
}

/* The date's midnight, since 1970. Counts years from March, so that a leap day is the last day
 * of its year. From March on, every five months have 153 days. */
static int64_t date_us(int year, int month, int day)
{
    enum { DAYS_BEFORE_1970 = 719468 }; /* from March 1 of the year 0 */
    if (month <= 2)
        year--;
    const int months_since_march = (month + 9) % 12;
    const int day_of_year = (153 * months_since_march + 2) / 5 + day - 1;
    const int leap_days = year / 4 - year / 100 + year / 400;
    return (365 * year + leap_days + day_of_year - DAYS_BEFORE_1970) * LOG_DAY;
}

bool log_zone_read(log_span text, int16_t *minutes)
{
    const char *s = text.at;
    *minutes = 0;
    if (text.len < 3 || (*s != '+' && *s != '-'))
        return (text.len == 1 && *s == 'Z') ||
               (text.len == 3 && (memcmp(s, "UTC", 3) == 0 || memcmp(s, "GMT", 3) == 0));
    for (size_t i = 1; i < text.len; i++) {
        const bool needs_colon = i == 3 && text.len == strlen("+02:00");
        if (needs_colon ? s[i] != ':' : !isdigit((uint8_t)s[i]))
            return false;
    }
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

log_stamp log_stamp_of_count(log_span number, size_t unit_decimals)
{
    const size_t whole = whole_digits(number);
    if (!whole || whole > 9 || (whole < number.len && number.at[whole] != '.'))
        return (log_stamp){0};
    return (log_stamp){.us = leading_digits(number, whole + unit_decimals) % LOG_DAY,
                       .form = STAMP_TIME};
}

/* Since 2001, the seconds have ten digits, and each finer unit has three more. So whatever the
 * unit is, the first 16 digits are the microseconds. That also holds for "1.7408e+09". */
log_stamp log_stamp_of_epoch(log_span number)
{
    enum { SECONDS_DIGITS = 10, US_DIGITS = 16 };
    const size_t whole = whole_digits(number);
    const bool fits_a_unit = whole % 3 == SECONDS_DIGITS % 3;
    if (!fits_a_unit || (whole < SECONDS_DIGITS && !memmem(number.at, number.len, "e+09", 4)))
        return (log_stamp){0};
    return (log_stamp){.us = leading_digits(number, US_DIGITS),
                       .form = STAMP_FULL,
                       .has_zone = true,
                       .whole_seconds = number.len == SECONDS_DIGITS};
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
    for (size_t parts = 0; text.len; parts++) { /* such as "2m" and "3.5s" */
        const size_t whole = whole_digits(text);
        size_t end = whole, unit_len;
        if (end < text.len && text.at[end] == '.')
            end += 1 + whole_digits((log_span){text.at + end + 1, text.len - end - 1});
        const uint64_t us = unit_us((log_span){text.at + end, text.len - end}, &unit_len);
        if (!us || !whole || whole > DIGITS_MAX || parts == PARTS_MAX)
            return 0;
        const log_span fraction = {text.at + whole, end - whole};
        sum_us += us * (uint64_t)leading_digits(text, whole) +
                  us * (uint64_t)leading_digits(fraction, FRACTION_DIGITS) / 1000000;
        text = (log_span){text.at + end + unit_len, text.len - end - unit_len};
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
    if (name.len) /* each name takes four bytes of MONTHS */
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
    /* Days are counted from January 1 or from March 1, so that no leap day lies in between. */
    const int month = stamp.us < date_us(LEAP_YEAR, 3, 1) ? 1 : 3;
    return stamp.us - date_us(LEAP_YEAR, month, 1) + date_us(year, month, 1);
}

bool log_stamp_is_leap_day(log_stamp stamp)
{
    return stamp.us / LOG_DAY == date_us(LEAP_YEAR, 2, 29) / LOG_DAY;
}

int64_t log_stamp_near(log_stamp stamp, int64_t near_us)
{
    if (stamp.form == STAMP_NONE)
        return near_us;
    if (stamp.form == STAMP_FULL)
        return stamp.us;
    if (stamp.form == STAMP_TIME)
        return stamp.us + (near_us - stamp.us + LOG_DAY / 2) / LOG_DAY * LOG_DAY;
    const int about =
        1970 + (int)(near_us / LOG_DAY * 4 / 1461); /* four years have 1461 days */
    int64_t best = log_stamp_in_year(stamp, about);
    for (int year = about - 1; year <= about + 1; year += 2)
        if (year >= 1970 && year < 2200 &&
            llabs(log_stamp_in_year(stamp, year) - near_us) < llabs(best - near_us))
            best = log_stamp_in_year(stamp, year);
    return best;
}

/* Inserts what is missing up to the seconds. "10:30+02:00" becomes "10:30:00+02:00", and with
 * `last`, "2025-03-01" becomes "2025-03-01 23:59:59". */
static sim_text with_seconds(const char *text, bool last)
{
    const char *colon = strchr(text, ':');
    const size_t minutes_end =
        colon ? (size_t)(colon - text) + strnlen(colon, 3) : strlen(text);
    sim_text whole = {0};
    sim_text_add(&whole, text, minutes_end);
    if (!colon)
        sim_text_put(&whole, last ? " 23:59" : " 00:00");
    if (text[minutes_end] != ':')
        sim_text_put(&whole, last ? ":59" : ":00");
    sim_text_put(&whole, text + minutes_end);
    return whole;
}

bool log_stamp_read(const char *text, bool last, log_stamp *out)
{
    sim_text whole = with_seconds(text, last);
    log_span where;
    log_pattern *pattern = log_stamp_pattern();
    *out = log_stamp_find(pattern, (log_span){whole.at, whole.len}, &where);
    if (last && out->form) {
        int64_t unit = LOG_SECOND; /* of the last digit */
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
    if (form != STAMP_NO_YEAR)
        stamp.us %= LOG_DAY;
    stamp.form = form;
    return stamp;
}
