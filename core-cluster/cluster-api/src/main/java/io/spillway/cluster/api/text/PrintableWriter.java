package io.spillway.cluster.api.text;

import java.io.FilterWriter;
import java.io.IOException;
import java.io.Writer;

/**
 * Shows control characters as {@code ?}: an object's name must not control the terminal that prints it.
 */
public final class PrintableWriter extends FilterWriter {
    public PrintableWriter(Writer terminal) {
        super(terminal);
    }

    @Override
    public void write(int one) throws IOException {
        out.write(printable((char) one));
    }

    @Override
    public void write(char[] text, int offset, int length) throws IOException {
        write(new String(text, offset, length), 0, length);
    }

    @Override
    public void write(String text, int offset, int length) throws IOException {
        char[] printable = new char[length];
        for (int i = 0; i < length; i++) {
            printable[i] = printable(text.charAt(offset + i));
        }
        out.write(printable, 0, length);
    }

    /** Sanitises a name for a single line, where a line break could fake another row. */
    public static String line(String name) {
        return name.codePoints().map(one -> Character.isISOControl(one) ? '?' : printable(one))
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
    }

    private static char printable(char one) {
        return (char) printable((int) one);
    }

    private static int printable(int one) {
        boolean control = Character.isISOControl(one) && one != '\n' && one != '\r' && one != '\t';
        // Bidirectional control characters can disguise one text as another.
        boolean bidiControl = (one >= 0x202a && one <= 0x202e) || (one >= 0x2066 && one <= 0x2069);
        return control || bidiControl || one == 0x2028 || one == 0x2029 ? '?' : one;
    }
}
