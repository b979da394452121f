//! One test for each scenario at the top, in scenarios/ and in found/, and one short search.
wavetank::scenario_tests!("my_rust");
