//! Standard input and output through WASI, which Rust's library lacks on `wasm32-unknown-unknown`.

use std::io::{ErrorKind, Read, Result, Write};

#[repr(C)]
struct Iovec(*const u8, usize);

#[link(wasm_import_module = "wasi_snapshot_preview1")]
unsafe extern "C" {
    fn fd_read(fd: u32, vectors: &Iovec, count: usize, done: &mut usize) -> i32;
    fn fd_write(fd: u32, vectors: &Iovec, count: usize, done: &mut usize) -> i32;
}

/// The body of a GET or PUT. Unbuffered.
pub struct Input;

/// The function's response. Unbuffered.
pub struct Output;

impl Read for Input {
    fn read(&mut self, buffer: &mut [u8]) -> Result<usize> {
        let mut done = 0;
        // SAFETY: the host writes only inside the slice.
        let errno = unsafe { fd_read(0, &Iovec(buffer.as_mut_ptr(), buffer.len()), 1, &mut done) };
        if errno == 0 { Ok(done) } else { Err(ErrorKind::Other.into()) }
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> Result<usize> {
        let mut done = 0;
        // SAFETY: the host only reads the slice.
        let errno = unsafe { fd_write(1, &Iovec(bytes.as_ptr(), bytes.len()), 1, &mut done) };
        if errno == 0 { Ok(done) } else { Err(ErrorKind::Other.into()) }
    }

    fn flush(&mut self) -> Result<()> {
        Ok(())
    }
}
