package io.spillway.share.offload;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FolderOffloadTest {
    @Test
    void onlyTheParentsThatAreNotListedYetAreNamed() {
        assertThat(FolderOffload.parentsOf("a/b/c", "")).containsExactly("a/", "a/b/");
        assertThat(FolderOffload.parentsOf("a/bc/d/e", "a/b/d/")).containsExactly("a/bc/", "a/bc/d/");
        assertThat(FolderOffload.parentsOf("a/b/c", "a/bc/")).containsExactly("a/b/");
        assertThat(FolderOffload.parentsOf("d/".repeat(400) + "file", "d/".repeat(500))).isEmpty();
    }
}
