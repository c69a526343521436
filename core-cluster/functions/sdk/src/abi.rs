//! The imports of docs/internals/formats/function-abi.md.

use crate::{Error, Result};

type Call = unsafe extern "C" fn(*const u8, usize, *mut u8, usize) -> i32;
type Fetch = unsafe extern "C" fn(*mut u8, usize) -> usize;

macro_rules! imports {
    ($($name:ident),*) => {
        #[link(wasm_import_module = "spillway")]
        unsafe extern "C" {
            pub fn get_event(buffer: *mut u8, capacity: usize) -> usize;
            pub fn get_result(buffer: *mut u8, capacity: usize) -> usize;
            $(pub fn $name(args: *const u8, args_len: usize, buffer: *mut u8, len: usize) -> i32;)*
        }
    };
}

imports! {
    stat_object, list_objects, read_object, write_object, tag_object,
    http_request, get_usage, log_line, reject, set_content_type
}

pub fn fetch(source: Fetch) -> Vec<u8> {
    // SAFETY: the host writes at most `capacity` bytes.
    unsafe {
        let mut bytes = vec![0; source(std::ptr::null_mut(), 0)];
        source(bytes.as_mut_ptr(), bytes.len());
        bytes
    }
}

/// Makes any call but `read_object`.
pub fn send(call: Call, args: &[(&str, &str)], body: &[u8]) -> Result<usize> {
    invoke(call, args, body.as_ptr().cast_mut(), body.len())
}

pub fn read(args: &[(&str, &str)], buffer: &mut [u8]) -> Result<usize> {
    invoke(read_object, args, buffer.as_mut_ptr(), buffer.len())
}

fn invoke(call: Call, args: &[(&str, &str)], buffer: *mut u8, len: usize) -> Result<usize> {
    let form = form_urlencoded::Serializer::new(String::new()).extend_pairs(args).finish();
    // SAFETY: both ranges come from live slices, and only `read_object` writes to its buffer.
    let code = unsafe { call(form.as_ptr(), form.len(), buffer, len) };
    usize::try_from(code).map_err(|_| {
        let message = String::from_utf8_lossy(&fetch(get_result)).into_owned();
        match code {
            -1 => Error::NotFound(message),
            -2 => Error::Denied(message),
            _ => Error::Failed(message),
        }
    })
}
