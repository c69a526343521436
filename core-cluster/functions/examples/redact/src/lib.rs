//! For GET and PUT: rejects a body that is not UTF-8 text, and masks its email addresses.

use spillway::{Error, Input, Output, Record, Result};
use std::io::{BufRead, BufReader, BufWriter, Write};

spillway::handler!(redact);

fn redact(_: &Record) -> Result {
    let mut output = BufWriter::new(Output);
    let mut input = BufReader::new(Input);
    let mut line = Vec::new();
    while input.read_until(b'\n', &mut line)? > 0 {
        let text = str::from_utf8(&line).map_err(|_| Error::Rejected("only UTF-8 text is accepted".into()))?;
        for piece in text.split_inclusive(is_separator) {
            let word = piece.trim_end_matches(|c| is_separator(c) || c == '.');
            let is_address = word.split_once('@').is_some_and(|(user, host)| !user.is_empty() && host.contains('.'));
            write!(output, "{}{}", if is_address { "[redacted]" } else { word }, &piece[word.len()..])?;
        }
        line.clear();
    }
    Ok(output.flush()?)
}

fn is_separator(c: char) -> bool {
    c.is_ascii() && !c.is_ascii_alphanumeric() && !"@._%+-".contains(c)
}
