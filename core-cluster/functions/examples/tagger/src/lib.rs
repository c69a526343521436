//! Tags each object with `kind` and `format`, judged by its first bytes.

use spillway::{Error, Object, Record, Result};

spillway::handler!(tagger);

/// Offset, magic number, kind and format.
const FORMATS: &[(usize, &[u8], &str, &str)] = &[
    (0, b"\x89PNG", "image", "png"),
    (0, b"\xff\xd8\xff", "image", "jpeg"),
    (0, b"GIF8", "image", "gif"),
    (8, b"WEBP", "image", "webp"),
    (4, b"ftypheic", "image", "heic"),
    (4, b"ftypisom", "video", "mp4"),
    (4, b"ftypmp4", "video", "mp4"),
    (0, b"%PDF", "document", "pdf"),
    (0, b"PK\x03\x04", "archive", "zip"),
    (0, b"\x1f\x8b", "archive", "gzip"),
    (0, b"PAR1", "table", "parquet"),
];

fn tagger(event: &Record) -> Result {
    match tag(event.object()?) {
        // The object was overwritten or deleted, and that change has its own event.
        Err(Error::NotFound(_)) => Ok(()),
        other => other,
    }
}

fn tag(object: Object) -> Result {
    let mut buffer = [0; 128];
    let length = object.read_at(0, &mut buffer)?;
    let (kind, format) = classify(&buffer[..length]);
    object.tag(&[("kind", kind), ("format", format)])
}

fn classify(head: &[u8]) -> (&'static str, &'static str) {
    for &(offset, magic, kind, format) in FORMATS {
        if head.get(offset..offset + magic.len()) == Some(magic) {
            return (kind, format);
        }
    }
    if head.iter().all(|byte| !byte.is_ascii_control() || byte.is_ascii_whitespace()) {
        ("text", "plain")
    } else {
        ("other", "unknown")
    }
}
