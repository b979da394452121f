//! What released adapters may have written. It stops compiling if a type gets a field or variant.
use wavetank::*;

#[allow(dead_code)]
fn run_without_a_static_bound<S: Server>() {
    run::<S>(About { name: "old", no_op: false, ..About::default() })
}

#[test]
fn literals_and_matches_are_exhaustive() {
    let members =
        Members { voters: vec![], outgoing: vec![], learners: vec![], manual_leave: true };
    let entry =
        Entry { term: 1, kind: Kind::Config, data: vec![1], members: Some(members.clone()) };
    let last = EntryId { index: 1, term: 1 };
    let snapshot = Some(Snapshot { last, data: vec![], members: members.clone() });
    let node = Node {
        name: "n2".into(),
        nodes: vec!["n1".into(), "n2".into()],
        members,
        disk: Disk { term: 1, vote: "".into(), entries: vec![entry], snapshot, commit: 0 },
        election: (1, 2),
        heartbeat: 1,
        pre_vote: false,
        check_quorum: false,
        lease_reads: false,
        seed: 0,
        disruption_guard: false,
        limits: Json::Null,
    };
    assert_eq!((node.id("n2"), node.name_of(1), node.has_mode("ticks")), (2, "n1", false));
    let Message { from: _, to: _, kind: _, term: _, raw: _, values, after } = Message::default();
    let (After::Unsaid | After::Writes | After::Save | After::Nothing) = after;
    let (Timer::Election | Timer::Heartbeat) = Timer::Election;
    let (Kind::Command | Kind::Noop | Kind::Config) = node.disk.entries[0].kind;
    match values {
        Json::Null | Json::YesNo(_) | Json::Number(_) | Json::Text(_) => {}
        Json::List(_) | Json::Object(_) => unreachable!(),
    }
    let read = Json::from(node.disk.entries).entries();
    assert!(read[0].data == [1] && read[0].members.as_ref().unwrap().manual_leave);
}
