package io.spillway.transfer;

import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class ExcludesTest {
    @ParameterizedTest
    @CsvSource({"Büro,Bu\u0308ro/a", "Bu\u0308ro/*,Büro/a", "B?ro,Bu\u0308ro/a"})
    void aPatternMatchesEitherUnicodeForm(String pattern, String name) {
        assertThat(new Excludes(List.of(pattern)).matches(name)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"photos/**/@eaDir,photos/@eaDir/a,true", "photos/**/@eaDir,photos/2024/05/01/@eaDir/c,true",
            "photos/**/@eaDir,photos/2024/a.jpg,false", "photos/**/@eaDir,films/1/@eaDir,false", "**/a/b,x/a/a/b,true",
            "a/**/b/**/c,a/b,false"})
    void aDoubleStarStandsForAnyNumberOfFolders(String pattern, String name, boolean matches) {
        assertThat(new Excludes(List.of(pattern)).matches(name)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource({"$RECYCLE.BIN,true", "$Recycle.Bin,true", "'#recycle',true", "@Recycle,true", ".recycle,true",
            ".Trash-1000,true", ".Trashes,true", "Network Trash Folder,true", "recycle,false", "Trash,false"})
    void recycleBinsAreLeftOutLikeSnapshots(String name, boolean leftOut) {
        assertThat(new Excludes(List.of()).excludingSnapshotFolders().isSnapshot(name)).isEqualTo(leftOut);
    }
}
