/* cmd_import.c - `wavetank import`: the logs of real servers become a recording. */
#include "tools/wavetank/import/import_run.h"

static const cmd_option options[] = {
    [IMPORT_OUT] = {"out", 'o', "FILE", "the recording (default: " IMPORT_DEFAULT_OUT ")"},
    [IMPORT_FORMAT] = {"format", 0, "FILE",
                       "your own format file, or etcd, hashicorp, kraft, nuraft or raft-rs "
                       "(default: detected)",
                       .repeats = CMD_ONCE},
    [IMPORT_SINCE] = {"since", 0, "TIME",
                      "begin at this time, such as '2025-03-01 02:30' or 02:30:15",
                      .repeats = CMD_ONCE},
    [IMPORT_UNTIL] = {"until", 0, "TIME", "end after this time", .repeats = CMD_ONCE},
    [IMPORT_SERVER] = {"server", 0, "NAME=A,B",
                       "these IDs, addresses, hosts or files are one server; repeatable",
                       .repeats = CMD_REPEATABLE},
    [IMPORT_SERVER_FIELD] = {"server-field", 0, "PATH",
                             "the JSON field that separates the servers, such as labels.pod",
                             .repeats = CMD_ONCE},
    [IMPORT_GROUP] =
        {"group", 0, "ID",
         "only this Raft group, such as a range of CockroachDB or a region of TiKV",
         .repeats = CMD_ONCE},
    [IMPORT_ZONE] = {"zone", 0, "OFFSET",
                     "the zone of the report and of times without one, such as +02:00"},
    [IMPORT_YEAR] = {"year", 0, "YEAR", "the year in which logs without one begin"},
    [IMPORT_ALL] = {"all", 0, NULL, "list every leadership and diagnosis"},
    [IMPORT_JSON] = {"json", 0, NULL, "print the report as one JSON object"},
    [IMPORT_QUIET] = {"quiet", 'q', NULL, "print only warnings"},
    {0},
};

const cmd cmd_import = {
    .name = "import",
    .summary = "turn the logs of real servers into a recording",
    .usage = "[OPTIONS] LOG…",
    .text =
        "Reads the logs of etcd, CockroachDB, Consul, Nomad, Vault, Kafka's controllers, "
        "ClickHouse Keeper or raft-rs. It says who led when, why the leader changed, and which "
        "member is broken. It also writes a trace for check, render, replay --step and "
        "page.\n\n"
        "The report says whether the logs prove a diagnosis, or only suggest it. It quotes "
        "the warnings and errors that it cannot explain. Then it lists who led when, when "
        "there provably was no leader, and when the logs do not show it. Several Raft groups "
        "in one log are judged separately.\n\n"
        "A LOG is a file, a gzipped file, a folder of logs, or - for standard input. It may "
        "hold one server or several, and unrelated lines.\n\n"
        "--since and --until are inclusive, so --until 02:30 includes 02:30:59. The period "
        "begins with the state that the earlier lines show. In a log with Raft groups, lines "
        "that name no group, such as a shutdown, count only with --group.\n\n"
        "The exit code is 0 if a recording was written, even if it shows a violation. It is 2 "
        "if the input has no Raft line, a log cannot be read, or its servers cannot be told "
        "apart.",
    .examples = "wavetank import s1.log s2.log s3.log\twho led when\n"
                "wavetank import logs/ --since 02:00 --until 02:15\tone period of the night\n"
                "wavetank import tikv.log --group 48\tone region\n"
                "wavetank import --format mine.format all.log\tyour own server's log\n",
    .options = options,
    .main_options = "out format since until server group zone json",
    .action = import_run,
};
