/* words.c - the enums behind the words of events and the names of messages. */
#include "sim/event/event.h"
#include "tests/suite.h"

static const struct {
    const char *name;
    sim_message_kind kind;
} messages[] = {
    {"PreVote", {SIM_RPC_PRE_VOTE, SIM_RPC_PRE_VOTE, false, false}},
    {"RequestVoteReply", {SIM_RPC_VOTE, SIM_RPC_VOTE, true, true}},
    {"AppendEntries", {SIM_RPC_APPEND, SIM_RPC_APPEND, false, false}},
    {"InstallSnapshotReply", {SIM_RPC_SNAPSHOT, SIM_RPC_SNAPSHOT, true, true}},
    {"TimeoutNow", {SIM_RPC_TIMEOUT_NOW, SIM_RPC_TIMEOUT_NOW, false, false}},
    {"ReadIndexReply", {SIM_RPC_OTHER, SIM_RPC_OTHER, true, true}},
    {"PreVoteResponse", {SIM_RPC_OTHER, SIM_RPC_PRE_VOTE, false, true}},
    {"AppendEntriesRequest", {SIM_RPC_OTHER, SIM_RPC_APPEND, false, false}},
    {"RequestVoteBatchReply", {SIM_RPC_OTHER, SIM_RPC_VOTE, true, true}},
    {"MsgVoteResp", {SIM_RPC_OTHER, SIM_RPC_VOTE, false, true}},
    {"MsgSnap", {SIM_RPC_OTHER, SIM_RPC_SNAPSHOT, false, false}},
    {"Append", {SIM_RPC_OTHER, SIM_RPC_OTHER, false, false}},
    {"Reply", {SIM_RPC_OTHER, SIM_RPC_OTHER, true, true}},
    {"", {SIM_RPC_OTHER, SIM_RPC_OTHER, false, false}},
};

START_TEST(only_a_standard_name_gives_an_rpc)
{
    const sim_message_kind kind = sim_message_classify(messages[_i].name);
    ck_assert_int_eq(kind.rpc, messages[_i].kind.rpc);
    ck_assert_int_eq(kind.topic, messages[_i].kind.topic);
    ck_assert_int_eq(kind.reply, messages[_i].kind.reply);
    ck_assert_int_eq(kind.seems_reply, messages[_i].kind.seems_reply);
}
END_TEST

START_TEST(each_disk_operation_is_found_by_its_name)
{
    for (sim_disk_op op = SIM_DISK_OP_OTHER; op < SIM_DISK_OP_COUNT; op++) {
        sim_event_data as = {.disk = {.op = sim_disk_op_name(op), .what = "vote"}};
        sim_event_identify(SIM_EVENT_DISK, &as);
        ck_assert_int_eq(as.disk.op_id, op);
        ck_assert_int_eq(as.disk.what_id, SIM_DISK_WHAT_VOTE);
    }
    sim_event_data as = {.disk.op = "failing"};
    sim_event_identify(SIM_EVENT_DISK, &as);
    ck_assert_int_eq(as.disk.op_id, SIM_DISK_OP_OTHER);
}
END_TEST

START_TEST(a_command_without_a_verb_has_that_of_its_text)
{
    sim_event_data as = {.text.text = "heal n1 -> n2"};
    sim_event_identify(SIM_EVENT_COMMAND, &as);
    ck_assert_int_eq(as.command.verb_id, SIM_VERB_HEAL);
    as.command.verb = "healthy";
    sim_event_identify(SIM_EVENT_COMMAND, &as);
    ck_assert_int_eq(as.command.verb_id, SIM_VERB_OTHER);
}
END_TEST

START_TEST(a_role_is_found_by_its_name)
{
    for (sim_role role = 0; role < SIM_ROLE_COUNT; role++)
        ck_assert_int_eq(sim_role_named(sim_role_name(role)), role);
    ck_assert_int_eq(sim_role_named("learners"), SIM_ROLE_COUNT);
}
END_TEST

int main(void)
{
    Suite *s = suite_create("words");
    TCase *c = tcase_create("words");
    tcase_add_loop_test(c, only_a_standard_name_gives_an_rpc, 0,
                        sizeof messages / sizeof *messages);
    tcase_add_test(c, each_disk_operation_is_found_by_its_name);
    tcase_add_test(c, a_command_without_a_verb_has_that_of_its_text);
    tcase_add_test(c, a_role_is_found_by_its_name);
    suite_add_tcase(s, c);
    return suite_main(s);
}
