package io.spillway.cluster.api.name;

import java.io.OutputStream;
import java.util.List;

import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

class ShellTest {

    @Test
    void harmlessWordsStayAsTheyAre() {
        assertThat(Shell.command("spillway", "explain", "raw/2026/a-b_c.jpg", "--set", "a=1", 7))
                .isEqualTo("spillway explain raw/2026/a-b_c.jpg --set a=1 7");
    }

    @Test
    void aValueWithADashStaysWithItsOption() {
        assertThat(Shell.option("--key", "a b")).isEqualTo("--key 'a b'");
        assertThat(Shell.option("--key", "--debug")).isEqualTo("--key=--debug");
    }

    @Test
    void aShellReadsEveryWordBackUnchanged() throws Exception {
        List<String> words = List.of("odd/a; echo hello", "", "it's", "$(echo x) `echo y` $HOME", "*", "~", "=ls", "#x",
                "a\\b", "two  blanks", "\"", "{a,b}", "a\nb'; echo c\\", "\t\r\u001b[0m1", "Verträge", "a\u00a0b",
                "\u202etxt!", "a|b>c&");
        String line = Shell.command(words.toArray());

        Process bash = new ProcessBuilder("bash").start();
        try (OutputStream script = bash.getOutputStream()) {
            script.write(("printf '%s\\0' " + line).getBytes(UTF_8));
        }

        assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8)).isEqualTo(String.join("\0", words) + "\0");
        assertThat(line).doesNotContainPattern("[\\p{Cc}\\p{Cf}\u00a0]");
    }
}
