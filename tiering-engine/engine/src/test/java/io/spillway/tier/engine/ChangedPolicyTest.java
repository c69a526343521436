package io.spillway.tier.engine;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates.Candidate;
import io.spillway.tier.node.Policies;
import io.spillway.tier.node.TestNode;
import io.spillway.tier.run.RunRequest;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A policy changes while moved objects still have their local bytes. */
class ChangedPolicyTest extends EngineScenario {
    @Test
    void aNewHoldOrRecallKeepsTheLocalBytes() throws Exception {
        node.put("held", OTHER);
        node.put("wanted", OTHER);
        tier();
        node.inForce(Policies.version(2, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                minStay: 7d
                rules:
                  - { name: held, when: 'object.key == "held"', then: { hold: {} } }
                  - { name: back, when: 'object.key == "wanted"', then: { recall: {} } }
                  - { name: old, when: 'object.age > days(30)', then: { tier: cold } }
                """));

        assertThat(node.settle(monthAhead())).isTrue();

        for (String kept : List.of("held", "wanted")) {
            assertThat(node.candidate(kept)).as(kept).returns(true, Candidate::local)
                    .returns(Optional.empty(), Candidate::target).returns(false, Candidate::intended);
        }
        assertThat(node.candidate("k")).returns(false, Candidate::local);
        assertThat(node.candidate("wanted").stays()).as("as after any recall by a rule")
                .hasValueSatisfying(until -> assertThat(until).isAfter(now().plus(Duration.ofDays(6))));
        assertThat(notes()).as("the copies that nobody needs").hasSize(2);
    }

    /** Both copies are paid for already; the policy will be corrected. */
    @Test
    void aFrozenPolicyKeepsBothCopies() throws Exception {
        tier();
        node.freeze(Policies.version(1, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: frozen, when: 'object.size >= 0', then: { hold: {} } }
                """));

        assertThat(node.settle(monthAhead(), Duration.ofSeconds(2))).isFalse();

        assertThat(node.candidate("k")).returns(true, Candidate::local).returns(true, Candidate::intended);
        assertThat(notes()).isEmpty();
    }

    @Test
    void aHoldDoesNotGiveUpTheOnlyWholeCopy() throws Exception {
        tier();
        damageLocalChunks();
        node.inForce(Policies.version(2, """
                apiVersion: spillway/v1
                policy: archive
                applies: { account: default, containers: ["raw-*"] }
                rules:
                  - { name: all, when: 'object.size >= 0', then: { hold: {} } }
                """));
        assertThat(node.settle(monthAhead())).isTrue();
        assertThat(node.read("k")).isEqualTo(BYTES);
        assertThat(run(monthAhead(), RunRequest.Reach.EVERYTHING).problems()).isEmpty();
    }

    private static final String UNLESS_KEPT = """
            apiVersion: spillway/v1
            policy: archive
            applies: { account: default, containers: ["raw-*"] }
            rules:
              - { name: kept, when: '"keep" in object.tags', then: { hold: {} } }
              - { name: apollo, when: 'tag("project") == "apollo"', then: { tier: cold } }
            """;

    private void tag(String key, Map<String, String> tags) throws Exception {
        node.cluster().store().setTags(node.context(), ObjectRef.current(TestNode.BUCKET, new ObjectKey(key)),
                new Tags(tags));
    }

    private void moveUnlessKept() throws Exception {
        var _ = node.engine().runs().run(new RunRequest(node.inForce(Policies.version(1, UNLESS_KEPT)), now(),
                RunRequest.Reach.EVERYTHING));
        assertThat(node.settle(now())).isTrue();
    }

    @Test
    void aWriteToItsFolderStopsAnObjectOnItsWay() throws Exception {
        node.put("apollo/old", OTHER);
        node.clock().advance(Duration.ofDays(2));
        duringUpload(() -> node.put("apollo/new", OTHER));
        var policy = node.inForce(
                Policies.version(1, UNLESS_KEPT.replace("tag(\"project\") == \"apollo\"", "folder(1).age > days(1)")));

        assertThat(
                node.engine().runs().run(new RunRequest(policy, now(), RunRequest.Reach.EVERYTHING)).rules().getLast()
                        .planned())
                .isOne();

        assertThat(node.settle(now())).isTrue();
        assertThat(node.candidate("apollo/old").target()).isEmpty();
    }

    @Test
    void aTagThatIsSetWhileAnObjectIsOnItsWayCounts() throws Exception {
        tag("k", Map.of("project", "apollo"));
        duringUpload(() -> tag("k", Map.of("project", "apollo", "keep", "")));

        moveUnlessKept();

        assertThat(node.candidate("k")).returns(true, Candidate::local).returns(Optional.empty(), Candidate::target);
        assertThat(notes()).as("what was uploaded in vain").hasSize(1);
    }

    @Test
    void aTagThatChangesNothingForThePolicyEndsNoMoveAndIsKept() throws Exception {
        tag("k", Map.of("project", "apollo"));
        node.put("other", OTHER);
        Map<String, String> more = Map.of("project", "apollo", "stage", "raw");
        duringUpload(() -> tag("k", more));

        moveUnlessKept();
        assertThat(node.settle(monthAhead())).isTrue();

        assertThat(node.candidate("k")).returns(false, Candidate::local).returns(Optional.of("cold"),
                Candidate::target);
        assertThat(node.stat("k").tags()).isEqualTo(new Tags(more));
        assertThat(remoteKeys()).as("it was sent once, and an object without tags was not").hasSize(1);
        tag("k", Map.of());
        assertThat(node.read("k")).isEqualTo(BYTES);
    }
}
