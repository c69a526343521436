//! Write a Spillway function: pass a `fn(&Record) -> Result` to [`handler!`], and build a `cdylib`
//! for `wasm32-unknown-unknown`. During a GET or PUT, read [`Input`] and write [`Output`].

mod abi;
mod stream;

pub use stream::{Input, Output};

pub type Result<T = ()> = std::result::Result<T, Error>;

#[derive(Debug)]
pub enum Error {
    /// The object does not exist, or the event's version was overwritten or deleted.
    NotFound(String),
    /// The function's role, a bucket policy or the list of allowed hosts forbids the call.
    Denied(String),
    /// Return this to refuse the input. The invocation is not retried.
    Rejected(String),
    Failed(String),
}

impl<E: std::error::Error> From<E> for Error {
    fn from(cause: E) -> Self {
        Self::Failed(cause.to_string())
    }
}

/// Named fields: an event, an object's metadata or a line of usage.
pub struct Record(Vec<(String, String)>);

impl Record {
    fn parse(form: &[u8]) -> Self {
        Self(form_urlencoded::parse(form).into_owned().collect())
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|field| field.0 == name).map(|field| field.1.as_str())
    }

    /// A field, or the empty string.
    pub fn text(&self, name: &str) -> &str {
        self.get(name).unwrap_or_default()
    }

    /// The object that an event concerns.
    pub fn object(&self) -> Result<Object<'_>> {
        match (self.get("bucket"), self.get("key")) {
            (Some(bucket), Some(key)) => Ok(Object { bucket, key }),
            _ => Err(Error::Rejected("the event has no object; use a trigger on a bucket".into())),
        }
    }
}

#[derive(Clone, Copy)]
pub struct Object<'a> {
    pub bucket: &'a str,
    pub key: &'a str,
}

impl<'a> Object<'a> {
    pub fn stat(self) -> Result<Record> {
        abi::send(abi::stat_object, &self.args(&[]), &[])?;
        Ok(Record::parse(&abi::fetch(abi::get_result)))
    }

    /// Fills the buffer, unless the object ends first. Returns the number of bytes.
    pub fn read_at(self, offset: u64, buffer: &mut [u8]) -> Result<usize> {
        abi::read(&self.args(&[("offset", &offset.to_string())]), buffer)
    }

    /// Reads the whole object into memory.
    pub fn read(self) -> Result<Vec<u8>> {
        // An empty read pins the version, so that the size and the bytes agree.
        self.read_at(0, &mut [])?;
        let mut bytes = vec![0; self.stat()?.text("size").parse()?];
        self.read_at(0, &mut bytes)?;
        Ok(bytes)
    }

    /// Attributes are `content-type`, `meta.NAME` and `tag.NAME`.
    pub fn write(self, body: &[u8], attributes: &[(&str, &str)]) -> Result {
        abi::send(abi::write_object, &self.args(attributes), body).map(drop)
    }

    /// Sets these tags and keeps the others.
    pub fn tag(self, tags: &[(&str, &str)]) -> Result {
        with_group(self.args(&[]), "tag.", tags, |args| abi::send(abi::tag_object, args, &[])).map(drop)
    }

    pub fn untag(self, name: &str) -> Result {
        abi::send(abi::tag_object, &self.args(&[(&format!("remove.{name}"), "")]), &[]).map(drop)
    }

    fn args(self, more: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
        [&[("bucket", self.bucket), ("key", self.key)], more].concat()
    }
}

/// The next page of objects after the key `after`. An empty page is the end.
pub fn list(bucket: &str, prefix: &str, after: &str) -> Result<Vec<Record>> {
    abi::send(abi::list_objects, &[("bucket", bucket), ("prefix", prefix), ("after", after)], &[])?;
    Ok(records())
}

/// Usage in a month such as `2027-01`, by account, place and policy.
pub fn usage(month: &str) -> Result<Vec<Record>> {
    abi::send(abi::get_usage, &[("month", month)], &[])?;
    Ok(records())
}

/// Returns the response's status and body. Redirects are not followed.
pub fn http(method: &str, url: &str, headers: &[(&str, &str)], body: &[u8]) -> Result<(usize, Vec<u8>)> {
    let request = vec![("method", method), ("url", url)];
    let status = with_group(request, "header.", headers, |args| abi::send(abi::http_request, args, body))?;
    Ok((status, abi::fetch(abi::get_result)))
}

pub fn log(line: &str) {
    let _ = abi::send(abi::log_line, &[], line.as_bytes());
}

/// Sets the content type of [`Output`].
pub fn set_content_type(content_type: &str) -> Result {
    abi::send(abi::set_content_type, &[], content_type.as_bytes()).map(drop)
}

fn records() -> Vec<Record> {
    let lines = abi::fetch(abi::get_result);
    lines.split(|&byte| byte == b'\n').filter(|line| !line.is_empty()).map(Record::parse).collect()
}

fn with_group<T>(
    args: Vec<(&str, &str)>,
    prefix: &str,
    group: &[(&str, &str)],
    call: impl FnOnce(&[(&str, &str)]) -> T,
) -> T {
    let names: Vec<_> = group.iter().map(|pair| prefix.to_owned() + pair.0).collect();
    let mut all = args;
    all.extend(names.iter().zip(group).map(|(name, pair)| (name.as_str(), pair.1)));
    call(&all)
}

#[doc(hidden)]
pub fn run(handler: fn(&Record) -> Result) -> i32 {
    std::panic::set_hook(Box::new(|panic| log(&panic.to_string())));
    let event = Record::parse(&abi::fetch(abi::get_event));
    match handler(&event) {
        Ok(()) => return 0,
        Err(Error::Rejected(reason)) => drop(abi::send(abi::reject, &[], reason.as_bytes())),
        Err(Error::NotFound(reason) | Error::Denied(reason) | Error::Failed(reason)) => log(&reason),
    }
    1
}

/// Exports a function as the module's entry point.
#[macro_export]
macro_rules! handler {
    ($function:path) => {
        #[unsafe(export_name = "handle")]
        extern "C" fn spillway_handle() -> i32 {
            $crate::run($function)
        }
    };
}
