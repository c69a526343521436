//! Logs each event.

use spillway::{Record, Result};

spillway::handler!(hello);

fn hello(event: &Record) -> Result {
    spillway::log(&format!("hello, {}", event.get("key").unwrap_or("world")));
    Ok(())
}
