//! Shrinks a PNG or JPEG to a PNG of at most `SIZE` pixels a side (default 128).
//! During a GET, the thumbnail is the response. After an event, it is written to `PREFIX` (default
//! `thumbnails/`) plus the key, in the bucket `BUCKET` (default: the same).

use jpeg_decoder::PixelFormat;
use png::ColorType;
use spillway::{Error, Input, Object, Output, Record, Result};
use std::io::{Cursor, Read, Write};

spillway::handler!(thumbnail);

const PNG: &[u8] = b"\x89PNG";
const JPEG: &[u8] = b"\xff\xd8\xff";

struct Image {
    width: usize,
    height: usize,
    color: ColorType,
    pixels: Vec<u8>,
}

fn thumbnail(event: &Record) -> Result {
    let size = event.get("param.size").or(event.get("env.SIZE")).unwrap_or("128");
    let Ok(size @ 1..=1024) = size.parse() else {
        return Err(Error::Rejected("the size must be from 1 to 1024".into()));
    };
    if matches!(event.text("event"), "Get" | "Put") {
        let mut file = Vec::new();
        Input.read_to_end(&mut file)?;
        spillway::set_content_type("image/png")?;
        return Ok(Output.write_all(&convert(&file, size)?)?);
    }
    match store(event, size) {
        // The object was overwritten or deleted, and that change has its own event.
        Err(Error::NotFound(_)) => Ok(()),
        other => other,
    }
}

fn store(event: &Record, size: u16) -> Result {
    let source = event.object()?;
    let bucket = event.get("env.BUCKET").unwrap_or(source.bucket);
    let prefix = event.get("env.PREFIX").unwrap_or("thumbnails/");
    if bucket == source.bucket && source.key.starts_with(prefix) {
        return Ok(());
    }
    let mut magic = [0; 4];
    source.read_at(0, &mut magic)?;
    if !magic.starts_with(PNG) && !magic.starts_with(JPEG) {
        return Ok(());
    }
    let key = &format!("{prefix}{}", source.key);
    Object { bucket, key }.write(&convert(&source.read()?, size)?, &[("content-type", "image/png")])
}

fn convert(file: &[u8], size: u16) -> Result<Vec<u8>> {
    let image = if file.starts_with(PNG) { decode_png(file) } else { decode_jpeg(file, size) };
    let image = image.ok_or_else(|| Error::Rejected("the object is not a PNG, or an RGB or grey JPEG".into()))?;
    let small = shrink(&image, size.into());
    let mut output = Vec::new();
    let mut encoder = png::Encoder::new(&mut output, small.width as u32, small.height as u32);
    encoder.set_color(small.color);
    encoder.write_header()?.write_image_data(&small.pixels)?;
    Ok(output)
}

fn decode_png(file: &[u8]) -> Option<Image> {
    let mut decoder = png::Decoder::new(Cursor::new(file));
    decoder.set_transformations(png::Transformations::normalize_to_color8());
    let mut reader = decoder.read_info().ok()?;
    let mut pixels = vec![0; reader.output_buffer_size()?];
    let frame = reader.next_frame(&mut pixels).ok()?;
    Some(Image { width: frame.width as usize, height: frame.height as usize, color: frame.color_type, pixels })
}

/// Decodes at down to an eighth of the resolution, which saves most of the time and memory.
fn decode_jpeg(file: &[u8], size: u16) -> Option<Image> {
    let mut decoder = jpeg_decoder::Decoder::new(file);
    let (width, height) = decoder.scale(size, size).ok()?;
    let color = match decoder.info()?.pixel_format {
        PixelFormat::L8 => ColorType::Grayscale,
        PixelFormat::RGB24 => ColorType::Rgb,
        PixelFormat::L16 | PixelFormat::CMYK32 => return None,
    };
    Some(Image { width: width.into(), height: height.into(), color, pixels: decoder.decode().ok()? })
}

/// A box filter: each pixel is the mean of the pixels that it covers.
fn shrink(image: &Image, size: usize) -> Image {
    let longest = image.width.max(image.height).max(size);
    let [width, height] = [image.width, image.height].map(|side| (side * size / longest).max(1));
    let channels = image.color.samples();
    let mut pixels = Vec::with_capacity(width * height * channels);
    for y in 0..height {
        let rows = y * image.height / height..(y + 1) * image.height / height;
        for x in 0..width {
            let columns = x * image.width / width..(x + 1) * image.width / width;
            pixels.extend((0..channels).map(|channel| mean(image, &rows, &columns, channel)));
        }
    }
    Image { width, height, color: image.color, pixels }
}

/// Kept apart from its large caller, so that the JVM optimises it early.
#[inline(never)]
fn mean(image: &Image, rows: &std::ops::Range<usize>, columns: &std::ops::Range<usize>, channel: usize) -> u8 {
    let channels = image.color.samples();
    let mut sum = 0;
    for row in rows.clone() {
        for column in columns.clone() {
            sum += u64::from(image.pixels[(row * image.width + column) * channels + channel]);
        }
    }
    (sum / (rows.len() * columns.len()) as u64) as u8
}
