//! The engine as a program. The adapter is in lib.rs.
fn main() {
    engine::main();
}
