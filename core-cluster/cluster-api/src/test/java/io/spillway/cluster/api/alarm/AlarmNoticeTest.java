package io.spillway.cluster.api.alarm;

import java.time.Instant;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class AlarmNoticeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    site b                              | critical | /sites               | replication with site b is behind
                    site b, late objects, namespace lab | critical | /sites               | site b, namespace lab is behind
                    site b, buckets, namespace lab      | critical | /sites               | do not reach site b, namespace lab
                    site b, settings, namespace lab     | warning  | /sites               | settings differ from site b, namespace lab
                    site of policy p                    | warning  | /policies            | policy p replicates nothing
                    object lock of bucket b in target t | warning  | /targets             | not locked in target t
                    object $9.mov version 1 and 2 more  | critical | /targets             | object $9.mov version 1 and 2 more
                    objects of nobody in target t       | warning  | /targets             | orphaned objects
                    objects without a copy              | critical | /nodes               | objects are lost
                    inventory all of bucket abc         | warning  | /objects/abc/settings | cannot be delivered
                    webhook w, missed events            | warning  | /settings/webhooks   | permanently missed events
                    locks of protected bucket b in target t | warning | /protection/b     | not locked in target t
                    restored copies in target t         | warning  | /targets             | are billed
                    something new                       | warning  | /alerts              | something new needs attention
                    """)
    void similarSubjectsAreToldApart(String subject, String severity, String link, String effect) {
        AlarmNotice notice = AlarmNotice.of(new Alarm(subject, "why", Instant.EPOCH, 1));
        assertThat(notice.severity()).hasToString(severity);
        assertThat(notice.link()).isEqualTo(link);
        assertThat(notice.effect()).contains(effect);
        assertThat(notice.cause()).endsWith("why").doesNotContain("nobody");
    }
}
