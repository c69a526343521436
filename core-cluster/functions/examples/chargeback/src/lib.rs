//! Writes a month's usage to `chargeback/YYYY-MM.csv` in the bucket `BUCKET`, or as its response.
//! On the first day of a month it reports the month before, unless an upload triggers it.
//! The parameter `month` overrides that.

use spillway::{Object, Output, Record, Result};
use std::io::Write;

spillway::handler!(chargeback);

const COLUMNS: [&str; 12] = [
    "account",
    "place",
    "policy",
    "bytes",
    "byte-months",
    "reads",
    "writes",
    "received-bytes",
    "sent-bytes",
    "cost",
    "monthly-cost",
    "currency",
];

fn chargeback(event: &Record) -> Result {
    let month = match event.get("param.month") {
        Some(month) => month.to_owned(),
        None if event.text("event").starts_with("ObjectCreated") => event.text("time")[..7].to_owned(),
        None => month_of_yesterday(event.text("time"))?,
    };
    let mut csv = format!("month,{}\r\n", COLUMNS.join(","));
    for line in spillway::usage(&month)? {
        csv += &format!("{month},{}\r\n", COLUMNS.map(|name| cell(line.text(name))).join(","));
    }
    let Some(bucket) = event.get("env.BUCKET") else {
        Output.write_all(csv.as_bytes())?;
        return spillway::set_content_type("text/csv");
    };
    let key = &format!("chargeback/{month}.csv");
    Object { bucket, key }.write(csv.as_bytes(), &[("content-type", "text/csv")])
}

fn month_of_yesterday(time: &str) -> Result<String> {
    let months = time[..4].parse::<u32>()? * 12 + time[5..7].parse::<u32>()? - 1;
    let months = months - u32::from(&time[8..10] == "01");
    Ok(format!("{}-{:02}", months / 12, months % 12 + 1))
}

/// Quotes as in RFC 4180, and keeps a spreadsheet from reading a name as a formula.
fn cell(text: &str) -> String {
    let guard = if text.trim_start().starts_with(['=', '+', '-', '@']) { "'" } else { "" };
    if text.contains([',', ';', '"', '\t', '\r', '\n']) {
        format!("\"{guard}{}\"", text.replace('"', "\"\""))
    } else {
        format!("{guard}{text}")
    }
}
