package io.spillway.dashboard;

import java.util.Locale;
import java.util.Optional;

/**
 * How a page shows an object. The extension selects a passive element; everything else, HTML included, is shown as text.
 *
 * @param kind the element, {@code pdf} or {@code text}, as objects.js knows them
 * @param contentType the type that the browser needs, where it does not detect it
 */
public record Preview(String kind, Optional<String> contentType) {
    public static Preview of(String key) {
        return switch (key.substring(key.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
            case "png", "jpg", "jpeg", "gif", "webp", "avif", "bmp" -> new Preview("img", Optional.empty());
            case "svg" -> new Preview("img", Optional.of("image/svg+xml"));
            case "mp4", "m4v", "webm", "mov" -> new Preview("video", Optional.empty());
            case "mp3", "m4a", "wav", "ogg", "flac" -> new Preview("audio", Optional.empty());
            case "pdf" -> new Preview("pdf", Optional.of("application/pdf"));
            default -> new Preview("text", Optional.empty());
        };
    }

    /** Only a PDF may be opened as a page. An SVG could run scripts there. */
    public boolean isInline() {
        return kind.equals("pdf");
    }
}
