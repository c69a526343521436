@import io.spillway.admin.ProtectionAnswer
@import io.spillway.dashboard.Words
@param ProtectionAnswer bucket
<span class="badge ${switch (bucket.state()) { case "current", "trailing" -> "good"; case "behind", "unknown" -> "bad"; case "replica", "view" -> ""; default -> "warn"; }}">${Words.capitalize(bucket.state())}</span>
