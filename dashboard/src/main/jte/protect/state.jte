@import io.spillway.admin.ProtectionAnswer
@import io.spillway.dashboard.Words
@param ProtectionAnswer bucket
<span class="badge ${switch (bucket.state()) { case CURRENT, TRAILING -> bucket.verdict().holds() ? "good" : "warn"; case BEHIND, UNKNOWN -> "bad"; case REPLICA, VIEW -> ""; case PARTIAL, COPYING, UNPROTECTED, DELETED -> "warn"; }}">${Words.capitalize(bucket.state().toString())}</span>
