@import io.spillway.dashboard.Words
@param String status
<span class="badge ${status.equals("succeeded") ? "good" : status.equals("failed") ? "bad" : "warn"}">${Words.capitalize(status)}</span>
