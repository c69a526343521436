package io.spillway.cli.common;

import java.io.Console;
import java.util.Optional;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cli.text.Paragraph;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Asks for confirmation before an irreversible action. */
public final class Confirmation {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /**
     * Returns once the user has confirmed. With {@code --yes} it prints the consequences to standard error instead of
     * asking, so that no warning is hidden.
     *
     * @param consequences what will happen and what can be done instead, in whole sentences
     * @throws RefusedException if the user declines or there is no terminal
     */
    public void require(String consequences) throws RefusedException {
        if (yes) {
            spec.commandLine().getErr().println(Paragraph.wrapLongLines(consequences).stripTrailing());
            spec.commandLine().getErr().flush();
        }
        requireAfterShowing(consequences);
    }

    /** Works like {@link #require}, for consequences that the command prints in any case. */
    public void requireAfterShowing(String consequences) throws RefusedException {
        if (yes) {
            return;
        }
        String answer = prompt(consequences, "Continue? [y/N] ");
        if (!answer.equalsIgnoreCase("y") && !answer.equalsIgnoreCase("yes")) {
            throw new RefusedException("nothing was done");
        }
    }

    /** Asks a question that may be declined. Without a terminal the answer is no. */
    public static boolean askYesNo(String consequences, String question) {
        try {
            return prompt(consequences, question).matches("(?i)y|yes");
        } catch (RefusedException _) {
            return false;
        }
    }

    public static boolean hasTerminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    /** Returns whether --yes was given. */
    public boolean isGiven() {
        return yes;
    }

    /** Asks for confirmation, and then requires the user to type a word. */
    public void requireWord(String consequences, String word) throws RefusedException {
        require(consequences);
        if (!yes && !prompt("This cannot be undone.", "Type " + word + " to confirm: ").equals(word)) {
            throw new RefusedException("nothing was done");
        }
    }

    private static String prompt(String consequences, String question) throws RefusedException {
        Console console = Optional.ofNullable(System.console()).filter(Console::isTerminal).orElseThrow(
                () -> new RefusedException(consequences
                        + "\nNothing was done: there is no terminal to ask on. Add --yes if you want that."));
        String answer = console.readLine("%s%n%s", Paragraph.wrapLongLines(consequences), question);
        return answer == null ? "" : answer.strip();
    }
}
