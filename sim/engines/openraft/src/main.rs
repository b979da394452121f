//! The engine as a program. The adapter is in lib.rs.
fn main() {
    openraft_adapter::main();
}
