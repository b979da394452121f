//! The binding's tests, in one program because each one costs a link.
mod json;
mod protocol;
mod released_api;
